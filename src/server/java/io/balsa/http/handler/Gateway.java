package io.balsa.http.handler;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.ActorTransport;
import io.balsa.client.Administration;
import io.balsa.client.Connection;
import io.balsa.client.MachineClient;
import io.balsa.client.NodeAdmin;
import io.balsa.client.Survey;
import io.balsa.client.Timers;
import io.balsa.client.delivery.Freshness;
import io.balsa.config.ClientSettings;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.show.ClusterView;
import io.balsa.show.machine.JsonClient;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The access of all routes to the cluster: through this node's client, which asks its own node first and finds the
 * leader. Stages complete on another thread than the client's.
 */
@InternalApi
public final class Gateway {
    /**
     * How long to wait for slow members. Short, because the client's connections are open already, and the dashboard
     * asks again each second.
     */
    private static final Survey.Timeouts TIMEOUTS = new Survey.Timeouts(Duration.ofMillis(500), Duration.ZERO);

    /**
     * The sequence of a command that renews a session. It is larger than any {@link IdempotencyKey} has. So the cluster
     * refuses the command, but only after it has noted that the session was used.
     */
    private static final long RENEWAL = 1_000_000_000_000_000_000L;

    private final Connection connection;
    private final Connection waiting;
    private final NodeConfig config;
    private final Settings settings;
    private final ClientSettings client;
    private final Executor executor;
    private final SortedMap<String, String> members = new TreeMap<>();
    private final Map<String, Gateway> shards = new ConcurrentHashMap<>();

    /** Only machines that exist, so that clients cannot make it grow. */
    private final Map<Optional<String>, JsonClient> typedMachines = new ConcurrentHashMap<>();

    /**
     * @param waiting another client, for the queries that wait for a change
     */
    public Gateway(Connection connection, Connection waiting, NodeConfig config, Executor executor) {
        this.connection = connection;
        this.waiting = waiting;
        this.config = config;
        this.settings = config.settings();
        this.client = config.client();
        this.executor = executor;
        settings.bootstrap().members().forEach((NodeId id, String address) -> members.put(id.name(), address));
    }

    /** Returns the access to a shard, through its own clients below these. */
    public Gateway ofShard(ShardSet set, String group) {
        Target shard = new Target(settings.clusterId(), group);
        return shards.computeIfAbsent(
                group,
                first -> new Gateway(
                        connection.runtime().ofShard(shard, set).direct(),
                        waiting.runtime().ofShard(shard, set).direct(),
                        config,
                        executor));
    }

    /** Submits a command. With a key it is applied once, however often it is sent. */
    public CompletionStage<Applied> submit(Optional<IdempotencyKey> key, byte[] command) {
        return key.map(once -> repeatable(offClientThread(connection.submit(once.session(), once.sequence(), command))))
                .orElseGet(() -> offClientThread(connection.submit(command)));
    }

    /** Submits a command for keys and values. Expiries and transactions work beside any main state machine. */
    public CompletionStage<Applied> submit(Optional<IdempotencyKey> key, KvCommand command) {
        return switch (KvCommand.Kind.of(command)) {
            case PUT, DELETE, COMPARE_AND_SET, INCREMENT, APPEND -> submit(key, command.encode());
            case PUT_EXPIRING, PUT_KEEPING_EXPIRY, TRANSACTION ->
                submit(CoordinationMachines.KEYS, key, command.encode());
        };
    }

    /** Submits a command to one of the {@link CoordinationMachines}. */
    public CompletionStage<Applied> submit(String machine, Optional<IdempotencyKey> key, byte[] command) {
        MachineClient to = connection.machine(machine);
        return key.map(once -> repeatable(supported(to.submit(once.session(), once.sequence(), command))))
                .orElseGet(() -> supported(to.submit(command)));
    }

    /** Queries one of the {@link CoordinationMachines}. */
    public CompletionStage<byte[]> query(String machine, byte[] query, Consistency consistency) {
        return supported(connection.machine(machine).read(query, consistency).thenApply(Applied::reply));
    }

    /** Queries one of the {@link CoordinationMachines}, and waits for the change that the query names. */
    public CompletionStage<Applied> await(String machine, byte[] query, Duration wait) {
        return supported((wait.isZero() ? connection : waiting).machine(machine).await(query, wait));
    }

    /** Does {@link #await} for the key-value store of a shard, whose nodes all know named machines. */
    public CompletionStage<Applied> awaitKeys(byte[] query, Duration wait) {
        return offClientThread((wait.isZero() ? connection : waiting)
                .await(MachineAddress.put(CoordinationMachines.KEYS, query), wait));
    }

