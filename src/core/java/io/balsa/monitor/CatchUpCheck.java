package io.balsa.monitor;

import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Finds out whether a node is behind its leader. The node's own status cannot tell: a follower's commit index ends
 * where its log ends.
 *
 * <p>A node begins as behind. It has caught up when it applies the leader's whole log within a second, and hears the
 * voters that the leader hears. So it can stand in for the next voter that stops, however large the entries are. It
 * falls behind again only by many entries or by a snapshot, so that a burst of commands does not make it drop out.
 */
final class CatchUpCheck {
    /** Less than the second that probes wait by default. The comparison goes on after it, for the next probe. */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(700);

    private static final Duration STEP = Duration.ofMillis(20);
    private static final int STEPS = 50;
    private static final Optional<String> NOT_COMPARED = Optional.of("it has not caught up with a leader yet");

    private final long maxLag;
    private volatile Optional<String> behind = NOT_COMPARED;
    private CompletableFuture<Void> comparison = CompletableFuture.completedFuture(null);

    CatchUpCheck(long maxLag) {
        this.maxLag = maxLag;
    }

    /** Notes that the node has lost its leader, and so may miss any number of entries. */
    void reset() {
        behind = NOT_COMPARED;
    }

    /**
     * Returns why the node is behind, if it is. Callers share one comparison. Without an answer of the leader the last
     * result stays.
     */
    synchronized CompletionStage<Optional<String>> ask(Status own, Health.Sources sources) {
        if (comparison.isDone()) {
            comparison = leaderOf(own, sources)
                    .map(answer -> answer.thenCompose(leader -> compare(own, leader, sources.applied())))
                    .orElse(comparison)
                    .toCompletableFuture();
        }
        return TimerThread.completeAfter(comparison.copy(), null, LONGEST_WAIT).handle((done, silent) -> behind);
    }

    private static Optional<CompletionStage<Status>> leaderOf(Status own, Health.Sources sources) {
        if (Health.leads(own)) {
            return Optional.of(CompletableFuture.completedFuture(own));
        }
        return own.leader()
                .flatMap(id -> Health.peer(own, id))
                .map(Peer::address)
                .map(sources.status());
    }

    private CompletionStage<Void> compare(Status own, Status leader, LongSupplier applied) {
        boolean installs = Health.peer(leader, own.node())
                .filter(peer -> peer.state().equals("installing"))
                .isPresent();
        boolean keepsUp = behind.isEmpty() && !installs && leader.commitIndex() - applied.getAsLong() <= maxLag;
        if (keepsUp || !Health.leads(leader)) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> unheard = leader.peers().stream()
                .filter(peer -> peer.voter() && !isQuiet(peer))
                .map(Peer::node)
                .filter(id -> Health.peer(own, id).filter(CatchUpCheck::isQuiet).isPresent())
                .toList();
        if (!unheard.isEmpty()) {
            behind = Optional.of("it does not hear " + String.join(", ", unheard) + " yet");
            return CompletableFuture.completedFuture(null);
        }
        return awaitApplied(leader.last().index(), applied, STEPS);
    }

    private static boolean isQuiet(Peer peer) {
        return peer.state().equals(Peer.QUIET);
    }

    private CompletionStage<Void> awaitApplied(long index, LongSupplier applied, int steps) {
        long now = applied.getAsLong();
        behind = now >= index
                ? Optional.empty()
                : Optional.of("it has applied " + now + " of the leader's " + index + " entries");
        return now >= index || steps == 0
                ? CompletableFuture.completedFuture(null)
                : TimerThread.pause(STEP).thenCompose(over -> awaitApplied(index, applied, steps - 1));
    }
}
