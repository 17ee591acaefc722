package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.client.KeptSession;
import io.balsa.client.RefusedException;
import io.balsa.kv.KeyRouting;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.KvReply.Listed;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Sends commands and queries to the key-value machine. */
final class KeyClient {
    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE);

    private final Context context;

    /** The open queries of {@link #awaitTogether}. */
    private final Map<Asked, CompletionStage<Applied>> together = new ConcurrentHashMap<>();

    private final Map<Context.Group, ChangeFeeds> feeds = new ConcurrentHashMap<>();

    private record Asked(Context.Group group, ByteBuffer query) {}

    KeyClient(Context context) {
        this.context = context;
    }

    Context context() {
        return context;
    }

    Operation<KvReply> submit(KvCommand command) {
        byte[] encoded = command.encode();
        byte[] key = context.isOfSet() ? KeyRouting.keyOf(command) : command.key();
        return Operation.write(
                        context.ofProgram(),
                        () -> context.groups()
                                .send(
                                        encoded.length,
                                        all -> all.ofName(key).keys().submit(encoded)))
                .map(KeyClient::checked);
    }

    /** Submits a command in the session of this process, so that the value can end with it. */
    Operation<KvReply> submitInSession(KvCommand command) {
        return Operation.write(
                        context.ofProgram(),
                        () -> context.sessionFor(command.key()).thenCompose(session -> submit(session, command)))
                .map(KeyClient::checked);
    }

    static CompletionStage<Applied> submit(KeptSession session, KvCommand command) {
        return session.machine(Context.KEYS).submit(command.encode());
    }

    Operation<KvReply> query(KvQuery.Get query) {
        return context.reading(() -> context.inGroupOf(query.key(), group -> ask(group, query)));
    }

    private static CompletionStage<KvReply> ask(Context.Group group, KvQuery query) {
        return group.keys().read(query.encode()).thenApply(Applied::reply).thenApply(KeyClient::checked);
    }

    /** Reads all pairs with a prefix, from all groups that may have some. */
    CompletionStage<List<Listed>> scan(byte[] prefix) {
        return context.groups()
                .send(all ->
                        copy(new ConsistentScan(all.map(KeyClient::storeOf), prefix, ConsistentScan.Purpose.LIST)));
    }

    static ConsistentScan.Group storeOf(Context.Group group) {
        return query -> group.keys().read(query);
    }

    /** Returns the result of a scan, in memory and in the order of the keys. */
    static CompletionStage<List<Listed>> copy(ConsistentScan scan) {
        return drain(scan, new ArrayList<>(), new TreeMap<>(Arrays::compareUnsigned));
    }

    private static CompletionStage<List<Listed>> drain(
            ConsistentScan scan, List<Listed> pairs, Map<byte[], Optional<Listed>> corrections) {
        return scan.next().thenCompose(part -> {
            if (part.startsOver()) {
                return copy(scan);
            }
            pairs.addAll(part.pairs());
            part.corrections().forEach(correction -> corrections.put(correction.key(), correction.pair()));
            if (!part.isLast()) {
                return drain(scan, pairs, corrections);
            }
            pairs.removeIf(pair -> corrections.containsKey(pair.key()));
            corrections.values().forEach(pair -> pair.ifPresent(pairs::add));
            pairs.sort(Comparator.comparing(Listed::key, Arrays::compareUnsigned));
            return CompletableFuture.completedFuture(pairs);
        });
    }

    /** Asks, and waits for a change. The answer has the last index that was applied to the queried state. */
    static CompletionStage<Applied> await(Context.Group group, KvQuery query, Duration wait) {
        return group.keys().await(query.encode(), wait);
    }

    /**
     * Does {@link #await}, or shares the answer of an equal query that is open. That answer may be older than this
     * call, so the query must ask for the changes after an index that the caller knows.
     */
    CompletionStage<Applied> awaitTogether(Context.Group group, KvQuery.ChangesInGeneration query, Duration wait) {
        byte[] encoded = query.encode();
        Asked open = new Asked(group, ByteBuffer.wrap(encoded));
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletionStage<Applied> answer = together.computeIfAbsent(
                open,
                absent -> first.thenCompose(go -> wait.isZero()
                                ? group.keys().await(encoded, wait)
                                : group.keys().follow(encoded, wait))
                        .whenComplete((applied, failure) -> together.remove(open)));
        first.complete(null); // only now, because an answer at once must find its entry in the map
        return answer;
    }

    ChangeFeeds feedsOf(Context.Group shard) {
        return feeds.computeIfAbsent(
                shard,
                first -> new ChangeFeeds((query, wait) -> shard.keys().follow(query.encode(), wait), context.timers()));
    }

    /**
     * Returns a time to live in milliseconds.
     *
     * @throws IllegalArgumentException when it is less than one millisecond
     */
    static long millis(Duration timeToLive) {
        if (timeToLive.compareTo(SHORTEST) < 0) {
            throw new IllegalArgumentException("a time to live of " + timeToLive + " is less than a millisecond");
        }
        return timeToLive.compareTo(LONGEST) < 0 ? timeToLive.toMillis() : Long.MAX_VALUE;
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    static KvReply checked(Applied applied) {
        return checked(applied.reply());
    }

    /** Decodes a reply. Throws an exception when the machine has refused the command or query. */
    private static KvReply checked(byte[] bytes) {
        KvReply reply = Decoding.trusted(() -> KvReply.decode(bytes));
        if (reply.isOfForeignTag()) {
            throw RefusedException.foreignTag();
        }
        return switch (reply.status()) {
            case OK, NOT_FOUND, MISMATCH -> reply;
            case TOO_LARGE ->
                throw new IllegalArgumentException("a key has more than " + KvCommand.MAX_KEY_BYTES + " bytes");
            case NOT_A_NUMBER -> throw new ArithmeticException("the value is not a 64-bit integer, or the sum is not");
            case MALFORMED -> throw new IllegalArgumentException("a key is empty, or a time to live is negative");
        };
    }
}
