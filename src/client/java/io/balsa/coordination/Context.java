package io.balsa.coordination;

import io.balsa.client.Connection;
import io.balsa.client.Deferred;
import io.balsa.client.KeptSession;
import io.balsa.client.MachineClient;
import io.balsa.client.PerShard;
import io.balsa.client.Timers;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** What all objects of one {@link Coordination} share. */
final class Context {
    /** The names of the machines, which {@code CoordinationMachines} adds to a node. */
    static final String LOCKS = LockProtocol.MACHINE;

    static final String KEYS = "balsa.keys";

    private final Connection ofProgram;
    private final boolean isOfSet;
    private final Deferred<PerShard<Group>> groups;
    private final CurrentSession session;
    private final Listeners listeners;
    private final AtomicLong owners = new AtomicLong();
    private final Set<Activity> activities = Collections.synchronizedSet(new LinkedHashSet<>());
    private volatile boolean closing;

    /** Something that goes on in the background until it is closed: a candidacy, a watch, or a registration. */
    interface Activity {
        /** Begins its end, without waiting. The stage completes when it runs no more code of the program. */
        CompletionStage<?> end();
    }

    /** The clients of one group, whose stages complete on their own thread. */
    record Group(Connection connection, MachineClient keys, MachineClient locks) {}

    Context(Connection connection, Duration timeToLive, Duration renewalInterval) {
        this(connection, Optional.empty(), timeToLive, renewalInterval);
    }

    /** @param set empty for the group of the connection */
    Context(Connection connection, Optional<String> set, Duration timeToLive, Duration renewalInterval) {
        Connection direct = connection.runtime().direct();
        this.ofProgram = connection;
        this.listeners = new Listeners(environment().callbacks());
        this.isOfSet = set.isPresent();
        this.groups =
                Deferred.perShard(direct, set, group -> new Group(group, group.machine(KEYS), group.machine(LOCKS)));
        this.session = new CurrentSession(direct, timeToLive, renewalInterval, listeners);
    }

    boolean isOfSet() {
        return isOfSet;
    }

    Deferred<PerShard<Group>> groups() {
        return groups;
    }

    /** Sends a small request to the group of a key or a lock. */
    <T> CompletionStage<T> inGroupOf(byte[] name, Function<Group, CompletionStage<T>> request) {
        return groups.send(name.length, all -> request.apply(all.ofName(name)));
    }

    /** Returns a living session in the group of a key or a lock. */
    CompletableFuture<KeptSession> sessionFor(byte[] name) {
        return inGroupOf(name, group -> session.in(group.connection())).toCompletableFuture();
    }

    /** Returns the client whose stages complete on its own thread. No code of the program may depend on them. */
    Connection connection() {
        return ofProgram.runtime().direct();
    }

    /** Returns the client that gives stages to the program. */
    Connection ofProgram() {
        return ofProgram;
    }

    ClientEnvironment environment() {
        return ofProgram.runtime().environment();
    }

    /** Returns the timers of {@link #connection}. Their actions must not run code of the program. */
    Timers timers() {
        return ofProgram.runtime().timers();
    }

    /** Returns a stage for the program. */
    <T> CompletionStage<T> stageForProgram(CompletionStage<T> stage) {
        return ofProgram.callbacks().completing(stage);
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
