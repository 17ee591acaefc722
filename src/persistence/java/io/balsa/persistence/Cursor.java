package io.balsa.persistence;

import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;

/**
 * Where a query by tag or slices continues. An event adapter may make several envelopes of one event. The last has the
 * event's offset, and each other one a negative number that holds that offset and the count of parts up to itself.
 *
 * @param after the offset of the last whole entry
 * @param parts how many envelopes of the entry at the next offset have been delivered
 */
record Cursor(long after, int parts) {
    static final Cursor START = new Cursor(0, 0);

    /** Offsets stay below 2 to the 53rd, which leaves ten bits. */
    private static final int MOST_PARTS = 1024;

    /** @throws IllegalArgumentException when no journal of Balsa has such an offset */
    static Cursor at(Offset offset) {
        if (Offset.noOffset().equals(offset)) {
            return START;
        } else if (!(offset instanceof Sequence sequence) || sequence.value() == Long.MAX_VALUE) {
            throw foreign(offset);
        } else if (sequence.value() < -MOST_PARTS) {
            return new Cursor(-(sequence.value() / MOST_PARTS) - 1, (int) -(sequence.value() % MOST_PARTS));
        } else {
            return new Cursor(Math.max(0, sequence.value()), 0);
        }
    }

    static IllegalArgumentException foreign(Object offset) {
        return new IllegalArgumentException("the offset " + offset + " is from another journal; begin with NoOffset,"
                + " and reset the offset of a projection");
    }

    /** Returns the offset of a part, counted from 0, of the event at an offset. */
    static Offset ofPart(long offset, int part, int parts) {
        if (parts > MOST_PARTS) {
            throw new IllegalStateException("an event adapter makes " + parts + " events of the one at the offset "
                    + offset + ": make at most " + MOST_PARTS);
        }
        return Offset.sequence(part == parts - 1 ? offset : -Math.multiplyExact(offset, MOST_PARTS) - part - 1);
    }

    /** Returns how many envelopes of an entry a query leaves out. */
    int deliveredOf(long offset) {
        return offset == after + 1 ? parts : 0;
    }
}
