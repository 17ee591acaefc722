package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Freshness;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.model.AllShardsQuery;
import io.balsa.model.ByteOrderMark;
import io.balsa.model.MachineAddress;
import io.balsa.show.Answer;
import io.balsa.show.JsonSyntax;
import io.balsa.show.machine.MachineRefusal.Kind;
import io.balsa.threads.Waits;
import io.balsa.typed.EncodedClient;
import io.balsa.typed.ReaderRequests;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.RoutingQuestion;
import io.balsa.typed.protocol.StashReply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The client of one typed machine, for requests in JSON. Its stages also fail with a {@link MachineRefusal}. */
@InternalApi
public final class JsonClient {
    /** The simple name of a record. It has no point, so it is never that of a request of Balsa's own. */
    private static final Pattern NAME = Pattern.compile("[\\p{L}_$][\\p{L}\\p{M}\\p{N}_$]{0,254}");

    private final Optional<String> machine;
    private final BalsaClient client;
    private final BalsaClient waiting;
    private final EncodedClient encoded;
    private final JsonMeanings meanings = new JsonMeanings(this::readBytes, System::nanoTime);
    private volatile boolean isTyped;

    /**
     * @param waiting the connection for queries that wait
     * @param machine empty for the main one
     * @throws MachineRefusal when no machine can have this name
     */
    public JsonClient(Connection connection, Connection waiting, Optional<String> machine) {
        this.machine = machine;
        try {
            this.client = machine.<BalsaClient>map(connection::machine).orElse(connection);
            this.waiting = machine.<BalsaClient>map(waiting::machine).orElse(waiting);
        } catch (IllegalArgumentException invalid) {
            throw new MachineRefusal(Kind.MALFORMED, invalid.getMessage());
        }
        this.encoded = new EncodedClient(this.waiting);
    }

    /**
     * Returns the bytes of a command or query.
     *
     * @param json empty for a record without fields
     * @throws MachineRefusal when the name or the JSON is malformed
     */
    public static byte[] request(String name, byte[] json) {
        if (!NAME.matcher(name).matches()) {
            throw new MachineRefusal(
                    Kind.MALFORMED,
                    "no request is called \"" + name
                            + "\": give the name of its record without package or outer class");
        }
        byte[] fields = json.length == 0 ? "{}".getBytes(UTF_8) : ByteOrderMark.strip(json);
        JsonSyntax.flawIn(fields).ifPresent(flaw -> {
            throw new MachineRefusal(Kind.MALFORMED, "this " + name + " is not valid JSON: " + flaw);
        });
        byte[] head = (name + " ").getBytes(UTF_8);
        return ByteBuffer.allocate(head.length + fields.length)
                .put(head)
                .put(fields)
                .array();
    }

    /** Returns the bytes that a connection takes for a command. Call {@link #requireTyped} before. */
    public CompletionStage<byte[]> command(byte[] request) {
        return meanings.of(request, true, Freshness.of(Consistency.LINEARIZABLE))
                .thenApply(this::addressed);
    }

    private byte[] addressed(byte[] request) {
        return machine.map(name -> MachineAddress.put(name, request)).orElse(request);
    }

    /**
     * Asks, once, whether the machine exists and is typed. Call it before a command: another machine might take the
     * bytes for one of its own, and one that is added later would find them in the log.
     */
    public CompletionStage<Void> requireTyped() {
        if (isTyped) {
            return CompletableFuture.completedFuture(null);
        }
        return client.await(new Explanation(true, new byte[0]).encode(), Duration.ZERO)
                .exceptionally(failure -> {
                    throw explained(failure);
                })
                .thenAccept(answer -> {
                    if (Explanation.reasonIn(answer.reply()).isEmpty() && !EncodedClient.isRefusal(answer.reply())) {
                        throw notTyped();
                    }
                    isTyped = true;
                });
    }

    private RuntimeException explained(Throwable failure) {
        Optional<Refusal> refusal = refusalIn(failure);
        if (refusal.equals(Optional.of(Refusal.UNSUPPORTED)) && machine.isPresent()) {
            return noMachine();
        } else if (wrapped(failure).getCause() instanceof UnavailableException silence && machine.isPresent()) {
            return new UnavailableException(silence.getMessage() + "; requests for " + machine.get()
                    + " also wait while only some nodes have it, which the status shows as machines-differ");
        }
        return refusal.equals(Optional.of(Refusal.FAILED_QUERY)) ? notTyped() : wrapped(failure);
    }

    private static Optional<Refusal> refusalIn(Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        return cause instanceof RefusedException refused ? Optional.of(refused.refusal()) : Optional.empty();
    }

    private static CompletionException wrapped(Throwable failure) {
        return failure instanceof CompletionException known ? known : new CompletionException(failure);
    }

    private MachineRefusal noMachine() {
        return new MachineRefusal(Kind.NO_MACHINE, "the nodes have no state machine called " + machine.orElseThrow());
    }

    private MachineRefusal notTyped() {
        return new MachineRefusal(
                Kind.NOT_TYPED,
                machine.map(name -> "the state machine " + name).orElse("the main state machine")
                        + " is not a typed one, so it takes no records and has no events");
    }

    /** Does {@link EncodedClient#replyTo}. */
    public CompletableFuture<Applied> replyTo(CompletionStage<Applied> sent, boolean mayBeRepeated) {
        return encoded.replyTo(sent, mayBeRepeated);
    }

    /** Takes a command from the stash if it is there, and completes when the cluster has done that. */
    public CompletionStage<?> withdraw(CompletionStage<Applied> sent) {
        return sent.thenCompose(first -> StashReply.in(first.reply())
                .map(stashed -> client.submit(new EffectRequest.Release(List.of(stashed.ticket())).encode()))
                .orElse(sent));
    }

