package io.balsa.client;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClientSettings;
import io.balsa.model.ShardSet;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.OwnThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The internals of a {@link Connection}, for Balsa's own code. A runtime decides two things: which thread completes the
 * stages of its connection, and what ends when that connection is closed. Several connections may use one client, each
 * with a runtime that decides differently.
 *
 * <p>The methods named {@code send…} pass a request to the transport. Those named {@code …ForProgram} return a stage or
 * a connection whose callbacks run on the {@link CallbackThread}, where the program's code may block.
 */
@InternalApi
public final class ConnectionRuntime {
    private static final Duration CALLBACKS_TIMEOUT = Duration.ofSeconds(2);

    private final RequestQueue requestQueue;
    private final PendingFutures futures;
    private final Transport transport;

    /** Present in a connection from {@link #share}. It holds what ends when that connection is closed. */
    private final Optional<PendingFutures> shared;

    /** Empty when stages complete on the client's own thread. */
    private final Optional<CallbackThread> callbacks;

    private final ShardConnections shards;
    private final Timers timers;
    private final Connection connection;
    private final Connection direct;
    private final Map<String, PerShard<Connection>> sets = new ConcurrentHashMap<>();

    private ConnectionRuntime(
            RequestQueue requestQueue,
            PendingFutures futures,
            Transport transport,
            Optional<PendingFutures> shared,
            Optional<CallbackThread> callbacks,
            ShardConnections shards) {
        this.requestQueue = requestQueue;
        this.futures = futures;
        this.transport = transport;
        this.shared = shared;
        this.callbacks = callbacks;
        this.shards = shards;
        this.timers = new Timers(
                environment(),
                lifetime(),
                callbacks.<Executor>map(thread -> thread::execute).orElse(Runnable::run));
        this.connection = new Connection(this);
        this.direct = callbacks.isEmpty() ? connection : newConnection(shared, Optional.empty());
    }

    /** Returns a connection for a program. Its requests fail when the transport ends. */
    static Connection owning(Transport transport, RequestQueue requestQueue) {
        Connection connection = borrowing(transport, requestQueue).runtime().forProgram();
        transport.ended().thenRun(connection.runtime()::endRequests);
        connection.runtime().shards.endIfOwnSetIsRemoved(connection.runtime());
        return connection;
    }

    /** Returns a connection over a client that the caller stops. Its stages complete on the client's thread. */
    static Connection borrowing(Transport transport, RequestQueue requestQueue) {
        return new ConnectionRuntime(
                        requestQueue,
                        new PendingFutures(),
                        transport,
                        Optional.empty(),
                        Optional.empty(),
                        new ShardConnections(requestQueue.environment()))
                .connection;
    }

    private Connection newConnection(Optional<PendingFutures> lifetime, Optional<CallbackThread> thread) {
        return new ConnectionRuntime(requestQueue, futures, transport, lifetime, thread, shards).connection;
    }

    /** Returns a connection over the same client whose stages complete on a thread for the callbacks of a program. */
    public Connection forProgram() {
        requestQueue.outages().logAs(shard().map(group -> "the shard " + group).orElse("the cluster"));
        CallbackThread thread =
                new CallbackThread(requestQueue.settings().maxPendingBytes(), requestQueue.gathering(), environment());
        return newConnection(shared, Optional.of(thread));
    }

    /**
     * Returns this connection for Balsa's own code: its stages complete on the client's thread, whatever the callbacks
     * of the program do. No code of the program may depend on them.
     */
    public Connection direct() {
        return direct;
    }

    /**
     * Returns a connection over the same client that can be closed by itself, which ends its {@link KeptSession}s, its
     * subscriptions, and all else that waits. Only its ordinary commands and queries under way go on.
     */
    public Connection share() {
        PendingFutures own = new PendingFutures();
        Consumer<String> end = own::close;
        own.addListener(reason -> futures.removeListener(end));
        futures.addListener(end);
        return newConnection(Optional.of(own), callbacks);
    }

