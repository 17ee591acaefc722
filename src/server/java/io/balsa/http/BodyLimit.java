package io.balsa.http;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Limits the bytes of the large bodies of all requests that are under way. Without it, each connection could have a
 * body in memory, which is more than a small heap holds. A body counts by its {@code Content-Length}.
 */
final class BodyLimit {
    /** Bodies up to this size are never refused, so that large writes cannot keep deletes and locks out. */
    private static final long SMALL = 16 * 1024;

    private final AtomicLong underWay = new AtomicLong();
    private final long most;

    BodyLimit(long most) {
        this.most = most;
    }

    /** Returns the route with a refusal while there is no room for the body. */
    Route around(Route route) {
        return route.inputs().body()
                ? new Route(
                        route.method(),
                        route.template(),
                        route.least(),
                        route.inputs(),
                        routed -> answer(route, routed))
                : route;
    }

    private CompletionStage<HttpResponse> answer(Route route, RoutedRequest routed) {
        long length = routed.request().entity().getContentLengthOption().orElse(0);
        if (length <= SMALL || length > routed.limits().bodyBytes()) {
            return route.handler().answer(routed);
        }
        long before = underWay.getAndAdd(length);
        try {
            if (before > 0 && before + length > most) {
                routed.discardBody();
                throw HttpProblem.of(
                        ProblemType.UNAVAILABLE,
                        "the bodies of the requests under way have twice the size of raft.client.max-pending");
            }
            return route.handler().answer(routed).whenComplete((response, failure) -> underWay.addAndGet(-length));
        } catch (RuntimeException refused) {
            underWay.addAndGet(-length);
            throw refused;
        }
    }
}
