package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.Deferred;
import io.balsa.client.KeptSession;
import io.balsa.client.MachineClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PerShard;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.AllShardsQuery;
import io.balsa.typed.json.NameLookup;
import io.balsa.typed.json.UnreadableRequest;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The client of a {@code TypedMachine} or a {@code TypedDiskMachine}. It needs only the records of the commands and
 * queries, not the state machine. Keep one for each state machine: it frees the replies to stashed commands in batches.
 *
 * <p>Its requests complete as those of a {@link BalsaClient} do. A request that the running version of the state
 * machine cannot read, or that reaches a shard other than that of its {@link RoutingKey}, fails with a {@link
 * RefusedException} that says why. A method throws an {@link IllegalArgumentException} when the request cannot be
 * encoded, or would reach its handler as a different value.
 */
public final class TypedClient {
    private final BalsaClient client;
    private final Optional<String> set;
    private final Deferred<PerShard<Group>> groups;
    private final Optional<KeptSession> session;
    private final Codecs codecs;
    private final boolean hasStrictWaits;

    /** The newest position that {@link #readers} has returned, which therefore is one of this state machine. */
    private volatile long shownPosition;

    /** The state machine in one group. */
    private record Group(BalsaClient client, EncodedClient encoded, ReaderRequests readers) {
        Group(BalsaClient client) {
            this(client, new EncodedClient(client), new ReaderRequests(client));
        }
    }

    private TypedClient(BalsaClient client, Optional<String> set, Codecs codecs) {
        this.client = Objects.requireNonNull(client, "client");
        this.set = set;
        this.groups = Deferred.perShard(
                client.connection(),
                set,
                shard -> new Group(
                        set.isEmpty()
                                ? client
                                : machineName().<BalsaClient>map(shard::machine).orElse(shard)));
        this.session = Optional.empty();
        this.codecs = Objects.requireNonNull(codecs, "codecs");
        this.hasStrictWaits = false;
    }

    private TypedClient(TypedClient other, Optional<KeptSession> session, boolean hasStrictWaits) {
        this.client = other.client;
        this.set = other.set;
        this.groups = other.groups;
        this.session = session;
        this.codecs = other.codecs;
        this.hasStrictWaits = hasStrictWaits;
    }

    /**
     * Creates a client for the main state machine of a node or connection, or for the one that
     * {@link BalsaClient#machine} has selected.
     */
    public static TypedClient of(BalsaClient client) {
        return of(client, Codecs.jackson());
    }

    /** Like {@link #of(BalsaClient)}, but for a state machine that does not use the default codecs. */
    public static TypedClient of(BalsaClient client, Codecs codecs) {
        return new TypedClient(client, Optional.empty(), codecs);
    }

    /**
     * Creates a client for the state machine of a set of {@code raft.shards}. Each request goes to the shard of its
     * {@link RoutingKey}, and one without a key causes an {@link IllegalArgumentException}, except in {@link #readAll}.
     * Readers get the events of all shards. This method does not block: the first request finds the set, and fails with
     * an {@code UnavailableException} if the cluster has not placed it within {@code raft.client.timeout}.
     *
     * @throws IllegalArgumentException when no set can have this name
     */
    public static TypedClient ofSet(BalsaClient cluster, String set) {
        return ofSet(cluster, set, Codecs.jackson());
    }

    /** Like {@link #ofSet(BalsaClient, String)}, but for a state machine that does not use the default codecs. */
    public static TypedClient ofSet(BalsaClient cluster, String set, Codecs codecs) {
        return new TypedClient(cluster, Optional.of(set), codecs);
    }

    /**
     * Returns a client of the same state machine whose commands belong to a session. When this process dies, the state
     * machine learns of it after the session's time to live. A connection's own session ends only when the connection
     * is closed, or after {@code raft.session.expire-after} without a command.
     *
     * <p>For a set, pass a session of the cluster. It follows the commands into their shards, with a different id in
     * each. When it is lost in one of them, it ends in all.
     *
     * @throws IllegalArgumentException when the session was opened in a group other than this client's
     */
    public TypedClient in(KeptSession session) {
        Objects.requireNonNull(session, "session").requireGroupOf(client);
        return new TypedClient(this, Optional.of(session), hasStrictWaits);
    }

    /**
     * Returns a client whose stashed commands fail with a {@link WaitCutShortException} when their wait ends early: the
     * stash is full, for example, or the wait is longer than an hour. Other clients get the same reply as if the wait
     * had timed out. It needs format level 6.
     */
    public TypedClient withStrictWaits() {
        return new TypedClient(this, session, true);
    }

