package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.JsonQuestion;
import io.balsa.typed.protocol.JsonQuestion.Meaning;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Finds the bytes to send for a request in JSON. Only the state machine has its record, so a replica is asked. */
final class JsonMeanings {
    /** How long it is remembered that a record has no dates. The next version of the state machine may add one. */
    private static final long REMEMBERED_NANOS = Duration.ofSeconds(1).toNanos();

    /** A number such as 1250.0 or 1.25e3, which may be meant for a whole number. */
    private static final Pattern MAY_BE_WHOLE = Pattern.compile("[:,\\[]\\s*+-?\\d++(\\.0++(?!\\d)|(\\.\\d++)?[eE])");

    private final BiFunction<byte[], Freshness, CompletionStage<Applied>> replicas;
    private final LongSupplier nanos;

    /** When each record was found to have no dates. It has only names that the state machine knows. */
    private final Map<String, Long> withoutDates = new ConcurrentHashMap<>();

    JsonMeanings(BiFunction<byte[], Freshness, CompletionStage<Applied>> replicas, LongSupplier nanos) {
        this.replicas = replicas;
        this.nanos = nanos;
    }

    /**
     * Returns the request as a Java client would send it.
     *
     * <p>For a request that cannot be read, it returns one that every version refuses. So the command still uses its
     * sequence, and the repetition of a command that was applied gets the first reply.
     *
     * @param freshness of the replica that may refuse the request. Any other one may lack the newest version
     */
    CompletionStage<byte[]> of(byte[] request, boolean isCommand, Freshness freshness) {
        String text = new String(request, UTF_8);
        String name = text.substring(0, text.indexOf(' '));
        long now = nanos.getAsLong();
        if (now - withoutDates.getOrDefault(name, now - REMEMBERED_NANOS) < REMEMBERED_NANOS
                && !MAY_BE_WHOLE.matcher(text).find()) {
            return CompletableFuture.completedFuture(request);
        }
        byte[] question = new JsonQuestion(new Explanation(isCommand, request)).encode();
        return replicas.apply(question, Freshness.of(Consistency.STALE))
                .thenCompose(first -> isUnreadable(first)
                        ? replicas.apply(question, freshness)
                        : CompletableFuture.completedFuture(first))
                .thenApply(answer -> isUnreadable(answer)
                        ? (name + " null").getBytes(UTF_8)
                        : Meaning.in(answer.reply())
                                .map(meaning -> remembered(name, meaning, now))
                                .orElse(request));
    }

    private static boolean isUnreadable(Applied answer) {
        return Explanation.reasonIn(answer.reply()).isPresent();
    }

    private byte[] remembered(String name, Meaning meaning, long askedAt) {
        if (meaning.hasDates()) {
            withoutDates.remove(name);
        } else {
            withoutDates.put(name, askedAt);
        }
        return meaning.request();
    }
}
