package io.balsa.http.api;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvCommand.Kind;
import io.balsa.kv.KvReply;
import io.balsa.model.Scope;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The route that submits commands for keys and values, and commands that are bytes.
 *
 * @param keyValues whether the state machine is the built-in one, which alone takes commands in JSON
 */
@InternalApi
public record CommandRoutes(Gateway gateway, boolean keyValues) {
    static final String COMMANDS = "/api/v1/commands";

    private static final String EXPECTED = "expected";
    static final String RAW = "application/octet-stream";

    public List<Route> routes() {
        return List.of(Route.post(Scope.GROUP, COMMANDS, this::submit)
                .withHeaders(IdempotencyKey.HEADER)
                .withBody());
    }

    private CompletionStage<HttpResponse> submit(RoutedRequest routed) {
        Optional<IdempotencyKey> idempotencyKey = IdempotencyKey.of(routed);
        if (routed.mediaType().equals(RAW)) {
            return routed.body()
                    .thenCompose(command -> gateway.submit(idempotencyKey, command))
                    .thenApply(applied -> Responses.at(applied.index(), Responses.octets(applied.reply())));
        }
        if (!keyValues) {
            throw Route.otherMachine();
        }
        return command(routed, idempotencyKey.isPresent())
                .thenCompose(command ->
                        gateway.submit(idempotencyKey, command).thenApply(applied -> done(command, applied)));
    }

    static CompletionStage<KvCommand> command(RoutedRequest routed, boolean inSession) {
        return JsonBody.of(routed, "op", "key", "value", EXPECTED, "by", "text", "ttl", "if", "then")
                .thenApply(body -> command(body, inSession));
    }

    /**
     * @param inSession whether the command has a session, with which values can end
     */
    private static KvCommand command(JsonBody body, boolean inSession) {
        String op = body.text("op");
        KvCommand command = switch (kind(op)) {
            case PUT, PUT_EXPIRING, PUT_KEEPING_EXPIRY ->
                body.has(EXPECTED)
                        ? compareAndSet(body, inSession)
                        : value(body, inSession).command();
            case DELETE -> delete(body);
            case COMPARE_AND_SET -> compareAndSet(body, inSession);
            case INCREMENT -> new KvCommand.Increment(key(body), body.number("by", 1));
            case APPEND -> new KvCommand.Append(bytes(body.text("text")));
            case TRANSACTION -> transaction(body, inSession);
        };
        body.requireAllRead("op " + op);
        return command;
    }

    private static Kind kind(String op) {
        for (Kind kind : Kind.values()) {
            if (kind.verb().equals(op)) {
                return kind;
            }
        }
        List<String> ops = Stream.of(Kind.values()).map(Kind::verb).distinct().toList();
        int last = ops.size() - 1;
        throw HttpProblem.badRequest("op must be " + String.join(", ", ops.subList(0, last)) + " or " + ops.get(last));
    }

    private static ValueWrite value(JsonBody body, boolean inSession) {
        return new ValueWrite(
                key(body), bytes(body.text("value")), ValueWrite.ttlMillis(body.optionalText("ttl"), inSession));
    }

    private static KvCommand compareAndSet(JsonBody body, boolean inSession) {
        return value(body, inSession).commandIf(expected(body));
    }

    private static KvCommand delete(JsonBody body) {
        KvCommand delete = new KvCommand.Delete(key(body));
        return expected(body).isPresent()
                ? new KvCommand.Transaction(List.of(condition(body)), List.of(delete))
                : delete;
    }

    private static KvCommand.Condition condition(JsonBody body) {
        return new KvCommand.Condition(key(body), expected(body));
    }

    private static Optional<byte[]> expected(JsonBody body) {
        return body.optionalText(EXPECTED).map(CommandRoutes::bytes);
    }

    private static KvCommand transaction(JsonBody body, boolean inSession) {
        List<KvCommand.Condition> conditions = body.objects("if", CommandRoutes::condition, "key", EXPECTED);
        List<KvCommand> writes = body.objects("then", write -> write(write, inSession), "op", "key", "value", "ttl");
        int most = KvCommand.Transaction.MAX_PARTS;
        if (writes.isEmpty() || writes.size() > most || conditions.size() > most) {
            throw HttpProblem.badRequest("txn needs 1 to " + most + " writes in then, and at most as many in if");
        }
        return new KvCommand.Transaction(conditions, writes);
    }

    private static KvCommand write(JsonBody write, boolean inSession) {
        String op = write.text("op");
        KvCommand command = switch (op) {
            case "put" -> value(write, inSession).command();
            case "del" -> new KvCommand.Delete(key(write));
            default -> throw HttpProblem.badRequest("op in then must be put or del");
        };
        write.requireAllRead("op " + op + " in then");
        return command;
    }

    private static HttpResponse done(KvCommand command, Applied applied) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ok", true);
        json.put("index", applied.index());
        result(command, applied).ifPresent(value -> json.put("value", value));
        return Responses.json(json);
    }

    /** Checks that the reply belongs to the command. Returns the field {@code value}, if the answer has one. */
    private static Optional<?> result(KvCommand command, Applied applied) {
        return switch (Kind.of(command)) {
            case INCREMENT -> Optional.of(number(applied));
            case APPEND -> {
                number(applied);
                yield Optional.empty();
            }
            case PUT, PUT_EXPIRING, PUT_KEEPING_EXPIRY, DELETE, COMPARE_AND_SET, TRANSACTION -> {
                KvReplies.written(applied, command.encode());
                yield Optional.empty();
            }
        };
    }

    private static long number(Applied applied) {
        KvReply reply = KvReplies.checked(applied.reply());
        if (reply.written().isPresent()) {
            throw KvReplies.keyReused(applied);
        }
        return KvReplies.decoded(reply::number);
    }

    private static byte[] key(JsonBody body) {
        return KeyValueRoutes.key(body.text("key"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
