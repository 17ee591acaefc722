package io.balsa.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.Raft;
import io.balsa.machine.StateMachine;
import io.balsa.machine.apply.Applier;
import io.balsa.sim.replay.StackText;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;

/** One node of a {@link TestCluster}. It keeps its id, its port and its data folder when it restarts. */
public final class TestNode {
    static final Duration END_TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final String id;
    private final ReservedPort port;
    private Supplier<? extends StateMachine> machines;
    private final Map<String, Supplier<? extends StateMachine>> ofSets = new HashMap<>();

    /** Of the last start; null before the first one. */
    private volatile RunningNode process;

    /** Nodes reach each other when they have the same number here. */
    private volatile int side;

    private volatile long clockError;

    TestNode(TestCluster cluster, String id, ReservedPort port, Supplier<? extends StateMachine> machines) {
        this.cluster = cluster;
        this.id = id;
        this.port = port;
        this.machines = machines;
    }

    /** Returns the id of this node: {@code node-1}, {@code node-2} and so on. */
    public String id() {
        return id;
    }

    /** Returns {@code host:port} of this node, as {@link io.balsa.client.Connection#open(String...)} takes it. */
    public String address() {
        return ReservedPort.HOST + ":" + port.number();
    }

    /** Returns false when this node has crashed, was stopped or has failed, until it restarts. */
    public boolean isRunning() {
        return process != null && process.isRunning();
    }

    /**
     * Returns this node as an embedding program sees it. Its client is on this node's side of a partition, and is
     * closed with the node. After a restart this method returns a new object.
     */
    public Raft raft() {
        return process.raft();
    }

    /**
     * Crashes this node as {@code kill -9} would: it does not transfer leadership, closes no session, and sends no
     * further message to the other nodes. Its files keep everything that it has written, so this is not a power
     * failure. Does nothing when the node is down.
     */
    public void crash() {
        cluster.change(() -> {
            if (isRunning()) {
                cluster.nodes().stream()
                        .filter(other -> other != this)
                        .forEach(other -> process.dropMessages(other.systemAddress(), true));
            }
            process.terminate();
            awaitEnd();
        });
    }

    /**
     * Stops this node as {@link Raft#close} does: a leader transfers leadership first. Does nothing when the node is
     * down.
     */
    public void stop() {
        cluster.change(() -> {
            process.raft().close();
            awaitEnd();
        });
    }

    /**
     * Starts this node again with a new state machine, after a {@link #stop} if it is running. Returns when the node
     * has recovered from its folder; {@link TestCluster#awaitApplied} waits until it has caught up. The node stays on
     * its side of a partition.
     *
     * @throws RuntimeException as {@link Raft#start} does; the node is down then
     */
    public void restart() {
        cluster.change(() -> restart(machines));
    }

    /**
     * Like {@link #restart()}, but with new code, as one step of a rolling upgrade.
     *
     * @param machines creates a new, empty state machine, now and, if the node starts, for later restarts
     */
    public void restart(Supplier<? extends StateMachine> machines) {
        Objects.requireNonNull(machines, "machines");
        cluster.change(() -> {
            stop();
            start(machines);
        });
    }

    /**
     * Like {@link #restart(Supplier)}, but with new code for the shards of a set.
     *
     * @throws IllegalArgumentException when the cluster has no such set
     */
    public void restart(String set, Supplier<? extends StateMachine> machines) {
        Objects.requireNonNull(machines, "machines");
        cluster.change(() -> {
            if (!cluster.config().hasPath(ClusterSettings.keyOf(set))) {
                throw new IllegalArgumentException("the cluster has no set " + set + ": call addShards first");
            }
            Map<String, Supplier<? extends StateMachine>> before = Map.copyOf(ofSets);
            try {
                host(set, machines);
                restart();
            } catch (RuntimeException refused) {
                ofSets.clear();
                ofSets.putAll(before);
                throw refused;
            }
        });
    }

    void host(String set, Supplier<? extends StateMachine> code) {
        ofSets.put(set, code);
    }

    /** Sets this node's clock ahead of the {@linkplain TestCluster#date cluster's}, or behind it if negative. */
    public void setClockError(Duration ahead) {
        clockError = ahead.toMillis();
    }

    /** Cuts this node off from all others, until {@link TestCluster#heal}. See {@link TestCluster#partition}. */
    public void isolate() {
        cluster.partition(this);
    }

