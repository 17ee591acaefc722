package io.balsa.persistence;

import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.Set;

/** The journal that an import reads. Its methods block, and several threads call them. */
interface OtherJournal extends AutoCloseable {

    /** Takes all that is stored of one entity, in the order of these methods. */
    interface Parts {
        /** Takes the events by rising number. One without a value is deleted, and tells that its number is taken. */
        void event(Stored event);

        /** Takes the snapshots, the newest first. */
        void snapshot(Header header, byte[] bytes);

        void state(Stored state);
    }

    /** Reads entities through the other plug-in, as its recoveries and queries do. */
    interface Witness {
        void read(String persistenceId, Parts to);
    }

    Set<String> ids();

    /** Reads an entity for its copy. */
    void read(String persistenceId, Parts to);

    /** Returns a witness for the entities that {@link #ids} has last returned. */
    Witness witness();

    /** Returns whether the entries have offsets, which a first import keeps. */
    boolean hasOffsets();

    /** Returns a receiver that adds the tags which the application computes. */
    default Parts tagging(Parts to) {
        return to;
    }

    @Override
    void close();
}
