package io.balsa.http.access;

import io.balsa.InternalApi;
import io.balsa.model.HostName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.function.Function;

/**
 * Adds the headers that limit what browsers do with a response. A page that another member served may read what the
 * dashboard shows; pages of other servers may read nothing. Browsers render no response but the dashboard, and none in
 * a frame.
 */
@InternalApi
public record CrossOriginPolicy(HttpAddresses httpAddresses) {
    /** The paths that the dashboard requests from other nodes than its own. Only its lists name a group or a set. */
    private static final Pattern SHARED_WITH_MEMBERS =
            Pattern.compile("/health|/metrics|/api/v1/(status|log|diagnosis|shards|history|directory)"
                    + "|(/(groups|sets)/\\w[\\w.-]*)?/api/v1/(kv|locks|readers)"
                    + "|(/groups/\\w[\\w.-]*)?/api/v1/sessions");

    private static final String POLICY = "Content-Security-Policy";

    /** Returns the handler with these headers added to its responses. */
    public Function<HttpRequest, CompletionStage<HttpResponse>> around(
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        return request -> {
            Optional<String> origin = foreignOrigin(request)
                    .filter(other ->
                            SHARED_WITH_MEMBERS.matcher(request.getUri().path()).matches());
            if (origin.isEmpty()) {
                return handler.apply(request).thenApply(CrossOriginPolicy::guarded);
            }
            boolean preflight = isPreflight(request);
            CompletionStage<HttpResponse> answer =
                    preflight ? CompletableFuture.completedFuture(preflightResponse()) : handler.apply(request);
            return answer.thenCombine(isMember(origin.get()), (response, member) -> {
                HttpResponse withHeaders = guarded(response).addHeader(RawHeader.create("Vary", "Origin"));
                return member
                        ? withHeaders.addHeader(RawHeader.create("Access-Control-Allow-Origin", origin.get()))
                        : withHeaders;
            });
        };
    }

    private static Optional<String> foreignOrigin(HttpRequest request) {
        String host = request.getHeader("Host").map(HttpHeader::value).orElse("");
        return request.getHeader("Origin").map(HttpHeader::value).filter(origin -> !origin.endsWith("://" + host));
    }

    private CompletionStage<Boolean> isMember(String origin) {
        String authority = origin.replaceFirst("^https?://", "");
        return httpAddresses
                .look()
                .thenApply(addresses ->
                        HttpAddresses.authorities(addresses.values()).contains(HostName.canonicalAuthority(authority)));
    }

    private static boolean isPreflight(HttpRequest request) {
        return request.method().value().equals("OPTIONS")
                && request.getHeader("Access-Control-Request-Method").isPresent();
    }

    /** Allows GET with a token. It takes effect only together with the header that allows the origin. */
    private static HttpResponse preflightResponse() {
        return HttpResponse.create()
                .withStatus(204)
                .addHeaders(List.of(
                        RawHeader.create("Access-Control-Allow-Methods", "GET"),
                        RawHeader.create("Access-Control-Allow-Headers", "Authorization"),
                        RawHeader.create("Access-Control-Max-Age", "600")));
    }

    private static HttpResponse guarded(HttpResponse response) {
        HttpResponse withHeaders = response.addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .addHeader(RawHeader.create("Referrer-Policy", "no-referrer"))
                .addHeader(RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"));
        return response.getHeader(POLICY).isPresent()
                ? withHeaders
                : withHeaders.addHeader(RawHeader.create(POLICY, "default-src 'none'; frame-ancestors 'none'"));
    }
}
