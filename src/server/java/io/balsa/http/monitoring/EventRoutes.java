package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.PekkoStages;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RouteInputs;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.socket.ConnectionStage;
import io.balsa.model.Scope;
import io.balsa.show.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Routes for the events of this node: a stream of server-sent events, which a reader can resume where it stopped, and
 * the newest events as one document.
 */
@InternalApi
public final class EventRoutes {
    private static final ContentType STREAM = MediaTypes.TEXT_EVENT_STREAM.toContentType();
    private static final String LOST = "events between your last one and the next are no longer stored";

    /** How long a browser waits before it connects again after a refusal. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final EventRing ring;
    private final int maxStreams;
    private final Duration keepAlive;
    private final AtomicInteger streams = new AtomicInteger();

    /**
     * @param maxStreams the most readers at a time
     * @param keepAlive the longest time without a line in a stream
     */
    public EventRoutes(EventRing ring, int maxStreams, Duration keepAlive) {
        this.ring = ring;
        this.maxStreams = maxStreams;
        this.keepAlive = keepAlive;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(Scope.NODE, "/api/v1/events", this::events)
                        .withParameters("lastEventId")
                        .withHeaders(RouteInputs.LAST_EVENT),
                Route.get(Scope.NODE, "/api/v1/history", this::history).withParameters("lastEventId"));
    }

    /** Returns the number of readers. */
    public int streams() {
        return streams.get();
    }

    /** Returns true if the client accepts an event stream only, as browsers do for server-sent events. */
    public static boolean isStreamWanted(HttpRequest request) {
        return request.getHeader("Accept")
                .filter(accepted -> accepted.value().strip().equalsIgnoreCase("text/event-stream"))
                .isPresent();
    }

    /**
     * Returns a problem as an empty event stream that asks the browser to connect again later. After any status but 200
     * a browser would never connect again (WHATWG, server-sent events).
     */
    public static HttpResponse later(HttpProblem problem) {
        String text = "retry: " + RETRY_DELAY.toMillis() + "\n: " + problem.getMessage() + "\n\n";
        return Responses.bytes(Responses.OK, STREAM, text.getBytes(StandardCharsets.UTF_8));
    }

    private CompletionStage<HttpResponse> events(RoutedRequest routed) {
        if (streams.get() >= maxStreams) {
            throw HttpProblem.unavailable("as many streams as raft.http.max-event-streams are open");
        }
        Optional<String> last = routed.header(RouteInputs.LAST_EVENT).or(() -> routed.query("lastEventId"));
        Optional<Long> known = last.flatMap(ring::position);
        boolean lost = last.isPresent() && known.isEmpty();
        long from = known.orElseGet(lost ? ring::beginning : ring::end);
        String greeting = "retry: 1000\n: events of this node\n\n" + (lost ? reset(from) : "");
        EventStreamClient reader = new EventStreamClient(ring, keepAlive);
        ConnectionStage.readerGone(routed.request()).thenRun(reader::leave);
        Source<ByteString, NotUsed> stream = Source.single(ByteString.fromString(greeting))
                .concat(Source.unfoldAsync(from, position -> next(reader, position)))
                .watchTermination((unused, ended) -> {
                    streams.incrementAndGet();
                    PekkoStages.direct(ended).whenComplete((done, failure) -> streams.decrementAndGet());
                    return unused;
                });
        return CompletableFuture.completedFuture(
                Responses.empty(Responses.OK).withEntity(HttpEntities.createChunked(STREAM, stream)));
    }

    private CompletionStage<Optional<Pair<Long, ByteString>>> next(EventStreamClient reader, long position) {
        return reader.after(position)
                .thenApply(batch -> batch.over()
                        ? Optional.empty()
                        : Optional.of(Pair.create(batch.position(), ByteString.fromString(text(batch)))));
    }

    private String text(EventRing.Batch batch) {
        if (batch.events().isEmpty()) {
            return ":\n\n";
        }
        StringBuilder text = new StringBuilder();
        if (batch.missed()) {
            text.append(reset(batch.events().get(0).number() - 1));
        }
        batch.events().forEach(event -> text.append(text(event.number(), event.name(), event.fields())));
        return text.toString();
    }

    private String reset(long position) {
        return text(position, "reset", Map.of("reason", LOST));
    }

    private String text(long number, String name, Map<String, ?> fields) {
        String data = new String(Json.encode(fields), StandardCharsets.UTF_8);
        return "id: " + ring.id(number) + "\nevent: " + name + "\ndata: " + data + "\n\n";
    }

    /** The time lets a reader relate the times of the events to its own clock. */
    private CompletionStage<HttpResponse> history(RoutedRequest routed) {
        record History(String time, List<Map<String, Object>> events) {}
        long known = routed.query("lastEventId").flatMap(ring::position).orElse(0L);
        List<Map<String, Object>> events = ring.all().stream()
                .filter(event -> event.number() > known)
                .map(event -> {
                    Map<String, Object> fields = new LinkedHashMap<>();
                    fields.put("id", ring.id(event.number()));
                    fields.putAll(event.fields());
                    return fields;
                })
                .toList();
        String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
        return CompletableFuture.completedFuture(Responses.json(new History(time, events)));
    }
}