    /**
     * Commits and applies a command, exactly once, and returns its reply. If the state machine stashes the command, the
     * stage completes when the state machine answers, at the latest after the wait that the handler has specified.
     * Cancel the stage to remove the command from the stash; a reply that the state machine has just given is then
     * lost.
     */
    public <R> CompletionStage<R> submit(Command<R> command) {
        RequestFormat<Object, R> format = formatOf(command);
        byte[] bytes = format.encode(command);
        return route(
                command,
                bytes,
                group -> submit(group, bytes, applied -> reply(format, bytes, unmarked(applied), true)));
    }

    private <R> CompletionStage<R> submit(Group group, byte[] command, Function<Applied, R> decode) {
        if (session.isEmpty()) {
            return group.encoded().submit(command, decode);
        }
        Function<KeptSession, CompletionStage<R>> inSession =
                own -> group.encoded().in(own).submit(command, decode);
        return set.isEmpty()
                ? inSession.apply(session.get())
                : session.get().in(group.client().connection()).send(command.length, inSession);
    }

    private <R> CompletionStage<R> route(Object request, byte[] bytes, Function<Group, CompletionStage<R>> send) {
        if (set.isEmpty()) {
            return send.apply(onlyGroup());
        }
        String key = RoutingKeys.of(request);
        return groups.send(
                bytes.length, all -> send.apply(all.get(all.set().orElseThrow().shardOf(key))));
    }

    private Group onlyGroup() {
        return groups.known().orElseThrow().get(0);
    }

    private Applied unmarked(Applied applied) {
        Optional<CutShort> reason = CutShort.in(applied.reply());
        if (reason.isPresent() && hasStrictWaits) {
            throw new WaitCutShortException(reason.get());
        }
        return reason.isEmpty() ? applied : new Applied(applied.index(), CutShort.unmarked(applied.reply()));
    }

    /** Queries the state machine. The answer reflects every command that was acknowledged before the call. */
    public <R> CompletionStage<R> read(Query<R> query) {
        return ask(query, BalsaClient::read);
    }

    /** Like {@link #read(Query)}, but with the given consistency. */
    public <R> CompletionStage<R> read(Query<R> query, Consistency consistency) {
        return ask(query, (group, bytes) -> group.read(bytes, consistency));
    }

    /**
     * Like {@link #read(Query)}, but on any node whose state is no older than {@code maxAge}; see
     * {@link BalsaClient#read}.
     */
    public <R> CompletionStage<R> read(Query<R> query, Duration maxAge) {
        return ask(query, (group, bytes) -> group.read(bytes, maxAge));
    }

    /**
     * Queries all shards of a set in parallel, and returns their answers in shard order; for a single group, the list
     * has one answer. It fails if any shard fails. Each answer reflects every command that was acknowledged before the
     * call, but together they are not a consistent snapshot of the set.
     */
    public <R> CompletionStage<List<R>> readAll(Query<R> query) {
        return readAll(query, Consistency.LINEARIZABLE);
    }

    /** Like {@link #readAll(Query)}, but with the given consistency. */
    public <R> CompletionStage<List<R>> readAll(Query<R> query, Consistency consistency) {
        RequestFormat<Object, R> format = formatOf(query);
        byte[] bytes = format.encode(query);
        return groups.send(
                bytes.length,
                all -> all.askAll(group -> group.client()
                        .read(AllShardsQuery.of(bytes), consistency)
                        .thenApply(applied -> reply(format, bytes, applied, false))));
    }

    /**
     * Like {@link #read(Query)}, but waits until the query's {@code readyWhen} condition holds. It writes nothing to
     * the log. A query without a condition is refused.
     *
     * @param wait how long to wait; after that, the query is answered even if its condition does not hold
     */
    public <R> CompletionStage<R> await(Query<R> query, Duration wait) {
        RequestFormat<Object, R> format = formatOf(query);
        byte[] bytes = format.encode(query);
        return route(
                query,
                bytes,
                group -> group.encoded().await(bytes, wait, applied -> reply(format, bytes, applied, false)));
    }

