package io.balsa.monitor;

import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Finds out whether a node is behind its leader. The node's own status cannot tell: a follower's commit index ends
 * where its log ends.
 *
 * <p>A node begins as behind. It has caught up when it applies the leader's whole log within three seconds. So it can
 * stand in for the next voter that stops, however large the entries are. It falls behind again only by many entries or
 * by a snapshot, so that a burst of commands does not make it drop out.
 */
final class CatchUpCheck {
    /** Less than the second that probes wait by default. The comparison goes on after it, for the next probe. */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(700);

    /** How long a new process waits to hear the other voters. DNS may still show them its old address. */
    private static final Duration TIME_TO_MEET = Duration.ofMinutes(1);

    private static final Duration STEP = Duration.ofMillis(20);
    private static final int STEPS = 150;
    private static final Optional<String> NOT_COMPARED = Optional.of("it has not caught up with a leader yet");

    private final long maxLag;
    private final LongSupplier clock;
    private volatile Optional<String> behind = NOT_COMPARED;
    private CompletableFuture<Void> comparison = CompletableFuture.completedFuture(null);
    private OptionalLong firstComparedAt = OptionalLong.empty();

    /** Whether the leader was lost after the comparison began. */
    private boolean outdated;

    /** @param clock ns */
    CatchUpCheck(long maxLag, LongSupplier clock) {
        this.maxLag = maxLag;
        this.clock = clock;
    }

    /** Notes that the node has lost its leader, and so may miss any number of entries. */
    synchronized void reset() {
        behind = NOT_COMPARED;
        outdated = true;
    }

    /**
     * Returns why the node is behind, if it is. Callers share one comparison. A node that has caught up stays so
     * without an answer of the leader.
     */
    synchronized CompletionStage<Optional<String>> ask(Status own, Health.Sources sources) {
        if (comparison.isDone()) {
            outdated = false;
            comparison = leaderOf(own, sources)
                    .map(answer -> answer.whenComplete((leader, failure) -> noteSilence(own, failure))
                            .thenCompose(leader -> compare(own, leader, sources.applied())))
                    .orElse(comparison)
                    .toCompletableFuture();
        }
        return TimerThread.completeAfter(comparison.copy(), null, LONGEST_WAIT).handle((done, silent) -> behind);
    }

    private synchronized void noteSilence(Status own, Throwable failure) {
        if (failure != null && behind.isPresent()) {
            behind = own.leader().map(id -> "the leader " + id + " does not answer a request for its status");
        }
    }

    /** Asks the leader for its status; empty when the node knows no leader. */
    static Optional<CompletionStage<Status>> leaderOf(Status own, Health.Sources sources) {
        if (Health.leads(own)) {
            return Optional.of(CompletableFuture.completedFuture(own));
        }
        return own.leader()
                .flatMap(id -> Health.peer(own, id))
                .map(Peer::address)
                .map(sources.status());
    }

    /** Whether the leader sends this node a snapshot. */
    static boolean installs(Status own, Status leader) {
        return Health.peer(leader, own.node())
                .filter(peer -> peer.state().equals("installing"))
                .isPresent();
    }

    private synchronized CompletionStage<Void> compare(Status own, Status leader, LongSupplier applied) {
        if (outdated || !Health.leads(leader)) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isNear = !installs(own, leader) && leader.commitIndex() - applied.getAsLong() <= maxLag;
        List<String> unheard = isNew() ? unheard(own, leader) : List.of();
        if (isNear && behind.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (!unheard.isEmpty()) {
            behind = Optional.of("it does not hear " + String.join(", ", unheard) + " yet");
            return CompletableFuture.completedFuture(null);
        }
        return awaitApplied(leader.last().index(), applied, STEPS);
    }

    private boolean isNew() {
        if (firstComparedAt.isEmpty()) {
            firstComparedAt = OptionalLong.of(clock.getAsLong());
        }
        return clock.getAsLong() - firstComparedAt.getAsLong() < TIME_TO_MEET.toNanos();
    }

    /** Returns the voters that the leader hears, and this node does not. */
    private static List<String> unheard(Status own, Status leader) {
        return leader.peers().stream()
                .filter(peer -> peer.voter() && !isQuiet(peer))
                .map(Peer::node)
                .filter(id -> Health.peer(own, id).filter(CatchUpCheck::isQuiet).isPresent())
                .toList();
    }

    private static boolean isQuiet(Peer peer) {
        return peer.state().equals(Peer.QUIET);
    }

    private synchronized CompletionStage<Void> awaitApplied(long index, LongSupplier applied, int steps) {
        if (outdated) {
            return CompletableFuture.completedFuture(null);
        }
        long now = applied.getAsLong();
        behind = now >= index
                ? Optional.empty()
                : Optional.of("it has applied " + now + " of the leader's " + index + " entries");
        return now >= index || steps == 0
                ? CompletableFuture.completedFuture(null)
                : TimerThread.pause(STEP).thenCompose(over -> awaitApplied(index, applied, steps - 1));
    }
}
