package io.balsa.model;

/**
 * The position of an entry in the log and the term of the leader that created it (§5.3).
 *
 * <p>By the Log Matching Property, two logs that contain an entry with the same id are identical up to it.
 *
 * @param index 1 for the first entry of a log; 0 only in {@link #NONE}
 * @param term 1 for the first elected leader; 0 only in {@link #NONE}
 */
public record EntryId(long index, long term) {
    /** The position before the first entry. */
    public static final EntryId NONE = new EntryId(0, 0);

    /**
     * @throws IllegalArgumentException when either number is negative
     */
    public EntryId {
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException("an entry id is never negative: index " + index + " term " + term);
        }
    }

    /**
     * Whether a log that ends with this entry is at least as up-to-date as one that ends with {@code other} (§5.4.1).
     */
    public boolean isAtLeastAsUpToDateAs(EntryId other) {
        return term != other.term ? term > other.term : index >= other.index;
    }

    @Override
    public String toString() {
        return "(" + index + "@" + term + ")";
    }
}
