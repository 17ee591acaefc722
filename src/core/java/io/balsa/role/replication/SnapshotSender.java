package io.balsa.role.replication;

import io.balsa.model.Bytes;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.Client;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.role.state.Node;

/** A leader's side of InstallSnapshot (Figure 13): asks the log reader for the chunks, and sends them. */
final class SnapshotSender {
    private final Node node;
    private final Followers followers;
    private final long term;

    SnapshotSender(Node node, Followers followers) {
        this.node = node;
        this.followers = followers;
        this.term = node.currentTerm();
    }

    /**
     * Reads the next chunk of the newest snapshot for a follower that needs compacted entries (§7) or has asked for
     * it. The chunk is sent when it has been read.
     */
    void send(NodeId follower, Progress progress) {
        if (node.peers().isQuiet(follower)) {
            return;
        }
        if (progress.snapshotTransfer().isEmpty()) {
            EntryId newest = node.logCompaction().last();
            node.logger().info("{} sends {} its snapshot up to {}", node.id(), follower, newest);
            progress.startSnapshot(new SnapshotTransfer(newest, node.clock().now()));
        }
        SnapshotTransfer transfer = progress.snapshotTransfer().orElseThrow();
        transfer.next(node.settings().snapshots().maxInFlight()).ifPresent(offset -> {
            transfer.read();
            int bytes = node.settings().snapshots().chunkBytes();
            EntryId snapshot = transfer.snapshot();
            node.workers()
                    .reader()
                    .tell(new LogRead.Chunk(
                            follower, snapshot, offset, bytes, node.context().getSelf()));
        });
    }

    /** A chunk of a snapshot has been read from disk for a follower. Returns whether its transfer goes on. */
    boolean onChunkRead(Local.ChunkRead chunk) {
        Progress progress = followers.get(chunk.follower());
        boolean wanted = progress != null
                && progress.snapshotTransfer()
                        .filter(transfer -> transfer.snapshot().equals(chunk.snapshot()))
                        .isPresent();
        if (!wanted) {
            return false;
        }
        SnapshotTransfer transfer = progress.snapshotTransfer().get();
        if (chunk.data().isEmpty()) {
            transfer.markUnreadable(); // it was replaced or is damaged; the next heartbeat starts with the newest
            return false;
        }
        if (transfer.send(chunk.offset(), chunk.data().get().length, chunk.done())) {
            sendChunk(chunk, chunk.data().get());
        }
        return true;
    }

    private void sendChunk(Local.ChunkRead chunk, byte[] data) {
        int checksum = Bytes.crc32c(data);
        boolean bulk = data.length > Client.SMALL;
        node.peers()
                .sendData(
                        chunk.follower(),
                        self -> new InstallSnapshot.Request(
                                self, term, chunk.snapshot(), chunk.offset(), data, checksum, chunk.done()),
                        bulk);
    }

    /**
     * Allows chunks that were missed, or that have had no answer for too long, to be sent again. Call it at every
     * heartbeat.
     */
    void resendOverdueChunks() {
        long now = node.clock().now();
        for (NodeId follower : followers.ids()) {
            Progress progress = followers.get(follower);
            progress.snapshotTransfer().ifPresent(transfer -> transfer.tick(followers.lostAfter(follower), now));
            if (progress.snapshotTransfer()
                    .filter(SnapshotTransfer::isUnreadable)
                    .isPresent()) {
                progress.endSnapshot(); // not sooner, or each answer to an earlier chunk would begin a transfer
            }
        }
    }
}
