package io.balsa.sim.cluster;

import io.balsa.client.Connection;
import io.balsa.client.LogGapException;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.config.ClientSettings;
import io.balsa.coordination.TakenException;
import io.balsa.model.NodeId;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimConnection;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * A process of a program with the production client. Its clock may be wrong, and its timers stop when it stands still
 * or ends.
 */
public final class ProgramProcess {
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 4, 64 * 1024, 1024 * 1024, 16, false);

    private final NodeId id;
    private final SimConnection client;
    private final SimRuntime runtime;
    private boolean closed;

    /**
     * @param main begins the program, as soon as the client runs
     */
    public ProgramProcess(NodeId id, Cluster cluster, Runnable main) {
        this(id, cluster, SETTINGS, main);
    }

    public ProgramProcess(NodeId id, Cluster cluster, ClientSettings settings, Runnable main) {
        this(id, cluster, cluster.ids(), settings, main);
    }

    /** @param known the servers whose addresses the client gets */
    ProgramProcess(NodeId id, Cluster cluster, Collection<NodeId> known, Runnable main) {
        this(id, cluster, known, SETTINGS, main);
    }

    private ProgramProcess(
            NodeId id, Cluster cluster, Collection<NodeId> known, ClientSettings settings, Runnable main) {
        this.id = id;
        this.runtime = cluster.environment().runtime();
        ClusterEnvironment environment = cluster.environment();
        List<String> addresses = known.stream().map(SimEnvironment::address).toList();
        SimDialer dialer = new SimDialer(id, environment, cluster.servers());
        client = new SimConnection(
                id.name(), environment, dialer, addresses, settings, connection -> unlessClosed(main));
        client.process().drift(environment.nextClockRate());
    }

    public NodeId id() {
        return id;
    }

    public Connection connection() {
        return client.connection().runtime().direct();
    }

    /** Returns the connection whose stages complete as callbacks of the program. */
    public Connection ofProgram() {
        return client.connection();
    }

    public long nanos() {
        return client.nanos();
    }

    public void after(long millis, Runnable action) {
        Future<?> _ = after(Duration.ofMillis(millis), action);
    }

    Future<?> after(Duration time, Runnable action) {
        return client.after(time, () -> unlessClosed(action));
    }

    private void unlessClosed(Runnable action) {
        if (!closed) {
            action.run();
        }
    }

    /**
     * Passes on the value of a stage. When it fails as the client says that it may, runs another action.
     */
    public <T> void await(CompletionStage<T> stage, Consumer<? super T> next, Runnable onFailure) {
        stage.whenComplete((value, failure) -> after(0, () -> {
            if (failure == null) {
                next.accept(value);
            } else {
                checkExpected(failure instanceof CompletionException ? failure.getCause() : failure);
                onFailure.run();
            }
        }));
    }

    static Throwable checkExpected(Throwable failure) {
        boolean expected = failure instanceof SessionLostException
                || failure instanceof UnavailableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof RefusedException
                || failure instanceof TakenException
                || failure instanceof LogGapException
                || failure instanceof CancellationException;
        if (!expected) {
            throw new Violation("Clients fail as documented", failure);
        }
        return failure;
    }

    public void pauseFor(Duration pause) {
        client.pauseFor(pause);
    }

    /** Whether the program runs, and has had the time to do what was due while it stood still. */
    public boolean isRunning() {
        return !closed && client.process().isUp() && pausedUntil() < runtime.nanos();
    }

    long pausedUntil() {
        return client.process().pausedUntil();
    }

    /** Ends the program at once, and closes its connection. Runs a check when that has returned, and exits. */
    void close(Runnable check) {
        closed = true;
        Future<?> _ = client.after(Duration.ofMillis(1), () -> {
            if (client.close()) {
                check.run();
                kill();
            }
        });
    }

    public void kill() {
        client.kill();
    }
}
