package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.store.StoreView.Entry;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * A sorted map of byte arrays that can be frozen in constant time. It is a balanced binary tree (AVL) that is changed
 * in place. Only nodes that a frozen view may use are copied before a change.
 *
 * <p>One thread changes the map; any thread may iterate over a frozen view. Keys are sorted as unsigned bytes.
 */
@InternalApi
public final class PairTree implements SortedPairs.Mutable {
    private Node root;

    /** The value that the running {@link #exchange} has replaced. */
    private byte[] replaced;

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

    /** The content of a tree at the time when it was frozen. */
    public static final class Frozen implements SortedPairs {
        private final Node top;

        private Frozen(Node top) {
            this.top = top;
        }

        @Override
        public byte[] find(byte[] key) {
            return PairTree.find(top, key);
        }

        @Override
        public Iterator<Entry> iterate(KeyRange range) {
            return new Walk(top, range);
        }

        /** Returns a new tree with this content, in constant time. */
        PairTree thaw() {
            PairTree tree = new PairTree();
            tree.root = top;
            return tree;
        }
    }

    /** Returns the number of nodes on the longest path from the root. */
    int depth() {
        return height(root);
    }

    @Override
    public byte[] find(byte[] key) {
        return find(root, key);
    }

    private static byte[] find(Node top, byte[] key) {
        Node node = top;
        while (node != null) {
            int order = Arrays.compareUnsigned(key, node.key);
            if (order == 0) {
                return node.value;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public byte[] exchange(byte[] key, byte[] value) {
        if (value != null) {
            root = put(root, key, value);
        } else if (find(key) != null) {
            root = remove(root, key);
        }
        byte[] before = replaced;
        replaced = null;
        return before;
    }

    @Override
    public Iterator<Entry> iterate(KeyRange range) {
        return new Walk(root, range);
    }

    /** Returns the current content, which stays the same when the tree changes. */
    public Frozen freeze() {
        mark = new Object();
        return new Frozen(root);
    }

    /** Returns the node itself if no frozen view may use it, otherwise a copy. */
    private Node writable(Node node) {
        return node.mark == mark ? node : node.copy(mark);
    }

    private Node put(Node at, byte[] key, byte[] value) {
        if (at == null) {
            return new Node(mark, key, value);
        }
        Node node = writable(at);
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            replaced = node.value;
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
            replaced = at.value;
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

    /** Iterates over the pairs of a range. */
    private static final class Walk implements Iterator<Entry> {
        private final Deque<Node> path = new ArrayDeque<>();
        private final KeyRange range;

        Walk(Node root, KeyRange range) {
            this.range = range;
            Node node = root;
            while (node != null) {
                if (range.descending() ? range.endsAfter(node.key) : !range.beginsAfter(node.key)) {
                    path.push(node);
                    node = earlier(node);
                } else {
                    node = later(node);
                }
            }
        }

        private Node earlier(Node node) {
            return range.descending() ? node.right : node.left;
        }

        private Node later(Node node) {
            return range.descending() ? node.left : node.right;
        }

        @Override
        public boolean hasNext() {
            Node next = path.peek();
            return next != null && (range.descending() ? !range.beginsAfter(next.key) : range.endsAfter(next.key));
        }

        @Override
        public Entry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Node node = path.pop();
            for (Node following = later(node); following != null; following = earlier(following)) {
                path.push(following);
            }
            return new Entry(node.key, node.value);
        }
    }
}
