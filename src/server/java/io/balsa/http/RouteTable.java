package io.balsa.http;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the routes of a path. It splits their templates once, not for each request. */
final class RouteTable {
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
}
