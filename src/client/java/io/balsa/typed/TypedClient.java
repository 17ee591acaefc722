package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.MachineClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The client of a {@link TypedMachine} or a {@link TypedDiskMachine}. It needs only the records of the commands and
 * queries, not the machine. Keep one for each machine: it frees the replies to stashed commands in batches.
 *
 * <p>Its requests end as those of a {@link BalsaClient} do. A request that the running version of the machine cannot
 * read fails with a {@link RefusedException} that says why. A method throws an {@link IllegalArgumentException} when
 * the request cannot be encoded, or would reach its handler as another value.
 */
public final class TypedClient {
    private final BalsaClient client;
    private final EncodedClient encoded;
    private final Codecs codecs;
    private final boolean hasStrictWaits;

    /** The newest position that {@link #readers} has returned, which therefore is one of this state machine. */
    private volatile long shownPosition;

    private TypedClient(BalsaClient client, EncodedClient encoded, Codecs codecs, boolean hasStrictWaits) {
        this.hasStrictWaits = hasStrictWaits;
        this.client = client;
        this.encoded = encoded;
        this.codecs = Objects.requireNonNull(codecs, "codecs");
    }

    /** Asks the main machine of a node or connection, or the one that {@link BalsaClient#machine} has named. */
    public static TypedClient of(BalsaClient client) {
        return of(client, Codecs.jackson());
    }

    /** Does {@link #of(BalsaClient)} for a machine that has other codecs than the default. */
    public static TypedClient of(BalsaClient client, Codecs codecs) {
        return new TypedClient(client, new EncodedClient(Objects.requireNonNull(client, "client")), codecs, false);
    }

    /**
     * Returns a client of the same machine whose commands belong to a session. When this process dies, the machine
     * learns of it after the session's time to live. A connection's own session ends only when the connection is
     * closed, or after {@code raft.session.expire-after} without a command.
     *
     * @throws IllegalArgumentException when the session was opened in another group than that of this client
     */
    public TypedClient in(KeptSession session) {
        return new TypedClient(client, encoded.in(Objects.requireNonNull(session, "session")), codecs, hasStrictWaits);
    }

    /**
     * Returns a client whose stashed commands fail with a {@link WaitCutShortException} when their wait ends early: the
     * stash is full, for example, or the wait is longer than an hour. Any other client then gets the same reply as at
     * the end of the wait. It needs format level 6.
     */
    public TypedClient withStrictWaits() {
        return new TypedClient(client, encoded, codecs, true);
    }

    /**
     * Commits and applies a command, exactly once, and returns its reply. If the machine stashes the command, the stage
     * completes when the machine answers, at the latest after the wait that the handler has named. Cancel it to take
     * the command from the stash; a reply that the machine has just given is then lost.
     */
    public <R> CompletionStage<R> submit(Command<R> command) {
        RequestFormat<Object, R> format = formatOf(command);
        byte[] bytes = format.encode(command);
        return encoded.submit(bytes, applied -> reply(format, bytes, unmarked(applied), true));
    }

    private Applied unmarked(Applied applied) {
        Optional<CutShort> reason = CutShort.in(applied.reply());
        if (reason.isPresent() && hasStrictWaits) {
            throw new WaitCutShortException(reason.get());
        }
        return reason.isEmpty() ? applied : new Applied(applied.index(), CutShort.unmarked(applied.reply()));
    }

    /** Queries the machine. The answer includes every command that was acknowledged before. */
    public <R> CompletionStage<R> read(Query<R> query) {
        return ask(query, client::read);
    }

    /** Does {@link #read(Query)} with another guarantee. */
    public <R> CompletionStage<R> read(Query<R> query, Consistency consistency) {
        return ask(query, bytes -> client.read(bytes, consistency));
    }

    /** Does {@link #read(Query)} on any node whose state is at most so old; see {@link BalsaClient#read}. */
    public <R> CompletionStage<R> read(Query<R> query, Duration maxAge) {
        return ask(query, bytes -> client.read(bytes, maxAge));
    }

    /**
     * Does {@link #read(Query)} as soon as the condition holds that the machine has given with {@code readyWhen}. It
     * writes nothing to the log. A query without a condition is refused.
     *
     * @param wait after it the query is answered although its condition does not hold
     */
    public <R> CompletionStage<R> await(Query<R> query, Duration wait) {
        RequestFormat<Object, R> format = formatOf(query);
        byte[] bytes = format.encode(query);
        return encoded.await(bytes, wait, applied -> reply(format, bytes, applied, false));
    }