    /**
     * Begins a request that completes on the client's thread, and returns a stage of it for the program. Refuses the
     * request while too many answers wait for the callbacks of the program.
     */
    public <T> CompletionStage<T> beginForProgram(Supplier<CompletionStage<T>> request) {
        if (callbacks.isPresent() && callbacks.get().isFull()) {
            return CompletableFuture.failedFuture(new UnavailableException("busy: answers of more than"
                    + " raft.client.max-pending wait for their callbacks; submit less, or make the callbacks faster"));
        }
        return stageForProgram(request.get());
    }

    /** Does the same for a command, with one future instead of three. */
    CompletionStage<Applied> submitForProgram(byte[] command) {
        return callbacks.isEmpty() || callbacks.get().isFull()
                ? beginForProgram(() -> requestQueue().submit(command))
                : callbacks.get().submit(requestQueue(), command);
    }

    /**
     * Returns a stage that completes like this one, but on the thread for the program's callbacks. A stage that has
     * already failed is returned as it is.
     */
    public <T> CompletionStage<T> stageForProgram(CompletionStage<T> stage) {
        return callbacks.isEmpty() || stage.toCompletableFuture().isCompletedExceptionally()
                ? stage
                : callbacks.get().completing(stage);
    }

    public ClientEnvironment environment() {
        return requestQueue.environment();
    }

    /** Returns the timers that end with this connection. Their actions run where its stages complete. */
    public Timers timers() {
        return timers;
    }

    /** Runs callbacks of the program on a thread of their own. {@link Connection#close} waits for them too. */
    public void executeAlone(Runnable task) {
        Runnable awaited = callbacks.map(thread -> thread.awaited(task)).orElse(task);
        environment().callbacks().execute(awaited);
    }

    /** Returns whether the calling thread runs a callback of a stage of this connection. */
    public boolean isInCallback() {
        return callbacks.filter(CallbackThread::isCurrentThread).isPresent();
    }

    /** Implements {@link Connection#shards}. */
    CompletionStage<Shards> shards(String set) {
        return beginForProgram(() -> shards.open(direct.runtime(), set, timers.deadline(connection.timeout()))
                .thenApply(all -> shared.isEmpty() ? all : all.through(this::withOwnLifetime)));
    }

    /**
     * Returns the connections to the shards of a set, whose stages complete on the same thread as those of this one.
     */
    public CompletionStage<PerShard<Connection>> connectionsOf(String set) {
        return shards(set)
                .thenApply(found -> sets.computeIfAbsent(
                        set,
                        first ->
                                found.connections().map(shard -> shard.runtime().newConnection(shared, callbacks))));
    }

    private Connection withOwnLifetime(Connection shard) {
        return shard.runtime().newConnection(shared, shard.runtime().callbacks);
    }

    /**
     * Returns a new connection to a shard, which ends with this client. Its stages complete on the client's thread.
     */
    public Connection ofShard(Target shard, ShardSet set) {
        ConnectionRuntime child = ofGroup(shard, ShardConnections.dividedBy(requestQueue.settings(), set.count()));
        Connection unshared = newConnection(Optional.empty(), Optional.empty()); // the shard outlives a share
        shards.endIfRemoved(unshared.runtime(), set.name(), child.requestQueue.outages());
        return child.connection;
    }

    /** Returns a new client of another group, which ends with this one. */
    ConnectionRuntime ofGroup(Target group, ClientSettings settings) {
        RequestQueue queue = requestQueue.forShard(group, settings);
        ConnectionRuntime child =
                borrowing(transport.forShard(group, queue), queue).runtime();
        child.transport.ended().thenRun(child::endRequests);
        futures.addListener(child::abort);
        return child;
    }

    /** Closes the connections of {@link Connection#shards}, while the client can still close their sessions. */
    public void closeShards() {
        shards.close();
    }

