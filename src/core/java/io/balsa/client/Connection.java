package io.balsa.client;

import com.typesafe.config.Config;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome;
import io.balsa.config.ClassPath;
import io.balsa.config.ClientSettings;
import io.balsa.config.PekkoSettings;
import io.balsa.config.host.ActorSystemStarter;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.threads.OwnThreads;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/**
 * A client for programs without actors. It starts an actor system with one {@link RaftClient}, or uses an existing
 * client.
 *
 * <p>Every request ends within {@code raft.client.timeout}, with a value or with one of {@link RefusedException},
 * {@link UnavailableException} and {@link OutcomeUnknownException}. Its stage then completes on one thread, in the
 * order of the answers. A callback that blocks there delays the later stages for a second, and never the renewal of a
 * lock. One that waits for a later stage gets an {@link IllegalStateException}. All methods may be called from any
 * thread, also in a shutdown hook.
 */
public final class Connection implements ConnectionSource, AutoCloseable {
    private static final Duration CALLBACKS_TIMEOUT = Duration.ofSeconds(2);

    private final RequestQueue requestQueue;
    private final PendingFutures futures;
    private final ActorRef<RaftClient.Command> client;
    private final Optional<ActorSystem<RaftClient.Command>> system;

    /** Present in a connection from {@link #share}; completes when that is closed. */
    private final Optional<CompletableFuture<Void>> shareClosed;

    /** Empty when stages complete on the client's own thread. */
    private final Optional<CallbackThread> callbacks;

    private final Connection direct;
    private final AtomicReference<CompletableFuture<Void>> namedMachines = new AtomicReference<>();

    private Connection(
            RequestQueue requestQueue,
            PendingFutures futures,
            ActorRef<RaftClient.Command> client,
            Optional<ActorSystem<RaftClient.Command>> system,
            Optional<CompletableFuture<Void>> shareClosed,
            Optional<CallbackThread> callbacks) {
        this.requestQueue = requestQueue;
        this.futures = futures;
        this.client = client;
        this.system = system;
        this.shareClosed = shareClosed;
        this.callbacks = callbacks;
        this.direct = callbacks.isEmpty()
                ? this
                : new Connection(requestQueue, futures, client, system, shareClosed, Optional.empty());
    }

    /**
     * Starts a client. It connects to a server only when it has a request.
     *
     * <p>Servers connect to the client to send answers. They use the address of this machine on the route to them, or
     * {@code pekko.remote.artery.canonical.hostname}, and a free port. Behind a router that translates addresses (NAT)
     * only the second can work, or HTTP.
     *
     * @throws IllegalArgumentException when an endpoint is not such an address
     * @throws io.balsa.config.BadConfigException naming every problem at once
     * @param endpoints addresses of servers, {@code host:port} or {@code pekko://raft@host:port/user/raft}; one that
     *     answers is enough
     * @param target the cluster and group that must answer; an empty name is taken from the first server that answers
     * @param configuration {@code raft.client} has the settings of the client; defaults are added
     */
    public static Connection open(List<String> endpoints, Target target, Config configuration) {
        Config config = ClassPath.withDefaults(configuration);
        endpoints.forEach(PeerAddress::parse);
        ClientSettings settings = ClientSettings.of(config);
        if (PekkoSettings.isTls(config)) {
            PekkoSettings.requireKeys(config, Optional.empty());
        }
        RequestQueue requestQueue = new RequestQueue(settings, System::nanoTime);
        ActorSystem<RaftClient.Command> own =
                ClientSystem.start(RaftClient.Setup.remote(target, endpoints, settings), requestQueue, config);
        Connection connection = over(own, requestQueue).forProgram(Optional.of(own));
        ActorSystemStarter.whenEnded(own).thenRun(connection::endRequests); // also when its client has failed
        return connection;
    }

