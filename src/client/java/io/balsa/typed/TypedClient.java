package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.KeptSession;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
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

    private TypedClient(BalsaClient client, EncodedClient encoded, Codecs codecs) {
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
        return new TypedClient(client, new EncodedClient(Objects.requireNonNull(client, "client")), codecs);
    }

    /**
     * Returns a client of the same machine whose commands belong to a session. When this process dies, the machine
     * learns of it after the session's time to live. A connection's own session ends only when the connection is
     * closed, or after {@code raft.session.expire-after} without a command.
     *
     * @throws IllegalArgumentException when the session was opened in another group than that of this client
     */
    public TypedClient in(KeptSession session) {
        return new TypedClient(client, encoded.in(Objects.requireNonNull(session, "session")), codecs);
    }

    /**
     * Commits and applies a command, exactly once, and returns its reply. If the machine stashes the command, the stage
     * completes when the machine answers, at the latest after the wait that the handler has named. Cancel it to take
     * the command from the stash; a reply that the machine has just given is then lost.
     */
    public <R> CompletionStage<R> submit(Command<R> command) {
        RequestFormat<Object, R> format = formatOf(command);
        byte[] bytes = format.encode(command);
        return encoded.submit(bytes, applied -> reply(format, bytes, applied, true));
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
     * @param wait at most five minutes; after that the query is answered although its condition does not hold. So is
     *     one that finds {@code raft.max-pending-reads} others waiting, so pause before you repeat it
     */
    public <R> CompletionStage<R> await(Query<R> query, Duration wait) {
        return ask(query, bytes -> encoded.await(bytes, wait));
    }

    /**
     * Subscribes to the events that a reader has not confirmed. A new reader is added, and begins with the oldest event
     * that is kept. From then on the cluster keeps all events for it, until it confirms them or is {@link #removeReader
     * removed}.
     *
     * @param reader 1 to 63 letters, digits, points, hyphens and underscores, and the same at each start. A machine has
     *     at most 100 readers
     * @param type a record, or a sealed interface of all records that the machine emits
     * @throws IllegalArgumentException when the name or the type does not fit
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type) {
        return subscribe(reader, type, EffectRequest.CONFIRMED);
    }

    /**
     * Does {@link #events(String, Class)} for a reader that stores its position together with its results, and so
     * handles each event exactly once. The position counts as confirmed.
     *
     * @param after the position of the last event that it has handled; 0 before the first
     */
    public <E> EventSubscription<E> events(String reader, Class<E> type, long after) {
        if (after < 0) {
            throw new IllegalArgumentException("no event has the position " + after + ": give 0 before the first");
        }
        return subscribe(reader, type, after);
    }

    private <E> EventSubscription<E> subscribe(String reader, Class<E> type, long after) {
        RecordFormats formats = RecordFormats.NONE.with(type, codecs, Codecs.Use.VALUE);
        return new EventSubscription<>(client, reader, after, event -> type.cast(formats.decode(event)));
    }

    /** Returns the readers of the machine's events, and how far each is behind. */
    public CompletionStage<Readers> readers() {
        return new ReaderRequests(client).list();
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
