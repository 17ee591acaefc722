package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.config.ClientSettings;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The client of one Raft group, as Balsa's own code uses it. All its stages and timers complete on the client's own
 * threads, so no code of a program may depend on them. A {@link Connection} adds the {@link Callbacks} for that.
 */
@InternalApi
public final class ConnectionRuntime {
    private final Transport transport;
    private final RequestQueue requestQueue;
    private final PendingFutures pending;

    /** The sessions, subscriptions and timers that end at {@link #close}. It is {@code pending}, except in a share. */
    private final PendingFutures lifetime;

    private final ShardConnections shards;
    private final Timers timers;
    private final Connection direct;

    /** Creates the runtime of a client that the caller stops. */
    ConnectionRuntime(Transport transport, RequestQueue requestQueue) {
        this.transport = transport;
        this.requestQueue = requestQueue;
        this.pending = new PendingFutures();
        this.lifetime = pending;
        this.shards = new ShardConnections(this);
        this.timers = new Timers(environment(), lifetime, Runnable::run);
        this.direct = new Connection(this, new DirectCallbacks(environment()));
    }

    private ConnectionRuntime(ConnectionRuntime client, PendingFutures lifetime) {
        this.transport = client.transport;
        this.requestQueue = client.requestQueue;
        this.pending = client.pending;
        this.lifetime = lifetime;
        this.shards = client.shards;
        this.timers = new Timers(environment(), lifetime, Runnable::run);
        this.direct = new Connection(this, new DirectCallbacks(environment()));
    }

    /** Returns a connection for a program. Its requests fail when the transport ends. */
    static Connection owning(Transport transport, RequestQueue requestQueue) {
        ConnectionRuntime runtime = new ConnectionRuntime(transport, requestQueue);
        transport.ended().thenRun(runtime::endRequests);
        runtime.shards.endIfOwnSetIsRemoved();
        return runtime.forProgram();
    }

    /** Returns a new connection whose stages complete on a thread for the callbacks of a program. */
    public Connection forProgram() {
        requestQueue.outages().logAs(shard().map(group -> "the shard " + group).orElse("the cluster"));
        return new Connection(
                this,
                new CallbackThread(requestQueue.settings().maxPendingBytes(), requestQueue.gathering(), environment()));
    }

    /** Returns the connection whose stages complete on the client's thread, for code that takes any client. */
    public Connection direct() {
        return direct;
    }

    /** Implements {@link Connection#share}. */
    ConnectionRuntime share() {
        PendingFutures own = new PendingFutures();
        Consumer<String> end = own::close;
        own.addListener(reason -> pending.removeListener(end));
        pending.addListener(end);
        return new ConnectionRuntime(this, own);
    }

    /** Returns the runtime of one of this client's shards, so that what waits in it ends with this one. */
    ConnectionRuntime adopt(ConnectionRuntime shard) {
        return isShare() ? new ConnectionRuntime(shard, lifetime) : shard;
    }

    private boolean isShare() {
        return lifetime != pending;
    }

    public ClientEnvironment environment() {
        return requestQueue.environment();
    }

    /** Returns the timers that end with this runtime. Their actions must neither block nor run code of the program. */
    public Timers timers() {
        return timers;
    }

