package io.balsa.http.handler;

import io.balsa.InternalApi;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * What a route reads from a request. Everything else is refused before the handler runs, because the request would not
 * do what its sender expects.
 *
 * @param parameters the names of its query parameters
 * @param headers those of the headers that change what a request does. Proxies and libraries add all sorts of others
 * @param body whether it reads a body
 * @param anyParameters whether it ignores all parameters: links, caches and probes add theirs
 */
@InternalApi
public record RouteInputs(List<String> parameters, List<String> headers, boolean body, boolean anyParameters) {
    public static final String IF_MATCH = "If-Match";
    public static final String IF_NONE_MATCH = "If-None-Match";
    public static final String LAST_EVENT = "Last-Event-ID";

    static final RouteInputs NONE = new RouteInputs(List.of(), List.of(), false, false);

    /** The headers that change what a request does, each with the advice for a route that does not read it. */
    private static final Map<String, String> ADVICE = advice();

    /**
     * Caches add the first three to a read, and a whole answer is correct for all of them (RFC 9110 §13.1.3, §13.1.5,
     * §14.2). Clients add the key to every request, and a read is safe to repeat without it.
     */
    private static final List<String> OPTIONAL_FOR_READS =
            List.of("If-Modified-Since", "If-Range", "Range", IdempotencyKey.HEADER);

    /** Some libraries send an empty object when there is nothing to send. */
    private static final Pattern NO_BODY = Pattern.compile("\\s*(\\{\\s*}\\s*)?");

    private static final int LONGEST_NO_BODY = 16;

    private static Map<String, String> advice() {
        Map<String, String> advice = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        String conditions = "GET and PUT of /api/v1/kv/KEY take If-Match and If-None-Match, and the ops put, del and"
                + " txn of /api/v1/commands take an expected value";
        List.of(IF_MATCH, IF_NONE_MATCH, "If-Unmodified-Since", "If-Modified-Since", "If-Range")
                .forEach(name -> advice.put(name, conditions));
        advice.put("Range", "a value can only be changed as a whole");
        advice.put(IdempotencyKey.HEADER, "it is for commands, and for PUT and DELETE of values, locks and sessions");
        advice.put(LAST_EVENT, "it is for /api/v1/events");
        return advice;
    }

    /** Calls the handler, unless the request has something that the route does not read. */
    public <T> CompletionStage<T> check(RoutedRequest routed, Function<RoutedRequest, CompletionStage<T>> handler) {
        try {
            if (!anyParameters) {
                routed.allow(parameters);
            }
            routed.request().getHeaders().forEach(header -> check(header.name(), routed));
        } catch (HttpProblem refusal) {
            routed.discardBody();
            throw refusal;
        }
        if (body || routed.request().entity().isKnownEmpty()) {
            return handler.apply(routed);
        }
        return requireNoBody(routed).thenCompose(none -> handler.apply(routed.with(new byte[0])));
    }

    private void check(String name, RoutedRequest routed) {
        String advice = ADVICE.get(name);
        if (advice == null || (routed.isRead() && isIn(OPTIONAL_FOR_READS, name))) {
            return;
        }
        ProblemType type = name.regionMatches(true, 0, "If-", 0, 3)
                ? ProblemType.UNSUPPORTED_PRECONDITION
                : ProblemType.BAD_REQUEST;
        if (!isIn(headers, name)) {
            throw HttpProblem.of(type, "the header " + name + " is not supported here, so leave it out; " + advice);
        }
        // An empty event id is the standard's way to name no event. Other empty values come from unset variables.
        if (routed.header(name).isEmpty() && !name.equalsIgnoreCase(LAST_EVENT)) {
            throw HttpProblem.of(type, "the header " + name + " is empty; give it a value, or leave it out");
        }
    }

    private static boolean isIn(List<String> names, String name) {
        return names.stream().anyMatch(name::equalsIgnoreCase);
    }

    private CompletionStage<?> requireNoBody(RoutedRequest routed) {
        return routed.body(LONGEST_NO_BODY, "an empty body").handle((bytes, failure) -> {
            if (failure != null && HttpProblem.of(failure).type() != ProblemType.TOO_LARGE) {
                throw HttpProblem.of(failure);
            }
            if (failure != null
                    || !NO_BODY.matcher(new String(bytes, StandardCharsets.UTF_8))
                            .matches()) {
                throw HttpProblem.badRequest(
                        "this request takes no body, so send none; " + RoutedRequest.describe(parameters));
            }
            return bytes;
        });
    }
}