    /** Implements {@link Connection#close}. */
    void close() {
        if (shared.isPresent()) {
            shared.get().close(requestQueue.closedReason());
        } else {
            requestQueue.beginOrderlyClose();
            closeShards();
            transport.stop();
            endRequests();
        }
        callbacks.ifPresent(thread -> {
            long end = timers.deadline(CALLBACKS_TIMEOUT);
            lifetime().awaitDeliveries(CALLBACKS_TIMEOUT);
            shards.all().forEach(shard -> shard.futures.awaitDeliveries(timers.left(end)));
            environment().awaitTimer(timers.left(end)); // an action that has begun fails its stage by itself
            thread.awaitCallbacks(timers.left(end));
            shards.all().forEach(shard -> shard.callbacks.orElseThrow().awaitCallbacks(timers.left(end)));
            OwnThreads.endIdle();
        });
    }

    /** Fails all open and later requests, and ends all sessions. Waits only for another thread that does the same. */
    public void endRequests() {
        synchronized (futures) {
            requestQueue.close();
            futures.close(requestQueue.closedReason());
        }
    }

    /** Begins to end the client without closing its session, and tells all requests this reason. */
    public void abort(String reason) {
        requestQueue.setClosedReason(reason);
        if (shared.isEmpty()) {
            transport.abort();
        }
        endRequests();
    }

    /**
     * Closes the client's own session when all requests are answered, so that the cluster need not keep it, and
     * does the same in each shard. A later command opens another one.
     */
    public CompletionStage<Void> releaseSessions() {
        CompletionStage<Long> own = sendDirect(transport::releaseSession);
        return CompletableFuture.allOf(own.toCompletableFuture(), shards.releaseSessions());
    }

    boolean isClosed() {
        return futures.isClosed() || lifetime().isClosed();
    }

    /** Returns whether the program has begun to close this connection or its node, and no failure came before. */
    public boolean isClosedInOrder() {
        return requestQueue.isClosingInOrder() || (lifetime().isClosed() && !futures.isClosed());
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

    PendingFutures pending() {
        return futures;
    }

    /** Returns a stage for the program that the caller completes on the thread for callbacks. */
    public <T> CompletableFuture<T> newStage() {
        return callbacks.map(CallbackThread::<T>newStage).orElseGet(CompletableFuture::new);
    }

    /** Returns the sessions, subscriptions and timers that end when this connection is closed. */
    PendingFutures lifetime() {
        return shared.orElse(futures);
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
        return sendDirect(transport::listServers);
    }

    /** Asks the nodes that the client knows for their status, and those that their answers name. */
    public CompletionStage<Map<String, AdminReply.Status>> survey(Survey.Timeouts timeouts) {
        return servers()
                .thenCompose(servers -> Survey.take(
                        new ConnectionNodeAdmin(direct)::status, servers, timeouts, direct.runtime().timers));
    }

    /**
     * Sends a request of the program that is harmless if its answer is lost, such as a query or the opening of a
     * session. If the connection is closed before the answer, the request fails as unavailable.
     */
    <T> CompletionStage<T> sendHarmless(Consumer<OutcomeFuture<T>> command) {
        return beginForProgram(() -> sendDirect(command));
    }

    /**
     * Sends a request of the program that changes something. If the connection is closed before the answer, the outcome
     * is unknown, because the cluster may still carry the request out.
     */
    <T> CompletionStage<T> sendChange(Consumer<OutcomeFuture<T>> command) {
        return beginForProgram(() -> send(command, Outcome.Unknown::new));
    }

    /** Sends a harmless request of Balsa's own code. Its stage completes on the client's thread. */
    <T> CompletionStage<T> sendDirect(Consumer<OutcomeFuture<T>> command) {
        return send(command, Outcome.Unavailable::new);
    }

    private <T> CompletionStage<T> send(Consumer<OutcomeFuture<T>> command, Function<String, Outcome<T>> cutOff) {
        return shared.isEmpty()
                ? futures.open(command, cutOff)
                : shared.get().open(own -> futures.open(command, cutOff).handle(own::settle), cutOff);
    }

    /** Returns the group of this connection, if it is a shard. */
    public Optional<String> shard() {
        return Optional.of(requestQueue.target().group()).filter(ShardSet::mayBeShard);
    }
}