    /**
     * Uses a client that the caller has started. The caller must stop it and close this connection. Its stages complete
     * on the client's thread, so their callbacks must not block.
     *
     * @param requestQueue the queue of that client
     */
    @InternalApi
    public static Connection over(ActorRef<RaftClient.Command> client, RequestQueue requestQueue) {
        return new Connection(
                requestQueue, new PendingFutures(), client, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns this connection with a thread for the callbacks of a program. */
    @InternalApi
    public Connection forProgram() {
        return forProgram(system);
    }

    private Connection forProgram(Optional<ActorSystem<RaftClient.Command>> own) {
        CallbackThread thread = new CallbackThread(requestQueue.settings().maxPendingBytes());
        return new Connection(requestQueue, futures, client, own, shareClosed, Optional.of(thread));
    }

    /**
     * Returns this connection for Balsa's own code: its stages complete on the client's thread, whatever the callbacks
     * of the program do. No code of the program may depend on them.
     */
    @InternalApi
    public Connection direct() {
        return direct;
    }

    /**
     * Returns a connection over the same client that can be closed by itself, which ends its {@link KeptSession}s and
     * subscriptions. Its requests under way go on.
     */
    @InternalApi
    public Connection share() {
        return new Connection(
                requestQueue, futures, client, Optional.empty(), Optional.of(new CompletableFuture<>()), callbacks);
    }

    /**
     * Begins a request over {@link #direct}, and returns a stage for the program. Refuses the request while too many
     * answers wait for the callbacks of the program.
     */
    @InternalApi
    public <T> CompletionStage<T> request(Supplier<CompletionStage<T>> request) {
        if (callbacks.isPresent() && callbacks.get().isFull()) {
            return CompletableFuture.failedFuture(new UnavailableException("busy: answers of more than"
                    + " raft.client.max-pending wait for their callbacks; submit less, or make the callbacks faster"));
        }
        return handOver(request.get());
    }

    /** Returns a stage for the program. A request that has failed at once does so without another thread. */
    @InternalApi
    public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
        return callbacks.isEmpty() || stage.toCompletableFuture().isCompletedExceptionally()
                ? stage
                : callbacks.get().completing(stage);
    }

    /** Returns whether the calling thread runs a callback of a stage of this connection. */
    @InternalApi
    public boolean isInCallback() {
        return callbacks.filter(CallbackThread::isCurrentThread).isPresent();
    }

    /** Applies a command exactly once, in a session that this connection opens and keeps. */
    public CompletionStage<Applied> submit(byte[] command) {
        return request(() -> requestQueue.submit(command));
    }

    /**
     * Applies a command at most once for this session and sequence, even if other clients send the same pair at any
     * time.
     *
     * @param session from {@link #openSession}
     * @param sequence from 1 on
     */
    public CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        Objects.requireNonNull(command, "command");
        return change(answer -> new RaftClient.SubmitAs(session, sequence, command, answer));
    }

    /**
     * Queries the state machine.
     *
     * @return the answer, and the last index that was applied to the queried state
     */
    public CompletionStage<Applied> read(byte[] query, Consistency consistency) {
        return request(() -> requestQueue.read(query, consistency));
    }

    /** The same with options that {@link Consistency} does not have. */
    public CompletionStage<Applied> read(byte[] query, Freshness freshness) {
        return request(() -> requestQueue.read(query, freshness));
    }

    /** Queries the state machine. */
    public CompletionStage<byte[]> query(byte[] query, Consistency consistency) {
        return request(() -> requestQueue.query(query, consistency));
    }

    /** Queries the state machine, with options that {@link Consistency} does not have. */
    public CompletionStage<byte[]> query(byte[] query, Freshness freshness) {
        return request(() -> requestQueue.query(query, freshness));
    }

