package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.config.ClientSettings;
import io.balsa.coordination.TakenException;
import io.balsa.model.NodeId;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimConnection;
import io.balsa.sim.server.SimDialer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** A process with the production connection. It knows which of its calls are open, and how a call may fail. */
final class SetProgram {
    /** Shorter than many faults, so that calls fail. */
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(2), 4, 1024 * 1024, 64 * 1024, 16, false);

    private static final int LONGEST_PAUSE_MILLIS = 500;

    final NodeId id;
    final SplittableRandom random;

    private final SimRuntime runtime;
    private final SimConnection process;
    private final List<String> open = new ArrayList<>();
    private final Set<String> kinds = new TreeSet<>();
    private final Set<String> succeeded = new TreeSet<>();
    private boolean isResting;
    private boolean isClosed;
    private boolean mayFail = true;

    SetProgram(String name, ShardedCluster cluster) {
        SimEnvironment environment = cluster.environment();
        Map<String, SimDialer.Receiver> nodes = new LinkedHashMap<>();
        cluster.nodes()
                .forEach(node ->
                        nodes.put(SimEnvironment.address(node.id()), new SimDialer.Receiver(node.id(), node::receive)));
        this.id = NodeId.of(name);
        this.random = environment.random().split();
        this.runtime = environment.runtime();
        SimDialer dialer = new SimDialer(id, environment, nodes::get);
        this.process = new SimConnection(name, environment, dialer, List.copyOf(nodes.keySet()), SETTINGS, any -> {});
        runtime.drain();
    }

    Connection connection() {
        return process.connection();
    }

    long nanos() {
        return process.nanos();
    }

    boolean isRunning() {
        return process.process().isUp() && !isClosed;
    }

    /** Takes a step again and again, each a while after the stage of the last one. */
    void loop(String kind, Supplier<CompletionStage<?>> step) {
        kinds.add(kind);
        later(random.nextInt(LONGEST_PAUSE_MILLIS), () -> {
            CompletionStage<?> stage = isResting ? CompletableFuture.completedFuture(null) : step.get();
            stage.whenComplete((value, failure) -> loop(kind, step));
        });
    }

    /** Notes a call as open until it ends, and passes on its value, or else null and its failure. Returns its stage. */
    <T> CompletionStage<T> call(String kind, CompletionStage<T> stage, BiConsumer<T, Throwable> outcome) {
        open.add(kind);
        stage.whenComplete((value, failure) -> checked(() -> {
            open.remove(kind);
            if (failure == null) {
                succeeded.add(kind);
            } else {
                requireAllowed(kind, Waits.causeOf(failure));
            }
            outcome.accept(value, Waits.causeOf(failure));
        }));
        return stage;
    }

    private void requireAllowed(String kind, Throwable failure) {
        boolean isOutage = failure instanceof UnavailableException
                || failure instanceof OutcomeUnknownException
                || failure instanceof SessionLostException;
        if (!(isOutage && mayFail)
                && !(failure instanceof TakenException || failure instanceof CancellationException)) {
            throw new Violation("A call fails only for a fault, but " + kind + " of " + id, failure);
        }
    }

    /** Runs an action in this process after some milliseconds, unless the program has ended. */
    void later(int millis, Runnable action) {
        Future<?> _ = process.after(Duration.ofMillis(millis), () -> {
            if (!isClosed) {
                checked(action);
            }
        });
    }

    /** Stages and listeners swallow what an action throws, so a timer of the run throws it again. */
    void checked(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | AssertionError failure) {
            runtime.after(0, () -> {
                throw new Violation("in " + id, failure);
            });
        }
    }

    /** Begins no more calls. */
    void rest() {
        isResting = true;
    }

    /** Returns the kinds of its open calls. */
    List<String> openCalls() {
        return List.copyOf(open);
    }

    /** Begins calls again, of which none may fail for an outage. */
    void resumeWithoutFaults() {
        isResting = false;
        mayFail = false;
        succeeded.clear();
    }

    boolean hasSucceededInAll() {
        return succeeded.containsAll(kinds);
    }

    void pause(Duration span) {
        process.pauseFor(span);
    }

    void kill() {
        process.kill();
    }

    /** Closes the connection as soon as the process runs. No stage may be pending when that returns. */
    void close() {
        later(0, () -> {
            isClosed = true;
            mayFail = true;
            if (process.close()) {
                assertThat(openCalls()).as("the stages of %s after close", id).isEmpty();
                kill();
            }
        });
    }
}
