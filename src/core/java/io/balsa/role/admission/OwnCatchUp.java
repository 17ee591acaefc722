package io.balsa.role.admission;

import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Rpc;
import io.balsa.role.state.Node;
import java.time.Duration;

/**
 * Whether this server is being sent committed entries that it lacks. Until it has them, its configuration may be an old
 * one, and name data folders that were replaced long ago.
 */
final class OwnCatchUp {
    /** After this time without entries or a snapshot chunk, the server no longer expects a newer configuration. */
    private static final Duration ABANDONED_AFTER = Duration.ofSeconds(10);

    private final Node node;
    private long leaderCommit;
    private long heardAt;

    OwnCatchUp(Node node) {
        this.node = node;
    }

    /**
     * Notes from an accepted message how far this server has to catch up. A request with entries names the leader's
     * commit index. A snapshot chunk does not, so any number of entries may follow. A heartbeat is of no use, because
     * its commit index is never above the entry that it names.
     */
    void note(Rpc rpc) {
        if (rpc instanceof AppendEntries.Request request && request.block().length > 0) {
            expect(request.leaderCommit());
        } else if (rpc instanceof InstallSnapshot.Request) {
            expect(Long.MAX_VALUE);
        }
    }

    private void expect(long index) {
        leaderCommit = index;
        heardAt = node.clock().now();
    }

    boolean isUnderWay() {
        return node.commitIndex() < leaderCommit && node.clock().isWithin(ABANDONED_AFTER, heardAt);
    }
}
