package io.balsa.show.diagnosis;

import io.balsa.model.Advice;
import io.balsa.protocol.reply.AdminReply.Replica;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.ClusterView;
import io.balsa.show.diagnosis.Finding.Kind;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Watches a leader that has entries to apply, until it applies one. A single status does not tell a busy leader from
 * one whose state machine is blocked, or whose voters' disks hang.
 *
 * @param status asks the node at an address
 * @param patience how long the leader may apply nothing
 */
record StallCheck(Function<String, CompletionStage<Status>> status, Duration patience) {
    private static final int LOOKS = 10;

    /** Skips a leader that is blocked or has no majority: other findings say so. The stage does not fail. */
    CompletionStage<Diagnosis> addTo(Diagnosis diagnosis) {
        Optional<Status> waiting = diagnosis
                .view()
                .flatMap(ClusterView::leading)
                .filter(leader -> leader.quorum() && leader.last().index() > leader.applied())
                .filter(leader -> leader.replica().map(Replica::poisonIndex).orElse(0L) == 0);
        Optional<String> address = diagnosis.view().flatMap(ClusterView::leaderAddress);
        return waiting.isEmpty() || address.isEmpty()
                ? CompletableFuture.completedFuture(diagnosis)
                : watch(address.get(), waiting.get(), LOOKS)
                        .exceptionally(silent -> List.of())
                        .thenApply(diagnosis::with);
    }

    private CompletionStage<List<Finding>> watch(String address, Status first, int looks) {
        return TimerThread.pause(patience.dividedBy(LOOKS))
                .thenCompose(later -> status.apply(address))
                .thenCompose(now -> {
                    if (now.applied() != first.applied() || now.term() != first.term()) {
                        return CompletableFuture.completedFuture(List.of());
                    }
                    return looks > 1
                            ? watch(address, first, looks - 1)
                            : CompletableFuture.completedFuture(List.of(stalled(now)));
                });
    }

    private static Finding stalled(Status leader) {
        boolean committed = leader.commitIndex() > leader.applied();
        return Finding.of(
                Kind.STALLED,
                leader.node(),
                "it leads and answers no write: entry " + (leader.applied() + 1) + " is not being "
                        + (committed ? "applied" : "committed"),
                committed
                        ? "its state machine is blocked, or writes a long snapshot; jstack shows which"
                        : "no majority of the disks takes it; look at " + Advice.command(leader.group(), "replication")
                                + ", and at the disks");
    }
}