    /**
     * Reads the state machine of this node on the state machine's own thread, between two commands. The node may be
     * behind the others; call {@link TestCluster#awaitApplied} first.
     *
     * @param type the class of the main state machine, or of exactly one of the named state machines
     * @param reader must not change the state machine or wait for the cluster, and must return nothing that later
     *     commands change. This method throws what the reader throws
     * @throws IllegalArgumentException when the node has no such state machine
     * @throws IllegalStateException when the node is down
     */
    public <M, R> R inspect(Class<M> type, Function<? super M, R> reader) {
        return inspect(Optional.empty(), type, reader);
    }

    /**
     * Like {@link #inspect(Class, Function)}, but for this node's replica of a shard.
     *
     * @param shard such as {@code accounts-0}; {@link TestCluster#shardOf} finds that of a key
     */
    public <M, R> R inspect(String shard, Class<M> type, Function<? super M, R> reader) {
        return inspect(Optional.of(shard), type, reader);
    }

    private <M, R> R inspect(Optional<String> shard, Class<M> type, Function<? super M, R> reader) {
        cluster.check();
        RunningNode running = process;
        if (!running.isRunning()) {
            throw new IllegalStateException(id + " is down: restart it before you inspect its machine");
        }
        M machine = running.machine(shard, type);
        CompletableFuture<Supplier<R>> outcome = new CompletableFuture<>();
        running.betweenCommands(shard, () -> outcome.complete(outcomeOf(() -> reader.apply(machine))));
        cluster.await("the machine of " + id + " is inspected", outcome::isDone);
        return outcome.join().get();
    }

    /** Runs an action now, and returns its result or its exception for another thread. */
    private static <R> Supplier<R> outcomeOf(Supplier<R> action) {
        try {
            R result = action.get();
            return () -> result;
        } catch (RuntimeException | Error thrown) {
            return () -> {
                throw thrown;
            };
        }
    }

    /**
     * Returns why this node has stopped unexpectedly since its last start, for example an exception with the exception
     * from {@code apply} as its cause. See {@link TestCluster.Builder#allowFailures}.
     */
    public Optional<Throwable> failure() {
        return process().map(running -> running.failure().getNow(null));
    }

    @Override
    public String toString() {
        return id;
    }

    void start(Supplier<? extends StateMachine> code) {
        cluster.check();
        StateMachine machine = Objects.requireNonNull(code.get(), "the supplier of machines has returned null");
        if (cluster.nodes().stream().flatMap(node -> node.process().stream()).anyMatch(node -> node.hosts(machine))) {
            throw new IllegalArgumentException("each start of a node needs a new state machine, but the supplier has"
                    + " returned the same object twice: pass a constructor, such as Bank::new");
        }
        Config config = cluster.config().withValue("raft.node-id", ConfigValueFactory.fromAnyRef(id));
        process = new RunningNode(
                config, machine, Map.copyOf(ofSets), () -> cluster.date().toEpochMilli() + clockError);
        machines = code;
        Future<?> _ = process.failure().acceptEither(process.failureOfShard(), cause -> cluster.failed(this, cause));
        filterMessages();
    }

    Optional<RunningNode> process() {
        return Optional.ofNullable(process);
    }

    int side() {
        return side;
    }

    void moveTo(int newSide) {
        side = newSide;
    }

    /** Makes this node drop the messages from and to the nodes of other sides, and no others. */
    void filterMessages() {
        if (isRunning()) {
            cluster.nodes().forEach(other -> process.dropMessages(other.systemAddress(), other.side != side));
        }
    }

    private Address systemAddress() {
        return new Address("pekko", "raft", ReservedPort.HOST, port.number());
    }

    private void awaitEnd() {
        if (!process.awaitEnd(END_TIMEOUT)) {
            throw doesNotEnd();
        }
    }

    /** Shows the threads that are in a state machine, because a build server keeps no thread dump. */
    AssertionError doesNotEnd() {
        String stacks = Thread.getAllStackTraces().values().stream()
                .filter(stack ->
                        Stream.of(stack).anyMatch(frame -> frame.getClassName().equals(Applier.class.getName())))
                .map(StackText::of)
                .distinct()
                .collect(Collectors.joining("\n"));
        return new AssertionError(id + " does not end; a call of its machine may hang" + stacks);
    }

    void releasePort() {
        port.close();
    }
}
