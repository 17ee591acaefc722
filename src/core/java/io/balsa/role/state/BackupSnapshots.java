package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.protocol.LogRead;
import java.time.Duration;
import java.util.Optional;

/**
 * Gets the snapshots for backups of the live data, and tells the log reader, where the downloads wait. It asks for one
 * at a time, and all requests that arrive meanwhile share the next one.
 */
@InternalApi
public final class BackupSnapshots {
    /** A snapshot may need a new entry. The downloads wait this long for a leader that appends it. */
    private static final Duration LEADER_WAIT = Duration.ofSeconds(30);

    private final Node node;
    private long wanted;
    private boolean inProgress;
    private long hadLeaderAt;

    BackupSnapshots(Node node) {
        this.node = node;
    }

    /** Asks for a snapshot that includes this committed entry, and nothing that was deleted up to there. */
    public void request(long index) {
        hadLeaderAt = node.clock().now();
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            fail(obstacle.get());
            return;
        }
        wanted = index;
        if (!inProgress) {
            take(index);
        }
    }

    /** Refuses the waiting downloads if their snapshot cannot be completed. Call it whenever one asks for a piece. */
    public void check(boolean hasLeader) {
        if (hasLeader) {
            hadLeaderAt = node.clock().now();
        }
        if (inProgress) {
            obstacle().ifPresent(this::fail);
        }
    }

    private Optional<String> obstacle() {
        if (node.hasLostFolder()) {
            return Optional.of("its data folder is lost");
        } else if (node.isStorageFull()) {
            return Optional.of("its disk is full");
        } else if (node.replica().eligibility(node.id()) == Replica.Eligibility.LAST_CHOICE) {
            return Optional.of("its state machine fails on a command");
        }
        return node.clock().isWithin(LEADER_WAIT, hadLeaderAt)
                ? Optional.empty()
                : Optional.of("the group has lost its leader");
    }

    private void take(long index) {
        inProgress = true;
        node.replica().takeCleanSnapshot(index, refusal -> {
            inProgress = false;
            refusal.ifPresentOrElse(this::fail, () -> onSaved(index));
        });
    }

    private void onSaved(long index) {
        node.workers()
                .reader()
                .tell(new LogRead.BackupSnapshotSaved(node.logCompaction().last(), index));
        if (wanted > index) {
            take(wanted);
        }
    }

    private void fail(String reason) {
        node.workers().reader().tell(new LogRead.BackupSnapshotFailed(reason));
    }
}