    /**
     * Subscribes to the events that a reader has not confirmed. A new reader is added, and begins with the oldest event
     * that is kept. From then on the cluster keeps all events for it, until it confirms them or is {@link #removeReader
     * removed}. Most programs use {@link io.balsa.coordination.EventReader} instead.
     *
     * @param reader 1 to 63 letters, digits, points, hyphens and underscores, and the same at each start. A machine has
     *     at most 100 readers
     * @param type a record, or a sealed interface of all records that the machine emits
     * @throws IllegalArgumentException when the name or the type does not fit
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type) {
        return subscriptions(reader, type).apply(Bookmark.CONFIRMED);
    }

    /**
     * Does {@link #events(String, Class, String)} with a bare position, which says nothing of its source. It is refused
     * if the cluster does not know the reader, and it would skip events, unless it is the newest one from the last call
     * of {@link #readers}.
     *
     * @param after the position of the last event that it has handled; 0 before the first
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type, long after) {
        if (after < 0) {
            throw new IllegalArgumentException("no event has the position " + after + ": give 0 before the first");
        }
        return subscriptions(reader, type).apply(new Bookmark(after, Bookmark.NO_SOURCE));
    }

    /**
     * Does {@link #events(String, Class)} for a reader that stores its progress together with its results, and so
     * handles each event exactly once. The events up to the bookmark count as confirmed.
     *
     * @param bookmark the {@link Event#bookmark} of the last event that it has handled; "0" before the first
     * @throws IllegalArgumentException when it is not such a text
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type, String bookmark) {
        return subscriptions(reader, type).apply(Bookmark.parse(bookmark));
    }

    /** Checks the name and the type, and returns what subscribes after a bookmark. */
    @InternalApi
    public <E> Function<Bookmark, EventSubscription<E>> subscriptions(String reader, Class<E> type) {
        String name = new EffectRequest.RemoveReader(reader).reader();
        RecordFormats formats = RecordFormats.NONE.with(type, codecs, Codecs.Use.VALUE);
        return after -> new EventSubscription<>(
                client, name, () -> register(name, after), event -> type.cast(formats.decode(event)));
    }

    private CompletionStage<Long> register(String reader, Bookmark after) {
        ReaderRequests requests = new ReaderRequests(client);
        return !after.hasSource() && after.position() == shownPosition
                ? requests.registerUnchecked(reader, after.position())
                : requests.register(reader, after, false);
    }

    /** Returns the single requests of readers. */
    @InternalApi
    public ReaderRequests readerRequests() {
        return new ReaderRequests(client);
    }

    /** Returns the name of the state machine; empty for the main one. */
    @InternalApi
    public Optional<String> machineName() {
        return client instanceof MachineClient named ? Optional.of(named.name()) : Optional.empty();
    }

    /** Returns the readers of the machine's events, and how far each is behind. */
    public CompletionStage<Readers> readers() {
        return new ReaderRequests(client).list().thenApply(list -> {
            shownPosition = list.newest();
            return list;
        });
    }

    /** Removes a reader, and the events that were kept only for it. Returns whether it has existed. */
    public CompletionStage<Boolean> removeReader(String reader) {
        return new ReaderRequests(client).remove(reader);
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

    private <R> CompletionStage<R> ask(Query<R> query, Function<byte[], CompletionStage<Applied>> send) {
        RequestFormat<Object, R> format = formatOf(query);
        byte[] bytes = format.encode(query);
        return send.apply(bytes).thenApply(applied -> reply(format, bytes, applied, false));
    }

    private static <R> R reply(RequestFormat<?, R> format, byte[] request, Applied applied, boolean isCommand) {
        Optional<String> version = RequestFormat.refusedBy(applied.reply());
        if (version.isPresent()) {
            throw new RefusedException(Refusal.UNSUPPORTED, whyRefused(format, request, version.get()));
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
            format.decode(request);
        } catch (IOException e) {
            return "not applied: this " + format.name() + " cannot be read back (" + firstLine(e)
                    + "); no part of a request may be null: use Optional for a field";
        }
        return "not applied: the cluster runs version " + version + " of the state machine, which cannot read this "
                + format.name()
                + "; if a later version can, start all nodes with it (client.sh diagnose says why it waits)";
    }

    static String firstLine(IOException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