    /** Implements {@link Connection#submit(long, long, byte[])}. */
    CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        Objects.requireNonNull(command, "command");
        return sendChange(answer -> transport.send(SingleRequest.submit(session, sequence, command), answer));
    }

    /** Implements {@link Connection#await}. */
    CompletionStage<Applied> await(byte[] query, Duration wait) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(wait, "wait");
        return sendHarmless(answer -> transport.await(query, Consistency.LINEARIZABLE, wait, answer));
    }

    /**
     * Opens a session that expires when no command has used it for the given time. A {@link KeptSession} does the same
     * and keeps the session alive.
     *
     * @param timeToLive the cluster shortens it to its {@code raft.session.expire-after}
     */
    public CompletionStage<SessionOpened> openSession(Duration timeToLive) {
        return this.<SessionOpened>sendHarmless(answer -> transport.openKept(timeToLive, answer))
                .thenApply(opened -> {
                    if (opened.expireAfterMillis().isEmpty()) {
                        closeSession(opened.session()); // it would live as long as sessions can
                        throw RefusedException.withoutNamedMachines();
                    }
                    return opened;
                });
    }

    CompletionStage<Void> closeSession(long session) {
        return this.<Long>sendChange(answer -> transport.closeSession(session, answer))
                .thenAccept(closed -> {});
    }

    /** Returns the clients of a set, which end with this client and not with a share of it. */
    CompletionStage<Shards> shards(String set) {
        return shards.open(this, set, timers.deadline(requestQueue.settings().timeout()));
    }

    /** Returns the clients of the shards that {@link #shards(String)} has opened. */
    List<Connection> openShards() {
        return shards.all();
    }

    /** Returns a new client of a shard, which ends with this client. */
    public ConnectionRuntime ofShard(Target shard, ShardSet set) {
        ConnectionRuntime child = ofGroup(shard, ShardConnections.dividedBy(requestQueue.settings(), set.count()));
        shards.endIfRemoved(set.name(), child.requestQueue.outages());
        return child;
    }

    /** Returns a new client of another group, which ends with this one. */
    ConnectionRuntime ofGroup(Target group, ClientSettings settings) {
        RequestQueue queue = requestQueue.forShard(group, settings);
        ConnectionRuntime child = new ConnectionRuntime(transport.forShard(group, queue), queue);
        child.transport.ended().thenRun(child::endRequests);
        pending.addListener(child::abort);
        return child;
    }

    /** Closes the connections of {@link Connection#shards}, while the client can still close their sessions. */
    public void closeShards() {
        shards.close();
    }

    /** Does {@link Connection#close}, but waits for no callback. */
    void close() {
        if (isShare()) {
            lifetime.close(requestQueue.closedReason());
        } else {
            requestQueue.beginOrderlyClose();
            closeShards();
            transport.stop();
            endRequests();
        }
    }

    /** Fails all open and later requests, and ends all sessions. Waits only for another thread that does the same. */
    public void endRequests() {
        synchronized (pending) {
            requestQueue.close();
            pending.close(requestQueue.closedReason());
        }
    }

    /** Begins to end the client without closing its session, and tells all requests this reason. */
    public void abort(String reason) {
        requestQueue.setClosedReason(reason);
        transport.abort();
        endRequests();
    }

    /**
     * Closes the client's own session when all requests are answered, so that the cluster need not keep it, and
     * does the same in each shard. A later command opens another one.
     */
    public CompletionStage<Void> releaseSessions() {
        CompletionStage<Long> own = sendHarmless(transport::releaseSession);
        return CompletableFuture.allOf(own.toCompletableFuture(), shards.releaseSessions());
    }

    boolean isClosed() {
        return pending.isClosed() || lifetime.isClosed();
    }

    /** Returns whether the program has begun to close this connection or its node, and no failure came before. */
    public boolean isClosedInOrder() {
        return requestQueue.isClosingInOrder() || (lifetime.isClosed() && !pending.isClosed());
    }

    /** Returns the reason with which requests fail after the client has ended. */
    public String closedReason() {
        return requestQueue.closedReason();
    }

    RequestQueue requestQueue() {
        return requestQueue;
    }

    Transport transport() {
        return transport;
    }

    /** Returns what ends with the whole client. */
    PendingFutures pending() {
        return pending;
    }

    PendingFutures lifetime() {
        return lifetime;
    }

    /** Says that something waits although the cluster answers. If that is repeated for long, the client logs it. */
    public void reportOutage(String reason) {
        requestQueue.reportOutage(reason);
    }

    /** Returns the count of the stashed commands for which this client waits, in all of its groups. */
    public AtomicInteger stashedCommands() {
        return requestQueue.stashedCommands();
    }

    /** Returns the full addresses of some nodes. */
    public CompletionStage<List<String>> servers() {
        return sendHarmless(transport::listServers);
    }

    /** Asks the nodes that the client knows for their status, and those that their answers name. */
    public CompletionStage<Map<String, AdminReply.Status>> survey(Survey.Timeouts timeouts) {
        return servers()
                .thenCompose(
                        servers -> Survey.take(new ConnectionNodeAdmin(direct)::status, servers, timeouts, timers));
    }

    /**
     * Sends a request that is harmless if its answer is lost, such as a query or the opening of a session. If the
     * connection is closed before the answer, the request fails as unavailable.
     */
    <T> CompletionStage<T> sendHarmless(Consumer<OutcomeFuture<T>> command) {
        return send(command, Outcome.Unavailable::new);
    }

    /**
     * Sends a request that changes something. If the connection is closed before the answer, the outcome is unknown,
     * because the cluster may still carry the request out.
     */
    <T> CompletionStage<T> sendChange(Consumer<OutcomeFuture<T>> command) {
        return send(command, Outcome.Unknown::new);
    }

    private <T> CompletionStage<T> send(Consumer<OutcomeFuture<T>> command, Function<String, Outcome<T>> cutOff) {
        return isShare()
                ? lifetime.open(own -> pending.open(command, cutOff).handle(own::settle), cutOff)
                : pending.open(command, cutOff);
    }

    /** Returns the group of this connection, if it is a shard. */
    public Optional<String> shard() {
        return Optional.of(requestQueue.target().group()).filter(ShardSet::mayBeShard);
    }
}
