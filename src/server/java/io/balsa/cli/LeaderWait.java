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
        return until(client, client.cluster()::view, LeaderWait::isLed);
    }

    /**
     * Returns the first view in which a leader of a newer term answers; empty if there is none in time.
     *
     * @throws Failure when no member answers
     */
    static Optional<ClusterView> forOneAfter(long term, ClientMain client) {
        Predicate<ClusterView> isNewer = view -> view.term() > term && isLed(view);
        return Optional.of(until(client, client.cluster()::view, isNewer)).filter(isNewer);
    }

    /** Whether a leader answers and takes requests. During a transfer it still has the role, but names no leader. */
    static boolean isLed(ClusterView view) {
        return view.leading().isPresent() && view.leader().isPresent();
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
