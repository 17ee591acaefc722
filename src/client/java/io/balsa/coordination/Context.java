package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.lock.LockProtocol;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What all objects of one {@link Coordination} share. */
final class Context {
    /** The names of the machines, which {@code CoordinationMachines} adds to a node. */
    static final String LOCKS = LockProtocol.MACHINE;

    static final String KEYS = "balsa.keys";

    private final Connection ofProgram;
    private final CurrentSession session;
    private final Listeners listeners = new Listeners();
    private final AtomicLong owners = new AtomicLong();
    private final Set<Activity> activities = ConcurrentHashMap.newKeySet();
    private volatile boolean closing;

    /** Something that goes on in the background until it is closed: a candidacy, a watch, or a registration. */
    interface Activity {
        /** Begins its end, without waiting. The stage completes when it runs no more code of the program. */
        CompletionStage<?> end();
    }

    Context(Connection connection, Duration timeToLive, Duration renewalInterval) {
        this.ofProgram = connection;
        this.session = new CurrentSession(connection.runtime().direct(), timeToLive, renewalInterval, listeners);
    }

    /** Returns the client whose stages complete on its own thread. No code of the program may depend on them. */
    Connection connection() {
        return ofProgram.runtime().direct();
    }

    /** Returns the client that gives stages to the program. */
    Connection ofProgram() {
        return ofProgram;
    }

    /** Returns a stage for the program. */
    <T> CompletionStage<T> stageForProgram(CompletionStage<T> stage) {
        return ofProgram.runtime().stageForProgram(stage);
    }

    CurrentSession session() {
        return session;
    }

    Listeners listeners() {
        return listeners;
    }

    /**
     * Returns a new owner number. Each acquisition has its own, so that two threads of one process exclude each other
     * too.
     */
    long nextOwner() {
        return owners.incrementAndGet();
    }

    /** Returns an operation that changes nothing. */
    <T> Operation<T> reading(Supplier<CompletionStage<T>> begin) {
        return Operation.revocable(ofProgram, () -> new Operation.Begun<>(begin.get(), () -> {}));
    }

    /** Lets {@link #endActivities} end an activity, or ends it at once if that has been called. */
    void add(Activity activity) {
        activities.add(activity);
        if (closing) {
            activity.end();
        }
    }

    void remove(Activity activity) {
        activities.remove(activity);
    }

    CompletableFuture<Void> endActivities() {
        closing = true;
        return CompletableFuture.allOf(List.copyOf(activities).stream()
                .map(activity -> activity.end().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }
}
