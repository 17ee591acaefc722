package io.balsa.http.monitoring;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.http.access.HttpAddresses;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.handler.Responses;
import io.balsa.http.handler.Route;
import io.balsa.http.handler.RoutedRequest;
import io.balsa.model.Scope;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the dashboard: its files, which are all in the jar, and the addresses of the other members. */
@InternalApi
public final class DashboardRoutes {
    /** All files of the dashboard, among the resources in {@code io/balsa/http/browser}. */
    static final List<String> FILES = List.of(
            "index.html",
            "style.css",
            "icon.svg",
            "main.mjs",
            "log.mjs",
            "picture.mjs",
            "words.mjs",
            "tape.mjs",
            "live.mjs",
            "events.mjs",
            "answers.mjs",
            "headline.mjs",
            "locks.mjs",
            "findings.mjs",
            "usage.mjs",
            "nodes.mjs",
            "views.mjs",
            "listing.mjs",
            "list.mjs",
            "keys.mjs",
            "sessions.mjs",
            "shards.mjs",
            "readers.mjs",
            "entities.mjs",
            "projections.mjs",
            "scopes.mjs",
            "text.mjs",
            "trace.mjs",
            "ring.mjs",
            "strips.mjs",
            "table.mjs",
            "timeline.mjs",
            "dom.mjs");

    private static final Map<String, ContentType> TYPES = Map.of(
            "html", ContentTypes.TEXT_HTML_UTF8,
            "css", ContentTypes.parse("text/css; charset=utf-8"),
            "mjs", ContentTypes.parse("text/javascript; charset=utf-8"),
            "svg", ContentTypes.parse("image/svg+xml"));

    private final Settings settings;
    private final HttpAddresses httpAddresses;
    private final List<String> keyValues;
    private final SortedMap<String, byte[]> files = new TreeMap<>();

    /** @param keyValues the names of the main group and of the sets, if their state machine is the key-value store */
    public DashboardRoutes(Settings settings, HttpAddresses httpAddresses, List<String> keyValues) {
        this.keyValues = List.copyOf(keyValues);
        this.settings = settings;
        this.httpAddresses = httpAddresses;
        FILES.forEach(name -> files.put(name, Responses.resource("browser/" + name)));
    }

    public List<Route> routes() {
        return List.of(
                Route.get(Scope.NODE, "/", this::index).withoutAuthentication().ignoringParameters(),
                Route.get(
                                Scope.NODE,
                                "/page/{file}",
                                routed -> CompletableFuture.completedFuture(file(routed.word("file"))))
                        .withoutAuthentication()
                        .ignoringParameters(),
                Route.get(Scope.NODE, "/api/v1/directory", this::directory));
    }

    private HttpResponse file(String name) {
        if (!files.containsKey(name)) {
            throw HttpProblem.of(ProblemType.NO_SUCH_RESOURCE, "the page has no such file");
        }
        return Responses.bytes(Responses.OK, TYPES.get(name.substring(name.lastIndexOf('.') + 1)), files.get(name));
    }

    /** Returns the dashboard's page, with a policy that lets it connect to this node and the other members only. */
    private CompletionStage<HttpResponse> index(RoutedRequest routed) {
        return httpAddresses.look().thenApply(addresses -> {
            Set<String> others = HttpAddresses.authorities(addresses.values());
            return Responses.with(file("index.html"), "Content-Security-Policy", policy(others));
        });
    }

    /** Returns the content security policy. It leaves out IPv6 addresses, which have no form there. */
    private static String policy(Set<String> others) {
        String named = others.stream().filter(other -> !other.startsWith("[")).collect(Collectors.joining(" "));
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
                + ("connect-src 'self' " + named).strip()
                + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
                + "; require-trusted-types-for 'script'; trusted-types 'none'";
    }

    private CompletionStage<HttpResponse> directory(RoutedRequest routed) {
        record Directory(
                String clusterId,
                String group,
                String node,
                long electionTimeoutMax,
                Map<String, ?> http,
                List<String> keyValues) {}
        String node = settings.nodeId().name();
        long timeout = settings.timing().electionMax().toMillis();
        return httpAddresses
                .look()
                .thenApply(http -> Responses.json(
                        new Directory(settings.clusterId(), settings.group(), node, timeout, http, keyValues)));
    }
}
