package io.balsa.sim.server;

import io.balsa.InternalApi;
import io.balsa.client.Connection;
import io.balsa.client.OwnedTransport;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A simulated process with the real {@link Connection}. Its timers and callbacks are tasks of that process: they follow
 * its clock, wait while it is paused, and never run after it is killed. Of the methods that block, only {@link #close}
 * may be called.
 */
@InternalApi
public final class SimConnection implements ClientEnvironment {
    private static final long ENDLESS = Long.MAX_VALUE / 4;

    private final String name;
    private final SimEnvironment environment;
    private final SimRuntime runtime;
    private final Random random;
    private final SimProcess process;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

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
        RequestQueue queue = new RequestQueue(settings, this);
        RaftClient.Setup setup =
                new RaftClient.Setup(SimEnvironment.TARGET, addresses, settings, this::nanos, dialer, 0);
        this.process = environment.system().boot(name, itself -> RaftClient.create(setup, queue), client -> {
            Logger log = environment.system().actors().log();
            connection = OwnedTransport.open(client, queue, this::stopActors, stopped, log);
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

    /** Calls {@link Connection#close}, and returns false if the process was killed in it. */
    public boolean close() {
        try {
            connection.close();
            return true;
        } catch (Killed _) {
            return false;
        }
    }

    /** Leaves the code that was blocked when its process was killed. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private void stopActors() {
        environment.system().stopActors(process, () -> stopped.complete(null));
    }

    /**
     * Runs the rest of the simulation inside this call, because there is no other thread. So the code that drives the
     * run, and any task that has blocked before, go on only after it.
     */
    @Override
    public boolean await(CompletionStage<?> stage, Duration limit) {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        Future<?> timeout = after(limit, () -> inTime.complete(false));
        stage.whenComplete((_, _) -> execute(() -> inTime.complete(true)));
        runtime.runUntil(() -> inTime.isDone() || !process.isUp(), Duration.ofNanos(ENDLESS));
        timeout.cancel(false);
        if (!process.isUp()) {
            throw new Killed();
        }
        return inTime.join();
    }

    /** No timer runs beside the caller. */
    @Override
    public void awaitTimer(Duration limit) {}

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