    /**
     * Subscribes to the events that a reader has not confirmed. A new reader is added, and begins with the oldest event
     * that is kept. From then on the cluster keeps all events for it, until it confirms them or is {@link #removeReader
     * removed}. Most programs use {@link io.balsa.coordination.EventReader} instead.
     *
     * @param reader 1 to 63 letters, digits, dots, hyphens and underscores, and the same at each start. A state machine
     *     has at most 100 readers
     * @param type the record that the state machine emits, or a sealed interface of all its records. For a part of that
     *     interface, such as one record, the subscription passes over the other events, and confirms them itself
     * @throws IllegalArgumentException when the name or the type is invalid
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type) {
        return subscriptions(reader, type).apply(Bookmarks.CONFIRMED);
    }

    /**
     * Like {@link #events(String, Class, String)}, but with a bare position, which does not identify its source. It is
     * refused if the cluster does not know the reader and it would skip events, unless it is the newest one from the
     * last call of {@link #readers}.
     *
     * @param after the position of the last event that it has handled; 0 before the first
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type, long after) {
        if (after < 0) {
            throw new IllegalArgumentException("no event has the position " + after + ": give 0 before the first");
        }
        return subscriptions(reader, type).apply(Bookmarks.of(new Bookmark(after, Bookmark.NO_SOURCE)));
    }

    /**
     * Like {@link #events(String, Class)}, but for a reader that stores its progress together with its results, and so
     * handles each event exactly once. The events up to the bookmark count as confirmed.
     *
     * @param bookmark the {@link Event#bookmark} of the last event that it has handled; "0" before the first
     * @throws IllegalArgumentException when it is not a valid bookmark
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type, String bookmark) {
        return subscriptions(reader, type).apply(Bookmarks.parse(bookmark));
    }

    private <E> Function<Bookmarks, EventSubscription<E>> subscriptions(String reader, Class<E> type) {
        return subscriptions(reader, type, bytes -> {});
    }

    /**
     * Checks the name and the type, and returns what subscribes after a bookmark. Once a group has known the reader, a
     * later subscription does not add it again, which could skip events.
     *
     * @param onRead gets the size of each event in bytes, even if it is of another type
     */
    @InternalApi
    public <E> Function<Bookmarks, EventSubscription<E>> subscriptions(
            String reader, Class<E> type, IntConsumer onRead) {
        String name = new EffectRequest.RemoveReader(reader).reader();
        WantedEvents<E> wanted = new WantedEvents<>(type, codecs, onRead);
        Set<Group> known = ConcurrentHashMap.newKeySet();
        return after -> {
            BiFunction<Group, Bookmark, GroupEvents<E>> inGroup = (group, own) ->
                    new GroupEvents<>(group.client(), name, () -> register(group, name, own, known), wanted);
            return new EventSubscription<>(
                    set.isEmpty()
                            ? inGroup.apply(onlyGroup(), after.only())
                            : new SetEvents<>(
                                    client,
                                    after,
                                    () -> checked(name, after, known.isEmpty())
                                            .thenApply(all ->
                                                    all.map((shard, group) -> inGroup.apply(group, after.in(shard)))),
                                    known.isEmpty()));
        };
    }

    /** Refuses a foreign bookmark before any shard adds the reader, and keeps events for it. */
    private CompletionStage<PerShard<Group>> checked(String reader, Bookmarks after, boolean isFirst) {
        return groups.send(CompletableFuture::completedFuture).thenCompose(all -> {
            Bookmarks fitted = ReaderRequests.fitted(after, all.count());
            return isFirst
                    ? all.askEach((shard, group) -> Polling.orIfDown(
                                    client, group.readers().requireSource(reader, fitted.in(shard)), null))
                            .thenApply(own -> all)
                    : CompletableFuture.completedFuture(all);
        });
    }

    private CompletionStage<Long> register(Group group, String reader, Bookmark after, Set<Group> known) {
        ReaderRequests requests = group.readers();
        CompletionStage<Void> exists =
                known.contains(group) ? requests.requireKnown(reader) : CompletableFuture.completedFuture(null);
        return exists.thenCompose(still -> !after.hasSource() && after.position() == shownPosition
                        ? requests.registerUnchecked(reader, after.position())
                        : requests.register(reader, after, false))
                .thenApply(position -> {
                    known.add(group);
                    return position;
                });
    }

    /** Does {@link ReaderRequests#reportStuck} in some shards, or in the only group. */
    @InternalApi
    public void reportStuck(String reader, IntPredicate shards, long position, String problem) {
        groups.send(CompletableFuture::completedFuture)
                .thenAccept(all -> IntStream.range(0, all.count())
                        .filter(shards)
                        .forEach(shard -> all.get(shard).readers().reportStuck(reader, position, problem)));
    }

    /** Returns the name of the set; empty for a single group. */
    @InternalApi
    public Optional<String> set() {
        return set;
    }

    /** Returns the name of the state machine; empty for the main one. */
    @InternalApi
    public Optional<String> machineName() {
        return client instanceof MachineClient named ? Optional.of(named.name()) : Optional.empty();
    }

