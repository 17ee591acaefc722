package io.balsa.cli.cluster;

import com.typesafe.config.Config;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.cli.failure.Blocking;
import io.balsa.cli.failure.Failure;
import io.balsa.client.Administration;
import io.balsa.client.Connection;
import io.balsa.client.GroupAnswers;
import io.balsa.client.LogSubscription;
import io.balsa.client.NodeAdmin;
import io.balsa.client.PerShard;
import io.balsa.client.RefusedException;
import io.balsa.client.Survey;
import io.balsa.client.Timers;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.HttpSettings;
import io.balsa.coordination.Coordination;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.model.HostName;
import io.balsa.model.LogEntry;
import io.balsa.model.PeerAddress;
import io.balsa.model.ShardSet;
import io.balsa.platform.lookup.Addresses;
import io.balsa.show.ClusterView;
import io.balsa.show.diagnosis.PortCheck;
import io.balsa.startup.NetworkSettings;
import io.balsa.threads.TimerThread;
import io.balsa.tls.TlsProbe;
import io.balsa.tls.keys.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A cluster that is reached over the network. Opens one connection, when the first request needs it. */
@InternalApi
public final class RemoteCluster implements Cluster {
    private static final Duration ENTRY_WAIT = Duration.ofMinutes(1);

    private static final Survey.Timeouts TIMEOUTS = new Survey.Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(3));

    /** Limits for finding the reason why no member answers: for the whole search, and for one step of it. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(1);

    private static final int UNUSED_KEY_BYTES = 16;

    /** The name of an HTTP endpoint may stand for many nodes, and each that is silent costs time. */
    private static final int MOST_ADDRESSES_TRIED = 5;

    private final ClusterAddresses clusterAddresses;
    private final Map<ShardSet, PerShard<Cluster>> sets = new HashMap<>();
    private volatile boolean hasKeyValues;
    private CompletableFuture<Connection> opening;
    private volatile Optional<String> httpSilence = Optional.empty();

    public RemoteCluster(ClusterAddresses clusterAddresses) {
        this.clusterAddresses = clusterAddresses;
    }

    @Override
    public CompletionStage<Applied> submit(byte[] command) {
        return connection().submit(command);
    }

    @Override
    public CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        return connection().submit(session, sequence, command);
    }

    @Override
    public CompletionStage<byte[]> query(byte[] query, Freshness freshness) {
        return connection().read(query, freshness).thenApply(Applied::reply);
    }

    @Override
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        return connection().await(query, wait);
    }

    @Override
    public void requireKeyValues() {
        if (!hasKeyValues && !Blocking.await(isKeyValues(connection()))) {
            String group = clusterAddresses.target().group();
            throw Failure.otherMachine("the main machine of " + (ShardSet.mayBeShard(group) ? group : "this cluster")
                    + " is not the key-value store; nothing was done");
        }
        hasKeyValues = true;
    }

    /** Asks for a key that nobody has written. A program's own machine may wrap the store, so only its answer tells. */
    private static CompletionStage<Boolean> isKeyValues(Connection group) {
        byte[] key = new byte[UNUSED_KEY_BYTES];
        ThreadLocalRandom.current().nextBytes(key);
        return group.read(new KvQuery.Get(key).encode(), Freshness.of(Consistency.STALE))
                .thenApply(Applied::reply)
                .thenApply(reply -> reply.length == 1 && isNotFound(reply))
                .exceptionallyCompose(failure -> failure.getCause() instanceof RefusedException refused
                                && refused.refusal() == Outcome.Refusal.FAILED_QUERY
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isNotFound(byte[] reply) {
        try {
            return KvReply.decode(reply).status() == KvReply.Status.NOT_FOUND;
        } catch (MalformedException ofAnotherMachine) {
            return false;
        }
    }

    @Override
    public Coordination coordination(Duration timeToLive) {
        return Coordination.of(connection(), timeToLive);
    }

    @Override
    public CompletionStage<Long> openSession() {
        return connection().openSession();
    }

    @Override
    public CompletionStage<Void> closeSession(long session) {
        return connection().closeSession(session);
    }

    @Override
    public ClusterView view() {
        Map<String, String> members = firstMembers();
        return ClusterView.of(
                members, Blocking.await(Survey.take(nodes()::status, members.values(), TIMEOUTS, Timers.OF_PROCESS)));
    }

    @Override
    public Map<String, String> firstMembers() {
        if (!clusterAddresses.areHttp()) {
            return clusterAddresses.addresses();
        }
        CompletionStage<List<String>> servers = connection()
                .runtime()
                .servers()
                .whenComplete((found, failure) -> httpSilence = Optional.ofNullable(failure)
                        .map(why ->
                                Optional.ofNullable(why.getCause()).orElse(why).getMessage()));
        return Blocking.await(servers).stream().collect(Collectors.toMap(node -> node, node -> node));
    }

    @Override
    public NodeAdmin nodes() {
        return connection().admin().nodes();
    }

    @Override
    public Administration administration() {
        return connection().admin().administration();
    }

    @Override
    public List<ShardSet> shardSets() {
        return new GroupAnswers(Blocking.await(
                        connection().runtime().survey(new Survey.Timeouts(Duration.ZERO, Duration.ZERO))))
                .shardSets();
    }

    @Override
    public PerShard<Cluster> shards(ShardSet set) {
        return sets.computeIfAbsent(
                set,
                first -> Blocking.await(connection().connectionsOf(set.name())).map((number, connection) -> {
                    RemoteCluster shard = new RemoteCluster(clusterAddresses.withNames(null, set.group(number)));
                    shard.opening = CompletableFuture.completedFuture(connection);
                    return shard;
                }));
    }

    @Override
    public boolean mayHaveKeys(ShardSet set) {
        return Blocking.await(connection()
                .shards(set.name())
                .thenCompose(shards -> isKeyValues(shards.all().get(0).connection()))
                .exceptionally(silent -> true));
    }

    @Override
    public CompletionStage<Void> subscribe(long from, Consumer<List<LogEntry>> subscriber) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Connection own = connection();
        passOn(own.subscribe(from), subscriber, ended);
        return ended.exceptionallyCompose(failure -> own.runtime().isClosedInOrder()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
    }

    private static void passOn(
            LogSubscription log, Consumer<List<LogEntry>> subscriber, CompletableFuture<Void> ended) {
        log.next(ENTRY_WAIT)
                .thenAccept(subscriber.andThen(_ -> passOn(log, subscriber, ended)))
                .exceptionally(failure -> {
                    ended.completeExceptionally(failure);
                    return null;
                });
    }

    @Override
    public Optional<String> unreachableReason() {
        if (clusterAddresses.areHttp()) {
            return httpSilence;
        } else if (anyMemberAnswers()) {
            return Optional.empty();
        }
        TlsProbe probe = new TlsProbe(STEP_TIMEOUT);
        long deadline = System.nanoTime() + SEARCH_TIMEOUT.toNanos();
        return clusterAddresses.addresses().values().stream()
                .takeWhile(address -> System.nanoTime() - deadline < 0)
                .map(PeerAddress::parse)
                .flatMap(server -> reason(server, probe.ask(server)).stream())
                .findFirst();
    }

    /** Over HTTP the address of a member may mean another machine here, so only the endpoints are tried. */
    @Override
    public boolean isListening(String address) {
        if (!clusterAddresses.areHttp()) {
            return PortCheck.accepts(address);
        } else if (!clusterAddresses.addresses().containsValue(address)) {
            return false;
        }
        try {
            URL url = URI.create(address).toURL();
            int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
            return Addresses.findAll(url.getHost()).stream()
                    .limit(MOST_ADDRESSES_TRIED)
                    .anyMatch(host -> PortCheck.accepts(host.getHostAddress(), port));
        } catch (IOException | IllegalArgumentException malformed) {
            return false;
        }
    }

    private boolean anyMemberAnswers() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        for (String address : clusterAddresses.addresses().values()) {
            nodes().status(address).whenComplete((status, failure) -> {
                if (failure == null || failure instanceof RefusedException) {
                    answer.complete(true);
                }
            });
        }
        return TimerThread.completeAfter(answer, false, STEP_TIMEOUT).join();
    }

    private Optional<String> reason(PeerAddress server, TlsProbe.Verdict verdict) {
        boolean tls = clusterAddresses.config().speaksTls();
        return switch (verdict) {
            case HTTP ->
                Optional.of(server.hostAndPort()
                        + " serves HTTP: write --endpoints http://" + server.hostAndPort()
                        + ", or use the port that raft.peers names, by default " + server.host()
                        + ":" + HttpSettings.nodePort(server.port()));
            case TLS ->
                tls
                        ? otherSecret(server).or(() -> unreachableClient(server))
                        : Optional.of(server.hostAndPort()
                                + " speaks TLS and this client does not: give --secret-file, or set"
                                + " raft.tls.enabled = on and its files in the configuration that --config names");
            case HANGS_UP ->
                tls
                        ? Optional.of(server.hostAndPort() + " hangs up on TLS: check whether raft.tls.secret-file or"
                                + " raft.tls.enabled is set there too")
                        : unreachableClient(server);
            case OTHER -> Optional.of(server.hostAndPort() + " is no node: another program answers there");
            case SILENCE ->
                Addresses.isKnown(server.host())
                        ? Optional.empty()
                        : Optional.of("neither the hosts file nor a name server knows " + server.host());
        };
    }

    private Optional<String> otherSecret(PeerAddress server) {
        return Optional.of(clusterAddresses.config().config())
                .filter(TlsSettings::hasSecret)
                .flatMap(config -> new TlsProbe(STEP_TIMEOUT)
                        .otherSecret(server, TlsSettings.of(config).files()))
                .map(why -> server.hostAndPort() + ": " + why);
    }

    /**
     * Returns the likely reason if a node is there and its answers do not arrive. A node answers over a connection that
     * it opens to the client, which fails through a router that translates addresses.
     */
    private Optional<String> unreachableClient(PeerAddress server) {
        String host = NetworkSettings.returnAddress(
                        clusterAddresses.config().config(),
                        clusterAddresses.addresses().values())
                .host();
        String reason = server.hostAndPort() + " is there, but its answers do not reach this client at " + host
                + ": behind NAT or in a container use --endpoints http://" + server.host() + ":"
                + HttpSettings.beside(server.port()) + ", or set pekko.remote.artery.canonical.hostname to where"
                + " nodes can dial this client; and name the node as raft.peers does";
        return sharedName(server).or(() -> HostName.isLoopback(host) ? Optional.empty() : Optional.of(reason));
    }

    /** At its own port a node takes only messages that are addressed to its name in {@code raft.peers}. */
    private static Optional<String> sharedName(PeerAddress server) {
        List<InetAddress> all = Addresses.findAll(server.bareHost());
        long count = all.stream()
                .filter(one -> one.getAddress().length == all.get(0).getAddress().length)
                .count();
        return Optional.of(server.host() + " has " + count + " addresses, and a name for several nodes works only over"
                        + " HTTP: use --endpoints http://" + server.host() + ":" + HttpSettings.beside(server.port())
                        + ", or name each node as raft.peers does")
                .filter(hint -> count > 1);
    }

    @Override
    public int maxCommandBytes() {
        return clusterAddresses.config().settings().maxCommandBytes();
    }

    @Override
    public synchronized void close() {
        if (opening != null) {
            // A connection that is still being opened is closed as soon as it is open.
            CompletionStage<Connection> begun = opening;
            begun.thenAccept(Connection::close);
            opening = null;
        }
    }

    /**
     * Returns the connection, which is opened once, by a thread that is never interrupted: Pekko takes an interrupt
     * during its start for a failure. An interrupted caller stops waiting, and the next request finds the connection
     * open.
     */
    @Override
    public Connection connection() {
        return Blocking.await(opening());
    }

    /** Synchronized because completion with Tab calls it from another thread. */
    private synchronized CompletableFuture<Connection> opening() {
        if (opening == null || opening.isCompletedExceptionally()) {
            opening = Blocking.onOwnThread("connection", this::open);
        }
        return opening;
    }

    private Connection open() {
        return ExampleTunnel.open(clusterAddresses).orElseGet(this::openAsConfigured);
    }

    private Connection openAsConfigured() {
        if (!clusterAddresses.areHttp()) {
            ClientLog.start();
        }
        List<String> addresses = List.copyOf(clusterAddresses.addresses().values());
        Config config = clusterAddresses.config().config();
        Connection opened = Connection.open(addresses, clusterAddresses.target(), config);
        ExampleCluster.requireExample(opened, clusterAddresses);
        return opened;
    }
}
