package io.balsa.http.api;

import static io.balsa.http.handler.RouteInputs.IF_MATCH;
import static io.balsa.http.handler.RouteInputs.IF_NONE_MATCH;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Freshness;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Scope;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Routes for the values of the built-in key-value machine, byte for byte. The entity tag of a value is a hash of it, so
 * a client can make a write depend on the value that it has read, and nothing else has to be stored.
 */
@InternalApi
public record KeyValueRoutes(Gateway gateway, WaitingRequests waiting, int maxValueBytes) {
    private static final String PATH = "/api/v1/kv/{key}";

    public List<Route> routes() {
        return List.of(
                Route.get(Scope.GROUP, PATH, this::get)
                        .withParameters("consistency", "maxAge", "maxAgeMs", "after", PrefixRoutes.GENERATION, "wait")
                        .withHeaders(IF_MATCH, IF_NONE_MATCH),
                Route.put(Scope.GROUP, PATH, this::put)
                        .withParameters("ttl")
                        .withHeaders(IF_MATCH, IF_NONE_MATCH, IdempotencyKey.HEADER)
                        .withBody(),
                Route.delete(Scope.GROUP, PATH, this::delete).withHeaders(IdempotencyKey.HEADER));
    }

    private CompletionStage<HttpResponse> get(RoutedRequest routed) {
        byte[] key = key(routed);
        byte[] query = new KvQuery.Get(key).encode();
        Freshness freshness = freshness(routed);
        return changed(routed, key)
                .thenCompose(change -> waiting.read(routed, () -> gateway.read(query, freshness)))
                .thenApply(applied -> {
                    byte[] value = KvReplies.answer(applied).value();
                    String tag = EntityTags.tag(value);
                    if (EntityTags.of(routed, IF_MATCH)
                            .filter(tags -> !tags.matchStrongly(tag))
                            .isPresent()) {
                        throw HttpProblem.of(ProblemType.MISMATCH, "the value has the tag " + tag);
                    }
                    boolean known = EntityTags.of(routed, IF_NONE_MATCH)
                            .filter(tags -> tags.matchWeakly(tag))
                            .isPresent();
                    HttpResponse response = known ? Responses.empty(Responses.NOT_MODIFIED) : Responses.octets(value);
                    return Responses.at(applied.index(), Responses.with(response, "ETag", tag));
                });
    }

    /** Waits until the key has changed, or the client has waited long enough. Then it gets an ordinary answer. */
    private CompletionStage<?> changed(RoutedRequest routed, byte[] key) {
        long generation = PrefixRoutes.generation(routed);
        OptionalLong after = WaitingRequests.after(routed);
        if (after.isEmpty()) {
            return CompletableFuture.completedFuture(after);
        }
        if (routed.query("consistency")
                .filter(word -> !word.equals("linearizable"))
                .isPresent()) {
            throw HttpProblem.badRequest("after is for consistency=linearizable");
        }
        return PrefixRoutes.awaitChanges(
                gateway,
                waiting,
                routed,
                new KvQuery.ChangesInGeneration(new KvQuery.Changes(key, false, after.getAsLong(), 1), generation));
    }

    static Freshness freshness(RoutedRequest routed) {
        Consistency consistency = consistency(routed.query("consistency").orElse("linearizable"));
        Optional<Duration> maxAge = maxAge(routed);
        if (maxAge.isPresent() && consistency != Consistency.STALE) {
            throw HttpProblem.badRequest("maxAge or maxAgeMs is for consistency=stale");
        }
        return maxAge.map(Freshness::within).orElseGet(() -> Freshness.of(consistency));
    }

    private static Optional<Duration> maxAge(RoutedRequest routed) {
        Optional<Duration> maxAge = routed.query("maxAge").map(text -> RoutedRequest.positive("maxAge", text));
        OptionalLong millis = routed.number("maxAgeMs", 1);
        if (maxAge.isPresent() && millis.isPresent()) {
            throw HttpProblem.badRequest("maxAge and maxAgeMs are the same limit; give one of them");
        }
        return millis.isPresent() ? Optional.of(Duration.ofMillis(millis.getAsLong())) : maxAge;
    }

    private static Consistency consistency(String word) {
        return switch (word) {
            case "linearizable" -> Consistency.LINEARIZABLE;
            case "lease" -> Consistency.LEASE;
            case "stale" -> Consistency.STALE;
            default -> throw HttpProblem.badRequest("consistency must be linearizable, lease or stale");
        };
    }

    private CompletionStage<HttpResponse> put(RoutedRequest routed) {
        byte[] key = key(routed);
        Optional<IdempotencyKey> idempotencyKey = IdempotencyKey.of(routed);
        OptionalLong ttl = ValueWrite.ttlMillis(routed.query("ttl"), idempotencyKey.isPresent());
        Optional<String> match = routed.header(IF_MATCH);
        boolean absent = isOnlyIfAbsent(routed);
        match.ifPresent(tag -> requireTag(tag, idempotencyKey.isPresent() || absent));
        return routed.body().thenCompose(value -> {
            requireFits(value);
            ValueWrite write = new ValueWrite(key, value, ttl);
            if (match.isPresent()) {
                return replace(write, match.get());
            }
            KvCommand command = absent ? write.commandIf(Optional.empty()) : write.command();
            return submit(idempotencyKey, command, Optional.of(value));
        });
    }

