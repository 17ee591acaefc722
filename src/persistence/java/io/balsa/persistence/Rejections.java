package io.balsa.persistence;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Remembers the actors whose last events were rejected. A classic actor skips their numbers, so its next event does not
 * show which number it has last seen stored.
 */
final class Rejections {
    /** An actor may stop after a rejection, and nothing tells the journal. */
    private static final int MOST = 10_000;

    private final SequencedMap<Writer, Long> stored = new LinkedHashMap<>();

    private record Writer(String persistenceId, String uuid) {
        Writer(PersistentRepr event) {
            this(event.persistenceId(), event.writerUuid());
        }
    }

    /** Returns the highest number that the actor of an event knows to be taken, and forgets it. */
    synchronized long takeStoredBefore(PersistentRepr event) {
        Long known = stored.isEmpty() ? null : stored.remove(new Writer(event));
        return known == null ? event.sequenceNr() - 1 : Math.min(known, event.sequenceNr() - 1);
    }

    synchronized void note(PersistentRepr rejected, long lastStored) {
        stored.put(new Writer(rejected), lastStored);
        if (stored.size() > MOST) {
            stored.pollFirstEntry();
        }
    }
}
