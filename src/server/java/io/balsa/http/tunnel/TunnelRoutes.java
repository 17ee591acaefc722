package io.balsa.http.tunnel;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.tunnel.WebSocket;
import io.balsa.config.NodeConfig;
import io.balsa.http.access.AuditLog;
import io.balsa.http.access.Authenticator;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.http.handler.SharedBytes;
import io.balsa.http.socket.ConnectionStage;
import io.balsa.http.waiting.ReadLimiter;
import io.balsa.http.waiting.WaitingRequests;
import io.balsa.model.Scope;
import io.balsa.tls.CredentialFiles;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The route that opens a {@link Tunnel} for the Java client. Each tunnel has the slot of one waiting request. */
@InternalApi
public final class TunnelRoutes {
    private static final String KEY = "Sec-WebSocket-Key";
    private static final String VERSION = "Sec-WebSocket-Version";
    private static final String PROTOCOL = "Sec-WebSocket-Protocol";

    private final NodeConfig config;
    private final SharedBytes pendingBytes;
    private final SharedBytes waitingBytes;
    private final TunnelBacklog backlog;
    private final Semaphore subscriptions;
    private final WaitingRequests waiting;
    private final Authenticator authenticator;
    private final AuditLog audit = new AuditLog();
    private final Function<String, Optional<Group>> groups;
    private final Map<String, Shared> opened = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    /**
     * What the tunnels to one group share. The memory and the subscriptions are those of the whole node.
     *
     * @param pending the memory for requests without an answer
     * @param waiting the memory for queries that wait for a change
     * @param reads limits the queries under way, because the answer to each may be large
     * @param watchReads does so for watches that cannot share an answer, so that a crowd of them delays no other
     *     read
     */
    record Shared(
            String name,
            Gateway gateway,
            NodeConfig config,
            TunnelStates states,
            SharedBytes pending,
            SharedBytes waiting,
            TunnelBacklog backlog,
            ReadLimiter reads,
            ReadLimiter watchReads,
            SharedQueries watches,
            Semaphore subscriptions) {}

    /** A group that tunnels may lead to. */
    public record Group(Gateway gateway, BooleanSupplier hasLeader) {}

    /** @param groups finds the main group and the declared shards by their names */
    public TunnelRoutes(
            NodeConfig config,
            WaitingRequests waiting,
            CredentialFiles files,
            Function<String, Optional<Group>> groups) {
        this.groups = groups;
        long bytes = config.client().maxPendingBytes();
        this.config = config;
        this.pendingBytes = new SharedBytes(bytes);
        this.waitingBytes = new SharedBytes(bytes);
        this.backlog = new TunnelBacklog(bytes);
        this.subscriptions = new Semaphore(config.settings().subscriptions().max());
        this.waiting = waiting;
        this.authenticator = new Authenticator(config.http().access(), files);
    }

    /** Returns the route for the tunnels to one group. */
    public List<Route> routes(String group) {
        return List.of(Route.get(
                Scope.GROUP, WebSocket.PATH, routed -> open(routed, find(group).orElseThrow(), group)));
    }

    private Optional<Shared> find(String shard) {
        String name = shard.isEmpty() ? config.settings().group() : shard;
        return groups.apply(name)
                .map(group -> opened.computeIfAbsent(name, first -> share(name, group.gateway(), group.hasLeader())));
    }

    private Shared share(String group, Gateway gateway, BooleanSupplier hasLeader) {
        int readsAtOnce = WaitingRequests.readsAtOnce(config.client().maxPendingBytes());
        return new Shared(
                group,
                gateway,
                config,
                new TunnelStates(config.settings(), group, hasLeader),
                pendingBytes,
                waitingBytes,
                backlog,
                new ReadLimiter(readsAtOnce, backlog::isFull),
                new ReadLimiter(readsAtOnce, backlog::isFull),
                new SharedQueries((query, answer) ->
                        gateway.waitingTransport().await(query, Consistency.LINEARIZABLE, SharedQueries.WAIT, answer)),
                subscriptions);
    }

    /** Returns the number of open tunnels. */
    public int count() {
        return count.get();
    }

    private CompletionStage<HttpResponse> open(RoutedRequest routed, Shared shared, String group) {
        HttpRequest request = routed.request();
        requireHandshake(routed);
        if (!lists(request, VERSION, WebSocket.VERSION) || !lists(request, PROTOCOL, WebSocket.PROTOCOL)) {
            return CompletableFuture.completedFuture(otherVersion());
        }
        Tunnel tunnel = new Tunnel(
                shared,
                new TunnelAccess(authenticator, audit, HttpRequest.create().addHeaders(request.getHeaders()), group),
                this::find);
        CompletionStage<?> ended = waiting.keep(request, () -> ConnectionStage.upgrade(request, tunnel));
        count.incrementAndGet();
        ended.thenRun(count::decrementAndGet);
        return CompletableFuture.completedFuture(HttpResponse.create()
                .withStatus(StatusCodes.SWITCHING_PROTOCOLS)
                .addHeader(Connection.create("upgrade"))
                .addHeader(RawHeader.create("Upgrade", "websocket"))
                .addHeader(RawHeader.create(
                        "Sec-WebSocket-Accept",
                        WebSocket.accept(routed.header(KEY).orElseThrow())))
                .addHeader(RawHeader.create(PROTOCOL, WebSocket.PROTOCOL)));
    }

    /**
     * Refuses a request that is no WebSocket handshake, or that comes from a web page. Browsers let any page open a
     * WebSocket to any host, but they always send the header {@code Origin} then.
     */
    private static void requireHandshake(RoutedRequest routed) {
        HttpRequest request = routed.request();
        if (request.getHeader("Origin").isPresent()) {
            throw HttpProblem.of(ProblemType.FOREIGN_ORIGIN, "pages may not open a tunnel; use the other routes");
        }
        if (!request.method().equals(HttpMethods.GET)
                || !lists(request, "Upgrade", "websocket")
                || routed.header(KEY).isEmpty()) {
            throw HttpProblem.badRequest(
                    "this is a WebSocket for the Java client; let each proxy between pass the headers"
                            + " Upgrade and Connection on");
        }
    }

    /** Returns the refusal of another protocol version. It names the version that this node speaks (RFC 6455 §4.4). */
    private static HttpResponse otherVersion() {
        HttpProblem problem = HttpProblem.badRequest(
                "this node speaks " + WebSocket.PROTOCOL + " in version 13 of WebSocket; upgrade the node or the"
                        + " client, or let each proxy between pass the headers Sec-WebSocket-* on");
        return Responses.with(problem.toResponse(Optional.empty()), VERSION, WebSocket.VERSION);
    }

    private static boolean lists(HttpRequest request, String header, String word) {
        String words = request.getHeader(header).map(HttpHeader::value).orElse("");
        return Arrays.stream(words.split(",", -1)).map(String::strip).anyMatch(word::equalsIgnoreCase);
    }
}