    /**
     * Queries the state machine, and waits until the state has changed in the way that the query names. This needs a
     * {@link io.balsa.machine.Watchable} machine; others answer at once. So does a leader with {@code
     * raft.max-pending-reads} such queries, so pause before you repeat a query that was answered too early.
     *
     * @param wait how long to wait for the change, at most five minutes; after that the query is answered without it
     * @return the answer, and the last index that was applied to the queried state
     */
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(wait, "wait");
        return inquire(answer -> new RaftClient.Await(query, wait, answer));
    }

    /** Returns the client of one of several state machines; see {@link io.balsa.machine.NamedMachines}. */
    public MachineClient machine(String name) {
        return new MachineClient(this, name);
    }

    @Override
    public Connection connection() {
        return this;
    }

    /** Opens a session for {@link #submit(long, long, byte[])}. */
    public CompletionStage<Long> openSession() {
        return inquire(RaftClient.OpenSession::new);
    }

    /**
     * Opens a session for {@link #submit(long, long, byte[])} that ends when no command has used it for a time. What a
     * state machine holds for it ends with it. A {@link KeptSession} does the same and keeps the session alive.
     *
     * @param timeToLive the cluster shortens it to its {@code raft.session.expire-after}
     * @return the session, and how long it lives. Fails with a {@link RefusedException} while a node of the cluster is
     *     too old
     */
    public CompletionStage<ClientReply.SessionOpened> openSession(Duration timeToLive) {
        return request(() -> this.<ClientReply.SessionOpened>ask(answer -> new RaftClient.OpenKept(timeToLive, answer))
                .thenApply(opened -> {
                    if (opened.expireAfterMillis().isEmpty()) {
                        closeSession(opened.session()); // it would live as long as sessions can
                        throw tooOld();
                    }
                    return opened;
                }));
    }

    /** Closes a session. Succeeds also when there is no such session. */
    public CompletionStage<Void> closeSession(long session) {
        return this.<Long>change(answer -> new RaftClient.CloseSession(session, answer))
                .thenAccept(closed -> {});
    }

    /** Returns the status of one server, and its view of the cluster. */
    public CompletionStage<AdminReply.Status> status(String endpoint) {
        PeerAddress.parse(endpoint);
        return inquire(answer -> new RaftClient.AskStatus(endpoint, answer));
    }

    /** Returns the state of the machine that a server runs on, and the peers whose messages it rejects. */
    public CompletionStage<AdminReply.Condition> condition(String endpoint) {
        PeerAddress.parse(endpoint);
        return ask(endpoint, AdminRequest.GetCondition::new, AdminReply.Condition.class);
    }

    /**
     * Returns a page of one server's log, including entries that are not committed. It may end before {@code to};
     * request the next page from the index after its last entry.
     *
     * @param from index of the first entry, from 1 on
     * @param to index of the last entry
     */
    public CompletionStage<AdminReply.LogPage> log(String endpoint, long from, long to) {
        PeerAddress.parse(endpoint);
        return inquire(answer -> new RaftClient.AskLog(endpoint, from, to, answer));
    }

    /**
     * Asks the leader to transfer leadership to another voter (thesis §3.10).
     *
     * @param to the next leader; if empty, the leader chooses the best target
     * @return the server's answer. The {@link #status} of the servers shows which one leads after that
     */
    public CompletionStage<AdminReply.Transferred> transfer(String endpoint, Optional<String> to) {
        PeerAddress.parse(endpoint);
        return change(answer -> new RaftClient.AskTransfer(endpoint, to, answer));
    }

    /**
     * Asks one server to take a snapshot of its own state now (§7).
     *
     * @return the last entry in its newest snapshot, or the reason why there is none
     */
    public CompletionStage<AdminReply.SnapshotTaken> snapshot(String endpoint) {
        PeerAddress.parse(endpoint);
        return ask(endpoint, AdminRequest.TriggerSnapshot::new, AdminReply.SnapshotTaken.class);
    }

    /** Returns the snapshots of one server. */
    public CompletionStage<AdminReply.Snapshots> snapshots(String endpoint) {
        PeerAddress.parse(endpoint);
        return ask(endpoint, AdminRequest.ListSnapshots::new, AdminReply.Snapshots.class);
    }

    /**
     * Asks the leader to change the members of the cluster (§6).
     *
     * @return the server's answer, when the new configuration is committed or the change is refused
     */
    public CompletionStage<AdminReply.MembersChanged> changeMembers(String endpoint, AdminRequest.Members members) {
        PeerAddress.parse(endpoint);
        RaftClient.AskServer.Question question =
                (target, request, replyTo) -> new AdminRequest.ChangeMembers(target, request, replyTo, members);
        return this.<AdminReply>change(answer -> new RaftClient.AskServer(endpoint, question, answer))
                .thenApply(AdminReply.MembersChanged.class::cast);
    }

    /**
     * Passes committed entries from {@code from} on to a subscriber, until the connection is closed. They may come from
     * any server. The next ones are sent when the subscriber returns.
     *
     * @param subscriber called by one thread at a time; may block
     * @return a stage that fails when no server has the next entries any more, and completes when the connection is
     *     closed
     */
    public CompletionStage<Void> subscribe(long from, Consumer<Delivered> subscriber) {
        Objects.requireNonNull(subscriber, "subscriber");
        return inquire(ended -> ClientSubscriptions.withBlockingConsumer(
                new RaftClient.Subscribe(from, subscriber, ended), shareClosed.orElseGet(CompletableFuture::new)));
    }

    /**
     * Closes the client. Waits up to half a second for outstanding answers, after which those requests fail.
     * Subscriptions complete, and the session is closed. Then waits up to five seconds for the client's threads, and
     * two for the last callbacks. If the caller has started the client, it keeps running, and requests without an
     * answer fail at once.
     */
    @Override
    public void close() {
        if (shareClosed.isPresent()) {
            shareClosed.get().complete(null);
            return;
        }
        system.ifPresent(ClientSystem::stop);
        endRequests();
        callbacks.ifPresent(thread -> {
            thread.awaitCallbacks(CALLBACKS_TIMEOUT);
            OwnThreads.endIdle();
        });
    }

    /** Fails all open and later requests, and ends all sessions. Waits for nothing. */
    @InternalApi
    public void endRequests() {
        requestQueue.close();
        futures.close(requestQueue.closedReason());
    }

    /**
     * Closes the client's own session when all requests are answered, so that the cluster need not keep it. A later
     * command opens another one.
     */
    @InternalApi
    public CompletionStage<Long> releaseSession() {
        return ask(RaftClient.ReleaseSession::new);
    }

    /** Returns whether this client was closed or has failed, so that it will never answer again. */
    public boolean isClosed() {
        return futures.isClosed()
                || shareClosed.filter(CompletableFuture::isDone).isPresent();
    }

    /** Returns how long, by the clock of this machine, a session with this time to live certainly stays open. */
    @InternalApi
    public Duration certain(Duration timeToLive) {
        return requestQueue.settings().certain(timeToLive);
    }

    /** Returns {@code raft.client.timeout}, within which every stage completes. */
    public Duration timeout() {
        return requestQueue.settings().timeout();
    }

    ActorRef<RaftClient.Command> client() {
        return client;
    }

    PendingFutures pending() {
        return futures;
    }

    /**
     * Fails with a {@link RefusedException} unless all nodes know named machines. After a success it does not ask the
     * cluster again, because a cluster never returns to an older format level.
     */
    CompletionStage<Void> requireNamedMachines() {
        CompletableFuture<Void> known = namedMachines.get();
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        CompletableFuture<Void> asked = new CompletableFuture<>();
        if (!namedMachines.compareAndSet(known, asked)) {
            return requireNamedMachines();
        }
        openSession(Duration.ofSeconds(1)).whenComplete((opened, failure) -> {
            if (failure == null) {
                asked.complete(null);
            } else if (failure.getCause() instanceof OutcomeUnknownException unknown) {
                asked.completeExceptionally(new UnavailableException(unknown.getMessage())); // no command was sent
            } else {
                asked.completeExceptionally(failure);
            }
        });
        return asked;
    }

    static RefusedException tooOld() {
        return new RefusedException(
                Outcome.Refusal.UNSUPPORTED,
                "a node of the cluster is too old for this, has never run, or holds back the format of the others:"
                        + " start and upgrade all nodes, and remove raft.format-level from their configuration");
    }

    private <T extends AdminReply> CompletionStage<T> ask(
            String endpoint, RaftClient.AskServer.Question question, Class<T> kind) {
        return this.<AdminReply>inquire(answer -> new RaftClient.AskServer(endpoint, question, answer))
                .thenApply(kind::cast);
    }

    /** Sends a request of the program that changes nothing that the program could notice. */
    private <T> CompletionStage<T> inquire(Function<OutcomeFuture<T>, RaftClient.Command> command) {
        return request(() -> ask(command));
    }

    /** Sends a request of the program that the client may still carry out when this connection is closed. */
    private <T> CompletionStage<T> change(Function<OutcomeFuture<T>, RaftClient.Command> command) {
        return request(() -> ask(command, Outcome.Unknown::new));
    }

    /** Sends a request whose stage completes on the client's thread. */
    <T> CompletionStage<T> ask(Function<OutcomeFuture<T>, RaftClient.Command> command) {
        return ask(command, Outcome.Unavailable::new);
    }

    private <T> CompletionStage<T> ask(
            Function<OutcomeFuture<T>, RaftClient.Command> command, Function<String, Outcome<T>> cutOff) {
        if (isClosed() && shareClosed.isPresent()) {
            return CompletableFuture.failedFuture(new UnavailableException(requestQueue.closedReason()));
        }
        return futures.open(future -> client.tell(command.apply(future)), cutOff);
    }
}
