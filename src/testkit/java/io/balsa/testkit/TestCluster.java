package io.balsa.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.StateMachine;
import io.balsa.model.ShardSet;
import io.balsa.shard.ShardFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Real nodes in the JVM of a test. Each is a {@link io.balsa.Raft} with its own actor system, a free loopback port, and
 * a temporary folder.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start(Bank::new)) {
 *     TypedClient bank = TypedClient.of(cluster.client());
 *     cluster.leader().crash();
 *     ...
 * }
 * }</pre>
 *
 * <p>Every wait of this class ends after a {@linkplain Builder#timeout time limit}, or when its thread is interrupted,
 * with an {@link AssertionError} that shows the state of all nodes. When a node stops unexpectedly, for example because
 * {@code apply} throws, the whole cluster stops: the requests of its clients fail immediately and name the cause, and
 * all waits and {@link #close} throw an {@code AssertionError} with it.
 *
 * <p>Any thread may call the methods. {@link TestClusterExtension} starts and closes a cluster for JUnit 5.
 */
public final class TestCluster implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    private final Builder options;
    private final ClusterWaits waits;
    private final TestClock clock = new TestClock();
    private final ClusterFiles files = ClusterFiles.create();
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
    private final List<Connection> clients = new CopyOnWriteArrayList<>();
    private final AtomicReference<Failure> failure = new AtomicReference<>();

    /** Held while nodes or clients start or end, and while the partition changes. No thread of a node takes it. */
    private final Object changes = new Object();

    private volatile Config settings;
    private volatile Connection client;
    private volatile boolean closed;
    private int partitions;

    /** The first node that has ended by itself. */
    private record Failure(String message, Throwable cause) {}

    private record Machines(
            Supplier<? extends StateMachine> main, Map<String, Supplier<? extends StateMachine>> ofSets) {}

    /** The options of a cluster. A builder is immutable: each method returns a new one. */
    public static final class Builder {
        private final Machines machines;
        private final int nodes;
        private final Config settings;
        private final Duration timeout;
        private final boolean allowsFailures;
        private final OptionalLong date;

        private Builder(
                Machines machines,
                int nodes,
                Config settings,
                Duration timeout,
                boolean allowsFailures,
                OptionalLong date) {
            this.machines = machines;
            this.nodes = nodes;
            this.settings = settings;
            this.timeout = timeout;
            this.allowsFailures = allowsFailures;
            this.date = date;
        }

        /** Sets the number of nodes, starting at 1. All of them vote. The default is 3. */
        public Builder nodes(int count) {
            if (count < 1) {
                throw new IllegalArgumentException("a cluster cannot have " + count + " nodes: ask for at least 1");
            }
            return new Builder(machines, count, settings, timeout, allowsFailures, date);
        }

        /** Adds a set of shards, for any number of nodes. Each start of a replica calls the supplier. */
        public Builder shards(String set, int count, Supplier<? extends StateMachine> ofShards) {
            Map<String, Supplier<? extends StateMachine>> sets = new HashMap<>(machines.ofSets());
            sets.put(set, ofShards);
            return new Builder(
                            new Machines(machines.main(), Map.copyOf(sets)),
                            nodes,
                            settings,
                            timeout,
                            allowsFailures,
                            date)
                    .settings(ClusterSettings.ofSet(set, count));
        }

        /** Like {@link #settings}, but for one setting, such as {@code setting("raft.client.timeout", "2 s")}. */
        public Builder setting(String key, Object value) {
            return settings(ConfigFactory.parseMap(Map.of(key, value)));
        }

        /**
         * Adds settings of {@code reference.conf} for all nodes and clients. Later ones replace earlier ones.
         *
         * <p>A test cluster has its own defaults: {@code raft.cluster-id = test}, {@code raft.client.timeout = 30 s},
         * log files of 1 MiB, no warm-up, and {@code pekko.loglevel = OFF}. With {@code INFO} the nodes log their
         * elections. A single node has an election timeout of 150 to 200 ms, unless the test sets a timing.
         *
         * @throws IllegalArgumentException for {@code raft.node-id}, {@code raft.peers} and {@code raft.data-dir},
         *     which the cluster chooses
         */
        public Builder settings(Config more) {
            Config all = ClusterSettings.checked(more).withFallback(settings);
            return new Builder(machines, nodes, all, timeout, allowsFailures, date);
        }

        /**
         * Sets the time limit of each wait. The default is one minute. Startup always gets at least one minute, and
         * shutdown gets 30 seconds.
         */
        public Builder timeout(Duration limit) {
            if (limit.isNegative() || limit.isZero()) {
                throw new IllegalArgumentException("a timeout of " + limit + " ends every wait: use a positive one");
            }
            return new Builder(machines, nodes, settings, limit, allowsFailures, date);
        }

        /**
         * Lets nodes stop unexpectedly without failing the test. Such a node is down as after a crash, and
         * {@link TestNode#failure} has the cause.
         */
        public Builder allowFailures() {
            return new Builder(machines, nodes, settings, timeout, true, date);
        }

        /** Sets the date at which the clocks of the nodes start, in 1970 or later. The default is that of this host. */
        public Builder date(Instant first) {
            return new Builder(
                    machines,
                    nodes,
                    settings,
                    timeout,
                    allowsFailures,
                    OptionalLong.of(TestClock.checked(first, Instant.EPOCH)));
        }

        /**
         * Starts a cluster, and returns after {@link TestCluster#awaitApplied}. A failed start leaves nothing behind.
         *
         * @throws RuntimeException as {@link io.balsa.Raft#start} does, for example for a wrong setting
         */
        public TestCluster start() {
            TestCluster cluster = new TestCluster(this);
            try {
                cluster.startNodes();
                return cluster;
            } catch (Throwable failed) {
                cluster.closeAfter(failed);
                throw failed;
            }
        }
    }

    private TestCluster(Builder options) {
        this.options = options;
        this.waits = new ClusterWaits(this, options.timeout);
        this.settings = options.settings;
        options.date.ifPresent(clock::set);
    }

    /**
     * Starts three nodes, as {@link Builder#start} does.
     *
     * @param machines creates a new, empty state machine for each start of a node
     */
    public static TestCluster start(Supplier<? extends StateMachine> machines) {
        return of(machines).start();
    }

    /** Starts one node with the key-value store, for code that uses {@link io.balsa.coordination.Coordination}. */
    public static TestCluster startSingleNode() {
        return singleNode().start();
    }

    /**
     * Returns a builder, for another number of nodes or more settings.
     *
     * @param machines creates a new, empty state machine for each start of a node
     */
    public static Builder of(Supplier<? extends StateMachine> machines) {
        return new Builder(
                new Machines(Objects.requireNonNull(machines, "machines"), Map.of()),
                3,
                ConfigFactory.empty(),
                DEFAULT_TIMEOUT,
                false,
                OptionalLong.empty());
    }

    static Builder singleNode() {
        return of(KeyValueMachine::new).nodes(1);
    }

    private void startNodes() {
        for (int number = 1; number <= options.nodes; number++) {
            nodes.add(new TestNode(this, "node-" + number, ReservedPort.take(), options.machines.main()));
        }
        nodes.forEach(node -> options.machines.ofSets().forEach(node::host));
        change(() -> nodes.forEach(node -> node.start(options.machines.main())));
        ClusterWaits start = new ClusterWaits(this, Collections.max(List.of(options.timeout, DEFAULT_TIMEOUT)));
        start.untilPlaced(options.machines.ofSets().keySet());
        start.untilApplied();
    }

    /**
     * Returns the client of this cluster. It is outside the nodes: it outlives all their faults, and reaches both sides
     * of a partition. It is the same object each time, until the test closes it.
     */
    public Connection client() {
        Connection known = client;
        if (known == null || known.isClosed()) {
            change(() -> client = client == known ? newClient() : client);
        }
        return client;
    }

    /** Opens one more client like {@link #client}, for another program. Closing the cluster closes it too. */
    public Connection newClient() {
        synchronized (changes) {
            check();
            Connection opened = Connection.open(config());
            clients.add(opened);
            return opened;
        }
    }

    /** Returns the configuration that all nodes share, for code that calls {@link Connection#open(Config)} itself. */
    public Config config() {
        return ClusterSettings.of(settings, files.folder(), nodes);
    }

    /** Returns all nodes, including those that are down, starting with {@code node-1}. */
    public List<TestNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Waits until a majority follows one leader, and returns it. A leader that is isolated does not count. */
    public TestNode leader() {
        return waits.untilLed(Optional.empty());
    }

    /** Like {@link #leader()}, but for a shard, such as {@code accounts-0}. */
    public TestNode leader(String shard) {
        return waits.untilLed(Optional.of(shard));
    }

    /** Returns the shard that owns a routing key, such as {@code accounts-3}. */
    public String shardOf(String set, String routingKey) {
        ShardSet shards = new ShardSet(set, config().getInt(ClusterSettings.keyOf(set) + ".count"), 3);
        return shards.group(shards.shardOf(routingKey));
    }

    /**
     * Like {@link Builder#shards}, but for this running cluster: restarts the nodes one at a time, and waits until the
     * set is available.
     */
    public void addShards(String set, int count, Supplier<? extends StateMachine> machines) {
        change(() -> settings = settings.withFallback(ClusterSettings.ofSet(set, count)));
        nodes.forEach(node -> node.restart(set, machines));
        waits.untilPlaced(Set.of(set));
        waits.untilApplied();
    }

    /** Waits for a {@link #leader}, and returns the other running nodes, on any side of a partition. */
    public List<TestNode> followers() {
        TestNode leader = leader();
        return nodes.stream().filter(node -> node != leader && node.isRunning()).toList();
    }

    /**
     * Transfers leadership to another node, and returns that node once it is the leader.
     *
     * @throws IllegalStateException when the leader reaches no other node
     */
    public TestNode changeLeader() {
        TestNode before = leader();
        TestNode next = nodes.stream()
                .filter(node -> node != before && node.isRunning() && node.side() == before.side())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        before + " reaches no node that could lead: use a cluster of several nodes"));
        changeLeader(next);
        return next;
    }

    /** Transfers leadership to the given node, and returns once it is the leader. */
    public void changeLeader(TestNode next) {
        requireOwn(next);
        await(next + " leads", () -> {
            Optional<TestNode> leader = new NodeStates(nodes).leader();
            leader.filter(node -> node != next)
                    .flatMap(TestNode::process)
                    .ifPresent(running -> running.transfer(next.id()));
            return leader.equals(Optional.of(next));
        });
    }

    /**
     * Cuts some nodes off from all others, until {@link #heal}. These nodes still reach each other. Another call cuts
     * off one more group.
     *
     * <p>Both sides drop all messages from and to the other side, without an error, including those of the client in
     * {@link TestNode#raft}. The clients from {@link #client} and {@link #newClient} still reach all nodes.
     */
    public void partition(TestNode first, TestNode... more) {
        List<TestNode> group = Stream.concat(Stream.of(first), Stream.of(more)).toList();
        group.forEach(this::requireOwn);
        change(() -> {
            partitions++;
            group.forEach(node -> node.moveTo(partitions));
            nodes.forEach(TestNode::filterMessages);
        });
    }

    /** Ends all partitions. Nodes that are down stay down. */
    public void heal() {
        change(() -> {
            nodes.forEach(node -> node.moveTo(0));
            nodes.forEach(TestNode::filterMessages);
        });
    }

    /**
     * Waits until there is a leader, and all running nodes on its side have applied its whole log. If it reaches all
     * nodes, also waits until they use the newest format level that all allow, and each
     * {@link io.balsa.machine.Versioned} state machine runs the newest version that all have. Commands that arrive
     * during the wait need not be applied. It then does the same for each shard that has a majority of its nodes.
     */
    public void awaitApplied() {
        waits.untilApplied();
    }

    /** Returns the date on the clocks of the nodes. */
    public Instant date() {
        return Instant.ofEpochMilli(clock.millis());
    }

    /**
     * Moves the clocks of all nodes forward, and waits until each group that has a leader has applied that date. So its
     * timers up to that date have fired. Log time does not change.
     *
     * @throws IllegalArgumentException when it is before the current {@link #date}, or after the year 9999
     */
    public void setDate(Instant date) {
        long millis = TestClock.checked(date, date());
        clock.set(millis + TestClock.MARGIN);
        await(
                "the leaders have applied the date " + date,
                () -> nodes.stream()
                        .flatMap(node -> node.process().stream())
                        .allMatch(running -> running.hasAppliedAsLeader(millis)));
    }

    /**
     * Waits until a condition of the test is true.
     *
     * @param what the condition in words, for the message of a failure
     */
    public void await(String what, BooleanSupplier condition) {
        waits.until(what, Optional.empty(), () -> Optional.of(what).filter(any -> condition.getAsBoolean()));
    }

    /**
     * Closes all clients, stops all nodes, frees their ports and deletes their folder, even on an interrupted thread.
     * Further calls do nothing.
     *
     * @throws AssertionError after all that, when a node has stopped unexpectedly
     */
    @Override
    public void close() {
        synchronized (changes) {
            if (!closed) {
                closed = true;
                release();
            }
        }
    }

    private void release() {
        clients.forEach(Connection::close);
        nodes.forEach(node -> node.process().ifPresent(RunningNode::terminate));
        long begin = System.nanoTime();
        List<TestNode> hanging = nodes.stream()
                .filter(node -> !node.process()
                        .map(running -> running.awaitEnd(TestNode.END_TIMEOUT.minusNanos(System.nanoTime() - begin)))
                        .orElse(true))
                .toList();
        nodes.forEach(TestNode::releasePort);
        files.delete();
        throwIfFailed();
        if (!hanging.isEmpty()) {
            throw hanging.get(0).doesNotEnd();
        }
    }

    private void closeAfter(Throwable failed) {
        try {
            close();
        } catch (RuntimeException | AssertionError also) {
            failed.addSuppressed(also);
        }
    }

    /** Runs an action that starts or ends something, while no other one runs. */
    void change(Runnable action) {
        synchronized (changes) {
            requireOpen();
            action.run();
        }
    }

    /** Ends the cluster because a node has ended by itself. Runs on a thread of that node. */
    void failed(TestNode node, Throwable cause) {
        String message = cause instanceof ShardFailure
                ? "on " + node + ", " + cause.getMessage()
                : node + " has ended by itself: " + cause;
        if (!options.allowsFailures && failure.compareAndSet(null, new Failure(message, cause))) {
            clients.forEach(each -> each.runtime().abort(message));
            nodes.forEach(each -> each.process().ifPresent(running -> running.abort(message)));
        }
    }

    /** Throws when the test cannot go on. */
    void check() {
        requireOpen();
        throwIfFailed();
        if (Thread.currentThread().isInterrupted()) {
            throw new AssertionError("the thread of the test is interrupted" + states());
        }
    }

    void throwIfFailed() {
        Failure first = failure.get();
        if (first != null) {
            throw new AssertionError(first.message(), first.cause());
        }
    }

    private String states() {
        return ". The nodes are:" + new NodeStates(nodes);
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("this TestCluster is closed: start a new one");
        }
    }

    private void requireOwn(TestNode node) {
        if (!nodes.contains(node)) {
            throw new IllegalArgumentException(node + " belongs to another cluster: take one from nodes()");
        }
    }
}
