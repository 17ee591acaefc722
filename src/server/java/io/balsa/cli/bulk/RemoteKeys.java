package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;

/** The key-value store of a cluster. When a request fails, a method throws what the command line reports. */
@InternalApi
public interface RemoteKeys {
    /** A transaction that was sent. */
    interface Sent {
        Result await();
    }

    /** How a transaction has ended. */
    enum Result {
        DONE,
        /** A condition has not held. */
        MISMATCH,
        /** The client or the nodes have refused it for its size. Their limits may differ. */
        TOO_LARGE
    }

    /** Reads one page, linearizably. */
    KvReply.Listing list(KvQuery.ScanWithExpiry query);

    Sent submit(KvCommand.Transaction transaction);

    /** Returns {@code raft.max-command-size}, as this client has it. */
    int maxCommandBytes();
}
