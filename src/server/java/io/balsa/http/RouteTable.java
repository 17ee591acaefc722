package io.balsa.http;

import io.balsa.http.handler.Route;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;

/** Finds the routes of a path. It splits their templates once, not for each request. */
final class RouteTable {
    /** The beginning of a target in absolute form, which clients send to proxies. */
    private static final Pattern ORIGIN = Pattern.compile("^[A-Za-z][A-Za-z0-9+.-]*://[^/?#]*");

    private final Map<String, Resource> byTemplate = new LinkedHashMap<>();

    /** The segments of a template, and its routes. */
    private record Resource(List<String> pattern, List<Route> routes) {
        static Resource of(String template) {
            return new Resource(
                    template.equals("/")
                            ? List.of()
                            : List.of(template.substring(1).split("/")),
                    new ArrayList<>());
        }

        boolean matches(List<String> path) {
            boolean matches = pattern.size() == path.size();
            for (int i = path.size() - 1; matches && i >= 0; i--) {
                matches = isWord(pattern.get(i)) || pattern.get(i).equals(path.get(i));
            }
            return matches;
        }
    }

    RouteTable(List<Route> routes) {
        routes.forEach(route -> byTemplate
                .computeIfAbsent(route.template(), Resource::of)
                .routes()
                .add(route));
    }

    List<Route> all() {
        return byTemplate.values().stream()
                .flatMap(resource -> resource.routes().stream())
                .toList();
    }

    List<Route> find(List<String> path) {
        List<Route> found = new ArrayList<>();
        for (Resource resource : byTemplate.values()) {
            if (resource.matches(path)) {
                found.addAll(resource.routes());
            }
        }
        return found;
    }

    /** Returns the values of the words in braces, for a route that {@link #find} has returned for this path. */
    Map<String, String> words(Route route, List<String> path) {
        List<String> pattern = byTemplate.get(route.template()).pattern();
        Map<String, String> words = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            String word = pattern.get(i);
            if (isWord(word)) {
                words.put(word.substring(1, word.length() - 1), path.get(i));
            }
        }
        return words;
    }

    private static boolean isWord(String segment) {
        return segment.startsWith("{");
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
