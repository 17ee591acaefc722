package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.client.ActorTransport;
import io.balsa.client.Connection;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.client.dialer.Dialer;
import io.balsa.config.ClientSettings;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A simulated process with the real {@link Connection}. Its timers and callbacks are tasks of that process: they follow
 * its clock, wait while it is paused, and never run after it is killed. Only methods that do not block may be called.
 */
@InternalApi
public final class SimConnection implements ClientEnvironment {
    private static final long ENDLESS = Long.MAX_VALUE / 4;

    private final String name;
    private final SimEnvironment environment;
    private final SimRuntime runtime;
    private final Random random;
    private final RequestQueue queue;
    private final SimProcess process;

    /** Null until the client runs. */
    private Connection connection;

    /**
     * Boots the process.
     *
     * @param main begins the program in that process, as soon as the client runs
     */
    public SimConnection(
            String name,
            SimEnvironment environment,
            Dialer dialer,
            List<String> addresses,
            ClientSettings settings,
            Consumer<Connection> main) {
        this.name = name;
        this.environment = environment;
        this.runtime = environment.runtime();
        this.random = new Random(environment.random().nextLong());
        this.queue = new RequestQueue(settings, this);
        RaftClient.Setup setup =
                new RaftClient.Setup(SimEnvironment.TARGET, addresses, settings, this::nanos, dialer, 0);
        this.process = environment.system().boot(name, itself -> RaftClient.create(setup, queue), client -> {
            connection = ActorTransport.connection(client, queue).runtime().forProgram();
            execute(() -> main.accept(connection));
        });
    }

    /** Returns the connection as a program has it; null before {@code main} is due. */
    public Connection connection() {
        return connection;
    }

    public SimProcess process() {
        return process;
    }

    public void pauseFor(Duration pause) {
        process.pauseUntil(runtime.nanos() + pause.toNanos());
    }

    public void kill() {
        environment.system().kill(process);
    }

    /** Does what {@link Connection#close} does after its waits. The stages fail in the next tasks of the process. */
    public void close() {
        queue.beginOrderlyClose();
        environment.system().stopActors(process);
        connection.runtime().endRequests();
    }

    @Override
    public long nanos() {
        return process.clockAt(runtime.nanos());
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        long nanos = process.virtualNanos(Math.min(TimeUnit.NANOSECONDS.convert(delay), ENDLESS));
        FutureTask<Void> due = new FutureTask<>(() -> null);
        // A clock that drifts is rounded down, and must still show that the whole delay has passed.
        runtime.after(nanos + 2, () -> {
            if (!due.isCancelled()) {
                execute(() -> run(due, task));
            }
        });
        return due;
    }

    private static void run(FutureTask<Void> due, Runnable task) {
        if (!due.isCancelled()) {
            due.run();
            task.run();
        }
    }

    @Override
    public Executor callbacks() {
        return this::execute;
    }

    @Override
    public Executor watches() {
        return this::execute;
    }

    @Override
    public Random random() {
        return random;
    }

    @Override
    public String processName() {
        return name;
    }

    private void execute(Runnable task) {
        runtime.executeIn(process, task);
    }
}
