package io.balsa.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Serves the dashboard, which consists of files in the jar only. */
final class Page {
    /** All files of the dashboard, in the folder {@code browser} beside this class. */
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
            "locks.mjs",
            "alarms.mjs",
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

    private final HttpAddresses httpAddresses;
    private final SortedMap<String, byte[]> files = new TreeMap<>();

    Page(HttpAddresses httpAddresses) {
        this.httpAddresses = httpAddresses;
        FILES.forEach(name -> files.put(name, Responses.resource("browser/" + name)));
    }

    /** Returns the response with this file, if there is one of this name. */
    Optional<HttpResponse> file(String name) {
        String ending = name.substring(name.lastIndexOf('.') + 1);
        return Optional.ofNullable(files.get(name))
                .map(bytes -> Responses.bytes(Responses.OK, TYPES.get(ending), bytes));
    }

    /** Returns the dashboard's page, with a policy that lets it connect to this node and the other members only. */
    CompletionStage<HttpResponse> index() {
        return httpAddresses.look().thenApply(addresses -> {
            Set<String> others = HttpAddresses.authorities(addresses.values());
            HttpResponse page = file("index.html").orElseThrow();
            return Responses.with(page, "Content-Security-Policy", policy(others));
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
}