    /** Returns the readers of the state machine's events, and the lag of each. For a set the numbers are sums. */
    public CompletionStage<Readers> readers() {
        return groups.send(all -> all.askAll(group -> group.readers().list()))
                .thenApply(Readers::sumOf)
                .thenApply(list -> {
                    shownPosition = set.isEmpty() ? list.newest() : 0;
                    return list;
                });
    }

    /** Removes a reader, and the events that were kept only for it. Returns whether it existed. */
    public CompletionStage<Boolean> removeReader(String reader) {
        String name = new EffectRequest.RemoveReader(reader).reader();
        return groups.send(
                        all -> all.changeEach((shard, group) -> group.readers().remove(name)))
                .thenApply(existed -> existed.contains(true));
    }

    /** Returns the connection of each shard, or of the only group. */
    @InternalApi
    public CompletionStage<PerShard<Connection>> groupConnections() {
        return groups.send(all -> CompletableFuture.completedFuture(
                all.map(group -> group.client().connection())));
    }

    /**
     * Returns what reads the commands of a type from their bytes in the log; see {@link RecordFormats#decodeIfKnown}.
     *
     * @throws IllegalArgumentException when the type is neither a command nor a sealed interface that permits one
     */
    @InternalApi
    public <C> Function<byte[], Optional<C>> commandDecoder(Class<C> type) {
        if (RecordFormats.recordsOf(type)
                .noneMatch(record -> record.isRecord() && Command.class.isAssignableFrom(record))) {
            throw new IllegalArgumentException(type.getName() + " is not a type of commands: give a record that"
                    + " implements Command, or a sealed interface that permits such records");
        }
        RecordFormats formats = RecordFormats.NONE.with(type, codecs, Codecs.Use.REQUEST);
        return bytes -> formats.decodeIfKnown(bytes).map(type::cast);
    }

    /** Returns the connection that this client uses. */
    @InternalApi
    public Connection connection() {
        return client.connection();
    }

    private <R> RequestFormat<Object, R> formatOf(Object request) {
        return RequestFormat.of(
                Objects.requireNonNull(request, "the command or query").getClass(), codecs);
    }

    private <R> CompletionStage<R> ask(Query<R> query, BiFunction<BalsaClient, byte[], CompletionStage<Applied>> send) {
        RequestFormat<Object, R> format = formatOf(query);
        byte[] bytes = format.encode(query);
        return route(
                query,
                bytes,
                group -> send.apply(group.client(), bytes)
                        .thenCompose(applied -> group.encoded().unlessWrongShard(false, bytes, applied))
                        .thenApply(applied -> reply(format, bytes, applied, false)));
    }

    private static <R> R reply(RequestFormat<?, R> format, byte[] request, Applied applied, boolean isCommand) {
        Optional<String> version = RequestFormat.refusedBy(applied.reply());
        if (version.isPresent()) {
            throw new RefusedException(Refusal.UNSUPPORTED, whyRefused(format, request, version.get()));
        }
        if (BuiltInReplies.isMalformed(applied.reply())) {
            throw new RefusedException(
                    isCommand ? Refusal.UNSUPPORTED : Refusal.FAILED_QUERY,
                    "not applied: this " + format.name() + " has reached the key-value store or the locks, which take"
                            + " no records; name its state machine with TypedClient.ofSet or with machine(name)");
        }
        try {
            return format.decodeReply(applied.reply());
        } catch (IOException e) {
            String problem = "the reply to " + format.name() + " cannot be read (" + firstLine(e)
                    + "); check that the client names the right machine, and has its newest records and enums";
            throw isCommand
                    ? new OutcomeUnknownException("it was applied at index " + applied.index() + ", but " + problem)
                    : new RefusedException(Refusal.FAILED_QUERY, problem);
        }
    }

    /** The nodes give no reason, because it would have to be the same on all. The client finds it out itself. */
    private static String whyRefused(RequestFormat<?, ?> format, byte[] request, String version) {
        try {
            format.decode(request, NameLookup.LISTED);
        } catch (IOException e) {
            return "not applied: "
                    + UnreadableRequest.unlistedName(e)
                            .orElseGet(() -> "this " + format.name() + " cannot be read back (" + firstLine(e)
                                    + "); no part of a request may be null: use Optional for a field");
        }
        return "not applied: the cluster runs version " + version + " of the state machine, which cannot read this "
                + format.name()
                + "; if a later version can, start all nodes with it (client.sh diagnose says why it waits)";
    }

    static String firstLine(IOException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
