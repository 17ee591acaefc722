package io.balsa.model;

/**
 * The name of one server, unique within its cluster: 1 to 64 letters, digits, dots, dashes or underscores.
 *
 * <p>Collections of nodes are always iterated in the order of their names, so that a simulated run can be repeated
 * exactly.
 */
public record NodeId(String name) implements Comparable<NodeId> {
    private static final int MAX_LENGTH = 64;

    /**
     * @throws IllegalArgumentException when the name is empty, too long, or holds another character
     */
    public NodeId {
        if (!isOne(name)) {
            throw new IllegalArgumentException(
                    "node id \"" + name + "\" must be 1 to 64 letters, digits, dots, dashes or underscores");
        }
    }

    /** Whether this text is a valid name. */
    public static boolean isOne(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!isAllowed(name.charAt(i))) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= MAX_LENGTH;
    }

    /** Whether the names differ at most in upper and lower case. Many file systems have one folder for both. */
    public boolean isLike(NodeId other) {
        return name.equalsIgnoreCase(other.name);
    }

    private static boolean isAllowed(char letter) {
        return (letter >= 'a' && letter <= 'z')
                || (letter >= 'A' && letter <= 'Z')
                || (letter >= '0' && letter <= '9')
                || letter == '.'
                || letter == '_'
                || letter == '-';
    }

    public static NodeId of(String name) {
        return new NodeId(name);
    }

    @Override
    public int compareTo(NodeId other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
