package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Fetches a backup of a running cluster from its leader, one piece at a time. The pieces in their order are the file.
 * It has every command that was acknowledged before the first piece was requested, and only committed ones.
 * Unless the caller allows it, it has nothing that was deleted by then.
 *
 * <p>After each piece the download pauses three times as long as the piece took. So it slows down when the leader is
 * busy, and leaves most of the time to the clients.
 */
@InternalApi
public final class BackupDownload {
    private static final int PAUSE_FACTOR = 3;
    private static final long SHORTEST_PAUSE = Duration.ofMillis(4).toNanos();
    private static final long LONGEST_PAUSE = Duration.ofMillis(200).toNanos();

    /**
     * The download fails after this many empty pieces in a row, which take at least ten seconds. A few are normal,
     * because the leader may commit an entry before its own disk has it.
     */
    private static final int MOST_EMPTY = 50;

    /** How long the leader may take for the snapshot, for which it may have to rewrite all of its state on disk. */
    private static final Duration LONGEST_SNAPSHOT = Duration.ofHours(6);

    private final NodeAdmin nodes;
    private final String address;
    private final Timers timers;
    private final long id;
    private final String leader;
    private final boolean withDeletedData;
    private final long begunAt;
    private boolean awaitsSnapshot;
    private long piece;
    private long pause;
    private int emptyInARow;
    private volatile boolean complete;

    /**
     * Prepares a download, and sends nothing yet.
     *
     * @param withDeletedData whether the leader sends the snapshot and the log that it has, instead of a new snapshot
     * @throws UnavailableException when the leader's replica is suspended
     */
    public BackupDownload(
            NodeAdmin nodes, AdminReply.Status leader, String address, Timers timers, boolean withDeletedData) {
        requireSound(leader);
        this.nodes = nodes;
        this.address = address;
        this.timers = timers;
        this.id = timers.environment().random().nextLong();
        this.leader = leader.node();
        this.withDeletedData = withDeletedData;
        this.awaitsSnapshot = !withDeletedData;
        this.begunAt = timers.nanos();
    }

    /** Returns whether {@link #next} has returned the last piece. */
    public boolean isComplete() {
        return complete;
    }

    /**
     * Returns the next piece, which is empty while the leader prepares it. Call it again only after its stage has
     * completed. The stage fails with an {@link UnavailableException} when the backup cannot be completed.
     */
    public CompletionStage<byte[]> next() {
        return timers.pause(Duration.ofNanos(pause)).thenCompose(later -> {
            long begin = timers.nanos();
            return ask(piece++).thenCompose(answer -> take(answer, timers.nanos() - begin));
        });
    }

    private CompletionStage<AdminReply.BackupPiece> ask(long number) {
        return nodes.ask(address, new AdminQuestion.Backup(id, number, withDeletedData), AdminReply.BackupPiece.class);
    }

    private CompletionStage<byte[]> take(AdminReply.BackupPiece answer, long took) {
        if (answer.refusal().isPresent()) {
            throw new UnavailableException(answer.refusal().get());
        }
        if (awaitsSnapshot && (answer.bytes().length == 0 || piece == 1)) {
            requireSnapshotInProgress(answer);
            return CompletableFuture.completedFuture(answer.bytes()); // no pause: the leader holds the next request
        }
        long sending = awaitsSnapshot ? 0 : took;
        awaitsSnapshot = false;
        emptyInARow = answer.bytes().length == 0 ? emptyInARow + 1 : 0;
        if (emptyInARow > MOST_EMPTY) {
            throw new UnavailableException(
                    "the leader's disk lacks committed entries: check that it has room, or transfer the leadership");
        }
        pause = emptyInARow > 0
                ? LONGEST_PAUSE
                : Math.max(SHORTEST_PAUSE, Math.min(PAUSE_FACTOR * sending, LONGEST_PAUSE));
        if (!answer.last()) {
            return CompletableFuture.completedFuture(answer.bytes());
        }
        // Check the leader once more: a comparison of the replicas may have found its state wrong during the download.
        return nodes.status(address).thenApply(source -> {
            requireSound(source);
            complete = true;
            return answer.bytes();
        });
    }

    /** A leader that answers the first request with bytes is an older release, which takes no snapshot. */
    private void requireSnapshotInProgress(AdminReply.BackupPiece answer) {
        if (answer.bytes().length > 0) {
            throw new UnavailableException("the leader " + leader + " runs a release whose backups contain deleted"
                    + " data: upgrade it, or transfer the leadership. " + AdminQuestion.Backup.WAY_OUT);
        }
        if (timers.nanos() - begunAt > LONGEST_SNAPSHOT.toNanos()) {
            throw new UnavailableException(leader + " has not finished its snapshot in " + LONGEST_SNAPSHOT.toHours()
                    + " hours. " + AdminQuestion.Backup.WAY_OUT);
        }
    }

    private static void requireSound(AdminReply.Status source) {
        if (source.alarms().stream().anyMatch(alarm -> alarm.name().equals(Alarm.REPLICA_SUSPENDED))) {
            throw new UnavailableException("the state of " + source.node()
                    + " differs from that of the other nodes or is damaged, so it is no source for a"
                    + " backup: try again when another node leads");
        }
    }

    /** Lets the leader free the files of this backup. The stage never fails: the leader frees them later by itself. */
    public CompletionStage<Void> release() {
        return ask(AdminQuestion.Backup.CANCEL).handle((answer, failure) -> null);
    }
}
