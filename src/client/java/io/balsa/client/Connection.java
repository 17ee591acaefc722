package io.balsa.client;

import com.typesafe.config.Config;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.config.HttpClientSettings;
import io.balsa.config.ModulePath;
import io.balsa.config.ProcessSettings;
import io.balsa.protocol.Target;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.OwnThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The client of a cluster whose nodes run in other processes. One connection serves all threads of a program.
 *
 * <p>It connects in one of two ways, and can be opened while the cluster is down. All methods work with both.
 *
 * <ul>
 *   <li>With addresses such as {@code http://host:8051}, it opens one connection to the HTTP port of a node, even
 *       through NAT or a load balancer. This needs only {@code balsa-client}, and happens at the first request.
 *   <li>With addresses such as {@code host:7051}, it is an actor, and needs {@code balsa-core}. Nodes connect back to
 *       send their answers. They use the address of this host on the route to them, or
 *       {@code pekko.remote.artery.canonical.hostname}, and a free port. Opening it without a {@link Target} waits
 *       for the first answer, at most as long again as its start has taken.
 * </ul>
 *
 * <p>A program may have both jars, in the same version.
 */
public final class Connection implements BalsaClient, AutoCloseable {
    private static final Duration CALLBACKS_TIMEOUT = Duration.ofSeconds(2);

    private final ConnectionRuntime runtime;
    private final Callbacks callbacks;
    private final Timers timers;
    private final Map<String, PerShard<Connection>> sets = new ConcurrentHashMap<>();

    Connection(ConnectionRuntime runtime, Callbacks callbacks) {
        this.runtime = runtime;
        this.callbacks = callbacks;
        this.timers = new Timers(runtime.environment(), runtime.lifetime(), callbacks);
    }

    /**
     * Opens a connection to whichever cluster these nodes belong to. The actor client learns the other members from the
     * first answer, and later ones while it is in use.
     *
     * <p>The settings of {@code raft.client} come from environment variables such as {@code RAFT_CLIENT_TIMEOUT}, or
     * else from system properties such as {@code raft.client.timeout}. They never change the addresses, and an unusable
     * value is ignored with a warning. For {@code raft.tls}, use {@link #open(Config)}.
     *
     * @param nodes {@code host:port} of at least one node, as in {@code raft.peers}; or {@code http://host:port} or
     *     {@code https://host:port} of a load balancer, or of all nodes that the client may use
     * @throws IllegalArgumentException when there is none, or an address has none of these forms
     */
    public static Connection open(String... nodes) {
        if (nodes.length == 0) {
            throw new IllegalArgumentException("no node is given: name at least one, such as \"127.0.0.1:7051\"");
        }
        List<String> endpoints = List.of(nodes);
        Config settings = ProcessSettings.real().forAddresses();
        return HttpClientSettings.hasHttp(endpoints)
                ? open(endpoints, new Target("", ""), settings)
                : Transport.Actors.find().open(endpoints, settings);
    }

    /**
     * Opens a connection to the cluster that a configuration describes. The configuration of any node will do. The
     * actor client also learns of members that the configuration lacks. Environment variables and system properties
     * set the keys of {@code raft.client} that the configuration leaves out, except the endpoints.
     *
     * @param config has at least {@code raft.client.endpoints} for HTTP, or else {@code raft.cluster-id} and {@code
     *     raft.peers}; {@code raft.client} and {@code raft.tls} have the settings of the client
     * @throws io.balsa.config.BadConfigException listing all problems
     */
    public static Connection open(Config config) {
        Config complete = ProcessSettings.real().complete(config);
        if (!HttpClientSettings.hasEndpoints(complete)) {
            return Transport.Actors.find().open(complete);
        }
        ModulePath.requireForClient();
        HttpClientSettings settings = HttpClientSettings.of(complete);
        return HttpTransport.open(settings, new Target(settings.clusterId(), settings.group()), ClientEnvironment.REAL);
    }

    /**
     * Opens a connection from its parts. Besides these nodes it uses the leader, but does not look for other members.
     *
     * @throws IllegalArgumentException when an endpoint is not the address of a node
     * @throws io.balsa.config.BadConfigException listing all problems
     * @param endpoints {@code host:port} or the full address of nodes, or HTTP addresses; one that answers is enough
     * @param target the cluster and group that must answer; an empty name is taken from the first node that answers
     * @param configuration {@code raft.client} has the settings of the client; only defaults are added
     */
    public static Connection open(List<String> endpoints, Target target, Config configuration) {
        if (!HttpClientSettings.hasHttp(endpoints)) {
            return Transport.Actors.find().open(endpoints, target, configuration);
        }
        ModulePath.requireForClient();
        return HttpTransport.open(HttpClientSettings.of(endpoints, configuration), target, ClientEnvironment.REAL);
    }

    @Override
    public CompletionStage<Applied> submit(byte[] command) {
        return callbacks.submit(runtime.requestQueue(), command);
    }

    /**
     * Applies a command at most once for this session and sequence, even if other clients send the same pair at any
     * time.
     *
     * @param session from {@link #openSession}; or 0 for none, and then the client never retries a command that may
     *     have been applied
     * @param sequence starting at 1
     */
    public CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        return callbacks.begin(() -> runtime.submit(session, sequence, command));
    }

    @Override
    public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
        return callbacks.begin(() -> runtime.requestQueue().read(query, consistency));
    }

    @Override
    public CompletionStage<Applied> read(byte[] query, Duration maxAge) {
        return read(query, Freshness.within(maxAge));
    }

    /** Queries the state machine, with options that {@link Consistency} does not have. */
    public CompletionStage<Applied> read(byte[] query, Freshness freshness) {
        return callbacks.begin(() -> runtime.requestQueue().read(query, freshness));
    }

    @Override
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        return callbacks.begin(() -> runtime.await(query, wait));
    }

    @Override
    public LogSubscription subscribe(long from) {
        return LogSubscription.open(this, from, Optional.empty());
    }

    @Override
    public MachineClient machine(String name) {
        return new MachineClient(this, name, Optional.empty());
    }

    /**
     * Returns the clients of a set of {@code raft.shards}; later calls open no new ones. The stage fails with an
     * {@link UnavailableException} if the cluster has not placed such a set within {@code raft.client.timeout}.
     */
    public CompletionStage<Shards> shards(String set) {
        Objects.requireNonNull(set, "set");
        return callbacks.begin(() ->
                runtime.shards(set).thenApply(all -> all.through(shard -> shard.with(runtime.adopt(shard.runtime)))));
    }

    /** Returns the connections to the shards of a set, whose stages complete where those of this one do. */
    @InternalApi
    public CompletionStage<PerShard<Connection>> connectionsOf(String set) {
        return shards(set)
                .thenApply(found ->
                        sets.computeIfAbsent(set, first -> found.connections().map(shard -> with(shard.runtime))));
    }

    /**
     * Returns a connection over the same client that can be closed by itself, which ends its {@link KeptSession}s, its
     * subscriptions, and all else that waits. Only its ordinary commands and queries under way go on.
     */
    @InternalApi
    public Connection share() {
        return with(runtime.share());
    }

    private Connection with(ConnectionRuntime other) {
        return other == runtime ? this : new Connection(other, callbacks);
    }

    @Override
    public Connection connection() {
        return this;
    }

    /** Opens a session for {@link #submit(long, long, byte[])}. */
    public CompletionStage<Long> openSession() {
        return callbacks.begin(
                () -> runtime.sendHarmless(answer -> runtime.transport().send(SingleRequest.openSession(), answer)));
    }

    /** Closes a session. Succeeds even if there is no such session. */
    public CompletionStage<Void> closeSession(long session) {
        return callbacks.begin(() -> runtime.closeSession(session));
    }

    /**
     * Closes the client. Waits up to half a second for outstanding answers, after which those requests fail.
     * Subscriptions end, and the session is closed. Then waits up to five seconds for the client's threads, and two for
     * the last callbacks, so that no stage is pending afterwards. If the caller has started the client, it keeps
     * running, and requests without an answer fail immediately.
     */
    @Override
    public void close() {
        runtime.close();
        if (callbacks instanceof CallbackThread) {
            awaitCallbacks(timers.deadline(CALLBACKS_TIMEOUT));
        }
    }

    /** Follows the last answers: from the threads that pass them on, over the timer, to the callbacks. */
    private void awaitCallbacks(long deadline) {
        List<Connection> shards = runtime.openShards();
        runtime.lifetime().awaitDeliveries(timers.left(deadline));
        shards.forEach(shard -> shard.runtime.pending().awaitDeliveries(timers.left(deadline)));
        runtime.environment().awaitTimer(timers.left(deadline)); // an action that has begun fails its stage by itself
        callbacks.await(timers.left(deadline));
        shards.forEach(shard -> shard.callbacks.await(timers.left(deadline)));
        OwnThreads.endIdle();
    }

    /** Returns whether this client was closed or has failed, so that it will never answer again. */
    public boolean isClosed() {
        return runtime.isClosed();
    }

    /** Returns {@code raft.client.timeout}, within which every stage completes. */
    public Duration timeout() {
        return runtime.requestQueue().settings().timeout();
    }

    /** Returns where the stages of this connection complete. */
    @InternalApi
    public Callbacks callbacks() {
        return callbacks;
    }

    /** Returns the timers that end with this connection. Their actions run where its stages complete. */
    @InternalApi
    public Timers timers() {
        return timers;
    }

    /** Returns the client behind this connection, for Balsa's own code. */
    @InternalApi
    public ConnectionRuntime runtime() {
        return runtime;
    }

    @InternalApi
    @Override
    public BalsaClient bypassingCallbacks() {
        return runtime.direct();
    }
}
