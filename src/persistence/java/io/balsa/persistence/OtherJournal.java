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

    Set<String> ids();

    void read(String persistenceId, Parts to);

    @Override
    void close();
}
