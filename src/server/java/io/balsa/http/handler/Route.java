package io.balsa.http.handler;

import io.balsa.InternalApi;
import io.balsa.model.Scope;
import io.balsa.tls.keys.CertificateIdentity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * One method on one path, with its handler.
 *
 * @param template the path as in {@code openapi.json}: a word in braces matches one segment, which becomes its value
 * @param least the least role that may send the request; empty if it needs none
 * @param inputs what the handler reads; at first nothing but the path
 */
@InternalApi
public record Route(
        Scope scope,
        String method,
        String template,
        Optional<CertificateIdentity.Kind> least,
        RouteInputs inputs,
        Handler handler) {
    private static final Optional<CertificateIdentity.Kind> READERS = Optional.of(CertificateIdentity.Kind.READ);
    private static final Optional<CertificateIdentity.Kind> WRITERS = Optional.of(CertificateIdentity.Kind.WRITE);

    /** Answers a request. The client gets a failed stage or a thrown {@link HttpProblem} as a problem document. */
    @FunctionalInterface
    public interface Handler {
        CompletionStage<HttpResponse> answer(RoutedRequest routed);
    }

    public static Route get(Scope scope, String template, Handler handler) {
        return new Route(scope, "GET", template, READERS, RouteInputs.NONE, handler);
    }

    public static Route put(Scope scope, String template, Handler handler) {
        return new Route(scope, "PUT", template, WRITERS, RouteInputs.NONE, handler);
    }

    public static Route post(Scope scope, String template, Handler handler) {
        return new Route(scope, "POST", template, WRITERS, RouteInputs.NONE, handler);
    }

    public static Route delete(Scope scope, String template, Handler handler) {
        return new Route(scope, "DELETE", template, WRITERS, RouteInputs.NONE, handler);
    }

    public static Route options(Scope scope, String template, Handler handler) {
        return new Route(scope, "OPTIONS", template, READERS, RouteInputs.NONE, handler);
    }

    /** Returns this route for a handler that reads these query parameters. */
    public Route withParameters(String... names) {
        return with(new RouteInputs(List.of(names), inputs.headers(), inputs.body(), false));
    }

    /** Returns this route for a handler that obeys these headers. */
    public Route withHeaders(String... names) {
        return with(new RouteInputs(inputs.parameters(), List.of(names), inputs.body(), false));
    }

    /** Returns this route for a handler that reads the body. */
    public Route withBody() {
        return with(new RouteInputs(inputs.parameters(), inputs.headers(), true, false));
    }

    /** Returns this route for browsers or probes. It has no input, so no parameter could change its answer. */
    public Route ignoringParameters() {
        return with(new RouteInputs(List.of(), List.of(), false, true));
    }

    public Route withHandler(Handler other) {
        return new Route(scope, method, template, least, inputs, other);
    }

    private Route with(RouteInputs other) {
        return new Route(scope, method, template, least, other, handler);
    }

    /** Returns this route for administrators only. {@code AuditLog} records their requests. */
    public Route forAdministrators() {
        return new Route(scope, method, template, Optional.of(CertificateIdentity.Kind.ADMIN), inputs, handler);
    }

    public boolean isForAdministrators() {
        return least.equals(Optional.of(CertificateIdentity.Kind.ADMIN));
    }

    /** Returns this route for clients that may write, although its method is GET. */
    public Route forWriters() {
        return new Route(scope, method, template, WRITERS, inputs, handler);
    }

    /** Returns this route for clients that may only read, although its method is not GET. */
    public Route forReaders() {
        return new Route(scope, method, template, READERS, inputs, handler);
    }

    /** Returns this route without authentication, because monitoring programs have no token. */
    public Route withoutAuthentication() {
        return new Route(scope, method, template, Optional.empty(), inputs, handler);
    }

    /**
     * Returns this route for a cluster with another state machine than the built-in one: it always answers with a
     * problem.
     */
    public Route forOtherMachine() {
        return withHandler(routed -> {
            throw otherMachine();
        });
    }

    /** Returns this route with a refusal while too many requests are under way. */
    public Route unless(BooleanSupplier crowded) {
        return withHandler(routed -> {
            if (crowded.getAsBoolean()) {
                routed.discardBody();
                throw crowded();
            }
            return handler.answer(routed);
        });
    }

    public static HttpProblem crowded() {
        return HttpProblem.unavailable("as many requests as raft.http.max-connections are under way");
    }

    public static HttpProblem otherMachine() {
        return HttpProblem.of(
                ProblemType.OTHER_MACHINE,
                "the main machine of this cluster is not the key-value store; send its commands as JSON to"
                        + " /api/v1/commands/NAME, or as application/octet-stream to /api/v1/commands");
    }
}
