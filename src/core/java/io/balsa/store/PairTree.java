package io.balsa.kv;

import io.balsa.machine.Sized;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;

/**
 * A sorted map of byte arrays that can be frozen in constant time. It is a balanced binary tree (AVL) that is changed
 * in place. Only nodes that a frozen view may use are copied before a change.
 *
 * <p>One thread changes the map; any thread may iterate over a frozen view. Keys are sorted as unsigned bytes.
 */
final class Store {
    /** The heap of a node in bytes, with pointers of eight bytes. */
    private static final int NODE_BYTES = 64;

    private Node root;
    private int size;
    private long bytes;
    /**
     * Identifies nodes that were created after the last freeze. A node with another mark may be part of a frozen view.
     */
    private Object mark = new Object();

    /** A key and its value. Smaller keys are on the left, larger ones on the right. */
    private static final class Node {
        private final Object mark;
        private final byte[] key;
        private byte[] value;
        private Node left;
        private Node right;
        private int height = 1;

        Node(Object mark, byte[] key, byte[] value) {
            this.mark = mark;
            this.key = key;
            this.value = value;
        }

        Node copy(Object newMark) {
            Node copy = new Node(newMark, key, value);
            copy.left = left;
            copy.right = right;
            copy.height = height;
            return copy;
        }
    }

    /** The content of a store at the time when it was frozen. */
    record Frozen(int size, Iterable<KvReply.Pair> pairs) {}

    int size() {
        return size;
    }

    /** Returns the sum of {@link #bytesOf} for all pairs. */
    long usedBytes() {
        return bytes;
    }

    /** Returns an upper estimate of the heap of a pair. Replicas decide by it, so it must not change. */
    static long bytesOf(byte[] key, byte[] value) {
        return NODE_BYTES + Sized.ofArray(key.length) + Sized.ofArray(value.length);
    }

    /** Returns the number of nodes on the longest path from the root. */
    int depth() {
        return height(root);
    }

    Optional<byte[]> get(byte[] key) {
        Node node = root;
        while (node != null) {
            int order = Arrays.compareUnsigned(key, node.key);
            if (order == 0) {
                return Optional.of(node.value);
            }
            node = order < 0 ? node.left : node.right;
        }
        return Optional.empty();
    }

    void put(byte[] key, byte[] value) {
        root = put(root, key, value);
    }

    /** Removes a key. Returns whether it had a value. */
    boolean remove(byte[] key) {
        if (get(key).isEmpty()) {
            return false;
        }
        root = remove(root, key);
        size--;
        return true;
    }

    /** Returns the pairs from key {@code first} on, sorted. The store must not change during the iteration. */
    Iterator<KvReply.Pair> from(byte[] first) {
        return new Walk(root, first);
    }

    /** Returns the current content, which stays the same when the store changes. */
    Frozen freeze() {
        mark = new Object();
        return now();
    }

    /** Returns the current content. It must be read before the store changes. */
    Frozen now() {
        Node top = root;
        return new Frozen(size, () -> new Walk(top, new byte[0]));
    }

    /** Returns the node itself if no frozen view may use it, otherwise a copy. */
    private Node writable(Node node) {
        return node.mark == mark ? node : node.copy(mark);
    }

    private Node put(Node at, byte[] key, byte[] value) {
        if (at == null) {
            size++;
            bytes += bytesOf(key, value);
            return new Node(mark, key, value);
        }
        Node node = writable(at);
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            bytes += Sized.ofArray(value.length) - Sized.ofArray(node.value.length);
            node.value = value;
            return node;
        }
        if (order < 0) {
            node.left = put(node.left, key, value);
        } else {
            node.right = put(node.right, key, value);
        }
        return balanced(node);
    }

    private Node remove(Node at, byte[] key) {
        int order = Arrays.compareUnsigned(key, at.key);
        if (order == 0) {
            bytes -= bytesOf(at.key, at.value);
            return withoutRoot(at);
        }
        Node node = writable(at);
        if (order < 0) {
            node.left = remove(node.left, key);
        } else {
            node.right = remove(node.right, key);
        }
        return balanced(node);
    }

    /** Returns a tree without its root, which is replaced by the first node of the right subtree. */
    private Node withoutRoot(Node gone) {
        if (gone.left == null || gone.right == null) {
            return gone.left == null ? gone.right : gone.left;
        }
        Node first = gone.right;
        while (first.left != null) {
            first = first.left;
        }
        Node node = new Node(mark, first.key, first.value);
        node.left = gone.left;
        node.right = withoutFirst(gone.right);
        return balanced(node);
    }

    private Node withoutFirst(Node at) {
        if (at.left == null) {
            return at.right;
        }
        Node node = writable(at);
        node.left = withoutFirst(node.left);
        return balanced(node);
    }

    private Node balanced(Node node) {
        int balance = height(node.left) - height(node.right);
        if (balance > 1) {
            node.left = writable(node.left);
            if (height(node.left.left) < height(node.left.right)) {
                node.left = rotateLeft(node.left);
            }
            return rotateRight(node);
        }
        if (balance < -1) {
            node.right = writable(node.right);
            if (height(node.right.right) < height(node.right.left)) {
                node.right = rotateRight(node.right);
            }
            return rotateLeft(node);
        }
        updateHeight(node);
        return node;
    }

    /** Rotates to the right: the left child becomes the root. */
    private Node rotateRight(Node node) {
        Node top = writable(node.left);
        node.left = top.right;
        top.right = node;
        updateHeight(node);
        updateHeight(top);
        return top;
    }

    /** Rotates to the left: the right child becomes the root. */
    private Node rotateLeft(Node node) {
        Node top = writable(node.right);
        node.right = top.left;
        top.left = node;
        updateHeight(node);
        updateHeight(top);
        return top;
    }

    private static void updateHeight(Node node) {
        node.height = 1 + Math.max(height(node.left), height(node.right));
    }

    private static int height(Node node) {
        return node == null ? 0 : node.height;
    }

    /** Iterates over the pairs in order, from a given key on. */
    private static final class Walk implements Iterator<KvReply.Pair> {
        private final Deque<Node> path = new ArrayDeque<>();

        Walk(Node root, byte[] first) {
            Node node = root;
            while (node != null) {
                if (Arrays.compareUnsigned(first, node.key) <= 0) {
                    path.push(node);
                    node = node.left;
                } else {
                    node = node.right;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public KvReply.Pair next() {
            Node node = path.pop();
            for (Node later = node.right; later != null; later = later.left) {
                path.push(later);
            }
            return new KvReply.Pair(node.key, node.value);
        }
    }
}
