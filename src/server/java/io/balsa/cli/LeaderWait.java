package io.balsa.cli;

import io.balsa.cli.failure.Failure;
import io.balsa.show.ClusterView;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits out an election or a transfer, within the timeout of the command line. */
final class LeaderWait {
    private LeaderWait() {}

    /**
     * Returns the first view in which a leader answers, or the last one without.
     *
     * @throws Failure when no member answers
     */
    static ClusterView forAny(ClientMain client) {
        return until(client, client.cluster()::view, ClusterView::isLed);
    }

    /**
     * Returns the first view in which a leader of a newer term answers; empty if there is none in time.
     *
     * @throws Failure when no member answers
     */
    static Optional<ClusterView> forOneAfter(long term, ClientMain client) {
        Predicate<ClusterView> isNewer = view -> view.term() > term && view.isLed();
        return Optional.of(until(client, client.cluster()::view, isNewer)).filter(isNewer);
    }

    /** Repeats a request until its answer is good, and returns the last answer. */
    static <T> T until(ClientMain client, Supplier<T> request, Predicate<T> isGood) {
        long timeout = client.addresses().config().settings().timeout().toNanos();
        T answer = request.get();
        // The first request may have opened the connection, which takes seconds on a part of a core.
        long begin = System.nanoTime();
        while (!isGood.test(answer) && System.nanoTime() - begin < timeout) {
            Verb.pause();
            answer = request.get();
        }
        return answer;
    }
}