    /** Queries the main state machine. The answer has the last index that was applied to the queried state. */
    public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
        return offClientThread(connection.read(query, consistency));
    }

    /** Queries the main state machine. The answer has the last index that was applied to the queried state. */
    public CompletionStage<Applied> read(byte[] query, Freshness freshness) {
        return offClientThread(connection.read(query, freshness));
    }

    /** Returns the client of a machine that may not exist; of the main one for no name. */
    public JsonClient machine(Optional<String> name) {
        JsonClient known = typedMachines.get(name);
        return known != null ? known : new JsonClient(connection, waiting, name);
    }

    /** Does {@link #machine}, and fails unless the machine is a typed one. */
    public CompletionStage<JsonClient> typedMachine(Optional<String> name) {
        JsonClient machine = machine(name);
        return machine.requireTyped().thenApply(typed -> typedMachines.computeIfAbsent(name, first -> machine));
    }

    public CompletionStage<Long> openSession() {
        return offClientThread(connection.openSession());
    }

    /** Opens a session that ends when it is not used for a time. */
    public CompletionStage<SessionOpened> openSession(Duration timeToLive) {
        return supported(connection.runtime().openSession(timeToLive));
    }

    /** Returns how much of a time to live has certainly not passed for the cluster, by the clock of a client. */
    public Duration certain(Duration timeToLive) {
        return client.certain(timeToLive);
    }

    /** Begins the time to live of a session anew. Fails when the session has ended. */
    public CompletionStage<Void> renewSession(long session) {
        return offClientThread(connection.submit(session, RENEWAL, MachineAddress.renewal()))
                .handle((applied, failure) -> {
                    if (failure != null && HttpProblem.of(failure).type() != ProblemType.BEYOND_WINDOW) {
                        throw HttpProblem.of(failure).repeatable();
                    }
                    return null;
                });
    }

    public CompletionStage<Void> closeSession(long session) {
        return offClientThread(connection.closeSession(session));
    }

    public String nodeName() {
        return settings.nodeId().name();
    }

    /** Returns how long a request may take. */
    public Duration timeout() {
        return client.timeout();
    }

    /** Returns the status of this node. */
    public CompletionStage<Status> self() {
        return ask(nodes -> nodes.status(settings.address()));
    }

    /** Returns the addresses of all members by their ids, as far as this node knows them. */
    public CompletionStage<Map<String, String>> members() {
        return self().thenApply(status -> status.peers().isEmpty()
                ? members
                : status.peers().stream().collect(Collectors.toMap(Peer::node, Peer::address)));
    }

    /** Does {@link #members}, and returns those of the configuration if this node is slow to answer. */
    public CompletionStage<Map<String, String>> membersSoon() {
        CompletableFuture<Map<String, String>> known =
                members().exceptionally(silent -> members).toCompletableFuture();
        return TimerThread.completeAfter(known, members, TIMEOUTS.all());
    }

    /** Asks all members for their status, and combines the answers. */
    public CompletionStage<ClusterView> view() {
        return membersSoon()
                .thenCompose(now -> ask(nodes ->
                                Survey.take(nodes::status, new TreeMap<>(now).values(), TIMEOUTS, Timers.OF_PROCESS))
                        .thenApply(answers -> ClusterView.of(new TreeMap<>(now), answers)));
    }

    /** Returns the node's client for the requests of tunnels. Its answers come on its own thread. */
    public ActorTransport transport() {
        return ActorTransport.of(connection);
    }

    /** Returns the same for queries that wait. */
    public ActorTransport waitingTransport() {
        return ActorTransport.of(waiting);
    }

    /** Sends a request to a single node. */
    public <T> CompletionStage<T> ask(Function<NodeAdmin, CompletionStage<T>> request) {
        return offClientThread(request.apply(connection.admin().nodes()));
    }

    /** Changes or verifies the cluster. */
    public <T> CompletionStage<T> administer(Function<Administration, CompletionStage<T>> request) {
        return offClientThread(request.apply(connection.admin().administration()));
    }

    private static <T> CompletionStage<T> repeatable(CompletionStage<T> stage) {
        return stage.exceptionally(failure -> {
            throw HttpProblem.of(failure).repeatable();
        });
    }

    /** Reports a refusal as a lack of support: the main machine of the cluster does not matter for this request. */
    private <T> CompletionStage<T> supported(CompletionStage<T> stage) {
        return offClientThread(stage).exceptionally(failure -> {
            HttpProblem problem = HttpProblem.of(failure);
            throw problem.type() == ProblemType.OTHER_MACHINE
                    ? HttpProblem.of(ProblemType.UNSUPPORTED, problem.getMessage())
                    : problem;
        });
    }

    /** Returns a stage whose callbacks do not hold up the node's client. */
    public <T> CompletionStage<T> offClientThread(CompletionStage<T> stage) {
        return stage.thenApplyAsync(answer -> answer, executor);
    }
}