    /** Sends a query, which needs no leader if it may be stale. */
    public CompletionStage<Applied> read(byte[] query, Freshness freshness) {
        return meanings.of(query, false, freshness).thenCompose(clear -> readBytes(clear, freshness));
    }

    /** Does {@link #read} for one shard's part of a query to all shards, whatever its routing key is. */
    CompletionStage<Applied> readAsOneOfAll(byte[] query, Freshness freshness) {
        return meanings.of(query, false, freshness)
                .thenCompose(clear -> readBytes(AllShardsQuery.of(clear), freshness));
    }

    private CompletionStage<Applied> readBytes(byte[] query, Freshness freshness) {
        return client.connection().read(addressed(query), freshness);
    }

    /** Returns the name of the state machine; empty for the main one. */
    Optional<String> name() {
        return machine;
    }

    /** Asks any replica for the routing key of a request, and the leader if that has none, because it may be behind. */
    CompletionStage<byte[]> routingKey(RoutingQuestion question) {
        byte[] query = question.encode();
        return readBytes(query, Freshness.of(Consistency.STALE))
                .thenCompose(first -> RoutingQuestion.keyIn(first.reply()).isPresent()
                        ? CompletableFuture.completedFuture(first)
                        : client.read(query))
                .exceptionally(failure -> {
                    throw explained(failure);
                })
                .thenApply(
                        answer -> RoutingQuestion.keyIn(answer.reply()).orElseThrow(() -> withoutKey(answer.reply())));
    }

    private MachineRefusal withoutKey(byte[] reply) {
        Optional<String> reason = Explanation.reasonIn(reply);
        return reason.isPresent() ? unreadable(reason) : notTyped();
    }

    /** Sends a query that waits for its condition. */
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        return meanings.of(query, false, Freshness.of(Consistency.LINEARIZABLE))
                .thenCompose(clear -> awaitBytes(clear, wait));
    }

    private CompletionStage<Applied> awaitBytes(byte[] query, Duration wait) {
        return encoded.await(query, wait, answer -> answer).exceptionally(failure -> {
            throw refusalIn(failure).equals(Optional.of(Refusal.UNSUPPORTED))
                    ? new MachineRefusal(
                            Kind.MALFORMED, wrapped(failure).getCause().getMessage())
                    : wrapped(failure);
        });
    }

    /** Turns the reply to a request into an answer. If it is a refusal, the machine is asked for the reason. */
    public CompletionStage<Answer> answer(byte[] request, boolean isCommand, Applied applied) {
        if (machine.isPresent() && MachineAddress.isUnknown(applied.reply())) {
            throw noMachine();
        } else if (EncodedClient.isRefusal(applied.reply())) {
            return client.read(new Explanation(isCommand, request).encode()).handle((why, failure) -> {
                throw unreadable(Optional.ofNullable(why).flatMap(known -> Explanation.reasonIn(known.reply())));
            });
        }
        byte[] value = EncodedClient.valueIn(CutShort.unmarked(applied.reply()))
                .orElseThrow(() -> isCommand ? reused(applied) : notTyped());
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ok", true);
        json.put("index", applied.index());
        CutShort.in(applied.reply()).ifPresent(reason -> json.put("cutShort", reason.word()));
        String line = JsonText.put(json, "reply", value.length == 0 ? "null".getBytes(UTF_8) : value);
        return CompletableFuture.completedFuture(Answer.of(json, line));
    }

    private static MachineRefusal unreadable(Optional<String> reason) {
        String why = reason.map(known -> known.isEmpty()
                        ? "the machine can read it now, but not when it first got this request, or another with the"
                                + " same sequence"
                        : known)
                .orElse("the machine cannot read it; check the name and the fields of its record");
        return new MachineRefusal(Kind.UNREADABLE, "not applied: " + why);
    }

    private static MachineRefusal reused(Applied applied) {
        return new MachineRefusal(
                Kind.SEQUENCE_REUSED,
                "another command was sent with this sequence before, and applied at index " + applied.index());
    }

    /** Returns the requests of readers. Call {@link #requireTyped} before. */
    public ReaderRequests readers(boolean waits) {
        return new ReaderRequests(waits ? waiting : client);
    }

    /** Adds a reader. The list shows first that the machine has events, so a refusal means that it is full. */
    public CompletionStage<Long> addReader(String reader, Bookmark after) {
        ReaderRequests readers = readers(false);
        return readers.list()
                .thenCompose(list -> readers.register(reader, after, true).exceptionally(failure -> {
                    throw refusalIn(failure).equals(Optional.of(Refusal.UNSUPPORTED))
                            ? new MachineRefusal(
                                    Kind.TOO_MANY_READERS,
                                    wrapped(failure).getCause().getMessage())
                            : wrapped(failure);
                }));
    }

    /**
     * Returns the name of a reader.
     *
     * @throws MachineRefusal when no reader can have it
     */
    public static String reader(String name) {
        try {
            return new EffectRequest.RemoveReader(name).reader();
        } catch (IllegalArgumentException invalid) {
            throw new MachineRefusal(Kind.MALFORMED, invalid.getMessage());
        }
    }

    /**
     * Returns a bookmark or a position; that which the reader has confirmed for no text.
     *
     * @throws MachineRefusal when the text is neither
     */
    public static Bookmarks bookmark(Optional<String> text) {
        try {
            return text.map(Bookmarks::parse).orElse(Bookmarks.CONFIRMED);
        } catch (IllegalArgumentException invalid) {
            throw new MachineRefusal(Kind.MALFORMED, invalid.getMessage());
        }
    }
}