    /**
     * Replaces the value with this tag. The state machine compares values, not tags, so this method reads the value
     * first; the compare-and-set fails if the value changes in between.
     */
    private CompletionStage<HttpResponse> replace(ValueWrite write, String tag) {
        return gateway.read(new KvQuery.Get(write.key()).encode(), Consistency.LINEARIZABLE)
                .thenCompose(applied -> {
                    KvReply present = KvReplies.decoded(() -> KvReply.decode(applied.reply()));
                    if (!present.isOk() || !EntityTags.tag(present.value()).equals(tag)) {
                        throw HttpProblem.of(ProblemType.MISMATCH, "the value has another tag, or there is none");
                    }
                    requireBothFit(present.value(), write.value());
                    KvCommand command = write.commandIf(Optional.of(present.value()));
                    return submit(Optional.empty(), command, Optional.of(write.value()));
                })
                .exceptionally(failure -> {
                    throw goneIsMismatch(HttpProblem.of(failure));
                });
    }

    /** Reports a value that was deleted since it was read as a mismatch too. */
    private static HttpProblem goneIsMismatch(HttpProblem problem) {
        return problem.type() == ProblemType.NO_SUCH_KEY
                ? HttpProblem.of(ProblemType.MISMATCH, "the value is gone")
                : problem;
    }

    private CompletionStage<HttpResponse> delete(RoutedRequest routed) {
        return submit(IdempotencyKey.of(routed), new KvCommand.Delete(key(routed)), Optional.empty());
    }

    private CompletionStage<HttpResponse> submit(
            Optional<IdempotencyKey> idempotencyKey, KvCommand command, Optional<byte[]> value) {
        return gateway.submit(idempotencyKey, command).thenApply(applied -> {
            Optional<KvReply.Written> written = KvReplies.written(applied, command.encode());
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("ok", true);
            json.put("index", applied.index());
            boolean created = written.filter(KvReply.Written::created).isPresent();
            HttpResponse response = Responses.json(created ? Responses.CREATED : Responses.OK, json);
            // A node of an earlier version does not say whether this value or another with the same key was stored: no
            // tag.
            return value.filter(now -> written.isPresent() || idempotencyKey.isEmpty())
                    .map(now -> Responses.with(response, "ETag", EntityTags.tag(now)))
                    .orElse(response);
        });
    }

    private static boolean isOnlyIfAbsent(RoutedRequest routed) {
        Optional<String> none = routed.header(IF_NONE_MATCH);
        if (none.isPresent() && !none.get().equals(EntityTags.ANY)) {
            throw HttpProblem.of(ProblemType.UNSUPPORTED_PRECONDITION, "a write supports only * in If-None-Match");
        }
        return none.isPresent();
    }

    /**
     * Refuses tags that a write cannot check. With an {@code Idempotency-Key}, a repeated request could not tell
     * whether the value was changed by its first attempt or by another client.
     */
    private static void requireTag(String tag, boolean hasOtherHeaders) {
        if (hasOtherHeaders) {
            throw HttpProblem.of(
                    ProblemType.UNSUPPORTED_PRECONDITION,
                    "If-Match cannot be combined with If-None-Match or Idempotency-Key; the op cas of"
                            + " /api/v1/commands can be combined with the latter");
        }
        if (!tag.matches("\"[^\",]*\"")) {
            throw HttpProblem.of(
                    ProblemType.UNSUPPORTED_PRECONDITION,
                    "If-Match must be exactly one ETag, that of the value that was read");
        }
    }

    private void requireFits(byte[] value) {
        if (value.length > maxValueBytes) {
            throw HttpProblem.of(
                    ProblemType.TOO_LARGE, value.length + " bytes, more than raft.max-command-size " + maxValueBytes);
        }
    }

    /** Checks the size of a compare-and-set, which carries both the present and the new value. */
    private void requireBothFit(byte[] present, byte[] value) {
        if (present.length + value.length > maxValueBytes) {
            throw HttpProblem.of(
                    ProblemType.TOO_LARGE,
                    "with If-Match the present value counts too: " + present.length + " + " + value.length
                            + " bytes, more than raft.max-command-size " + maxValueBytes);
        }
    }

    private static byte[] key(RoutedRequest routed) {
        return key(routed.word("key"));
    }

    static byte[] key(String text) {
        byte[] key = text.getBytes(StandardCharsets.UTF_8);
        if (key.length == 0 || key.length > KvCommand.MAX_KEY_BYTES) {
            throw HttpProblem.badRequest("a key has from 1 to " + KvCommand.MAX_KEY_BYTES + " bytes");
        }
        return key;
    }
}
