package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import java.util.Optional;

/** The key-value store of a cluster. When a request fails, a method throws what the command line reports. */
@InternalApi
public interface RemoteKeys {
    /** A command that was sent. */
    interface Sent {
        Result await();
    }

    /** How a command has ended. */
    enum Result {
        DONE,
        /** A condition has not held. */
        MISMATCH,
        /** The client or the nodes have refused it for its size. Their limits may differ. */
        TOO_LARGE
    }

    /** Reads one page, linearizably. */
    KvReply.Listing list(KvQuery.ScanWithExpiry query);

    /** Sends a command that writes this many keys. */
    Sent submit(KvCommand command, int writes);

    /** Returns {@code raft.max-command-size}, as this client has it. */
    int maxCommandBytes();

    /** Returns the shard that has these keys; empty for the main group and for a set. */
    Optional<String> shard();

    /** Returns the stores of a set, or only this one. Only they read and write. */
    default PerShard<RemoteKeys> shards() {
        return PerShard.single(this);
    }
}
