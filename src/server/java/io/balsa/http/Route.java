package io.balsa.http;

import io.balsa.tls.CertificateIdentity;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;

/**
 * One method on one path, with its handler.
 *
 * @param template the path as in {@code openapi.json}: a word in braces matches one segment, which becomes its value
 * @param least the least role that may send the request; empty if it needs none
 * @param inputs what the handler reads; at first nothing but the path
 */
record Route(
        String method, String template, Optional<CertificateIdentity.Kind> least, RouteInputs inputs, Handler handler) {
    /** The beginning of a target in absolute form, which clients send to proxies. */
    private static final Pattern ORIGIN = Pattern.compile("^[A-Za-z][A-Za-z0-9+.-]*://[^/?#]*");

    private static final Optional<CertificateIdentity.Kind> READERS = Optional.of(CertificateIdentity.Kind.READ);
    private static final Optional<CertificateIdentity.Kind> WRITERS = Optional.of(CertificateIdentity.Kind.WRITE);

    /** Answers a request. The client gets a failed stage or a thrown {@link HttpProblem} as a problem document. */
    @FunctionalInterface
    interface Handler {
        CompletionStage<HttpResponse> answer(RoutedRequest routed);
    }

    static Route get(String template, Handler handler) {
        return new Route("GET", template, READERS, RouteInputs.NONE, handler);
    }

    static Route put(String template, Handler handler) {
        return new Route("PUT", template, WRITERS, RouteInputs.NONE, handler);
    }

    static Route post(String template, Handler handler) {
        return new Route("POST", template, WRITERS, RouteInputs.NONE, handler);
    }

    static Route delete(String template, Handler handler) {
        return new Route("DELETE", template, WRITERS, RouteInputs.NONE, handler);
    }

    static Route options(String template, Handler handler) {
        return new Route("OPTIONS", template, READERS, RouteInputs.NONE, handler);
    }

    /** Returns this route for a handler that reads these query parameters. */
    Route withParameters(String... names) {
        return with(new RouteInputs(List.of(names), inputs.headers(), inputs.body(), false));
    }

    /** Returns this route for a handler that obeys these headers. */
    Route withHeaders(String... names) {
        return with(new RouteInputs(inputs.parameters(), List.of(names), inputs.body(), false));
    }

    /** Returns this route for a handler that reads the body. */
    Route withBody() {
        return with(new RouteInputs(inputs.parameters(), inputs.headers(), true, false));
    }

    /** Returns this route for browsers or probes. It has no input, so no parameter could change its answer. */
    Route ignoringParameters() {
        return with(new RouteInputs(List.of(), List.of(), false, true));
    }

    private Route with(RouteInputs other) {
        return new Route(method, template, least, other, handler);
    }

    /** Returns this route for administrators only. {@link AuditLog} records their requests. */
    Route forAdministrators() {
        return new Route(method, template, Optional.of(CertificateIdentity.Kind.ADMIN), inputs, handler);
    }

    boolean isForAdministrators() {
        return least.equals(Optional.of(CertificateIdentity.Kind.ADMIN));
    }

    /** Returns this route for clients that may write, although its method is GET. */
    Route forWriters() {
        return new Route(method, template, WRITERS, inputs, handler);
    }

    /** Returns this route without authentication, because monitoring programs have no token. */
    Route withoutAuthentication() {
        return new Route(method, template, Optional.empty(), inputs, handler);
    }

    /**
     * Returns this route for a cluster with another state machine than the built-in one: it always answers with a
     * problem.
     */
    Route forOtherMachine() {
        return new Route(method, template, least, inputs, routed -> {
            throw otherMachine();
        });
    }

    /** Returns this route with a refusal while too many requests are under way. */
    Route unless(BooleanSupplier crowded) {
        return new Route(method, template, least, inputs, routed -> {
            if (crowded.getAsBoolean()) {
                routed.discardBody();
                throw crowded();
            }
            return handler.answer(routed);
        });
    }

    static HttpProblem crowded() {
        return HttpProblem.of(ProblemType.UNAVAILABLE, "as many requests as raft.http.max-connections are under way");
    }

    static HttpProblem otherMachine() {
        return HttpProblem.of(
                ProblemType.OTHER_MACHINE,
                "only the built-in state machine has keys and values; send the commands of this one as"
                        + " application/octet-stream to /api/v1/commands");
    }

    /**
     * Returns the decoded segments of the path as the client sent it. Pekko would resolve {@code ..}, which may be a
     * key.
     */
    static List<String> segments(HttpRequest request) {
        String target = request.getHeader(RawRequestURI.class).orElseThrow().uri();
        String rest = target.startsWith("/") ? target : ORIGIN.matcher(target).replaceFirst("");
        List<String> segments = new ArrayList<>();
        for (String segment : before('#', before('?', rest)).split("/", -1)) {
            if (!segment.isEmpty()) {
                segments.add(decode(segment));
            }
        }
        return segments;
    }

    private static String before(char end, String text) {
        int index = text.indexOf(end);
        return index < 0 ? text : text.substring(0, index);
    }

    private static String decode(String segment) {
        return segment.indexOf('%') < 0
                ? segment
                : URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
