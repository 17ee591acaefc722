package io.balsa.client.bundle;

import io.balsa.protocol.link.Link;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The bundles that each server has not answered yet. A message costs every node more than many commands in it, so
 * commands gather in the next bundle while a server is busy with earlier ones.
 */
final class BundleWindow {
    /** Fewer would make bundles larger, but on a slow network each command would wait longer for its turn. */
    static final int SIZE = 4;

    private final Map<Link, NavigableSet<Long>> unanswered = new HashMap<>();

    boolean isFull(Link link) {
        NavigableSet<Long> requests = unanswered.get(link);
        return requests != null && requests.size() >= SIZE;
    }

    void sent(Link link, long request) {
        unanswered.computeIfAbsent(link, absent -> new TreeSet<>()).add(request);
    }

    /** Removes a bundle that is answered or lost. Earlier ones go with it, because their answers may be lost. */
    void ended(Link link, long request) {
        NavigableSet<Long> requests = unanswered.get(link);
        if (requests != null && requests.contains(request)) {
            requests.headSet(request, true).clear();
            if (requests.isEmpty()) {
                forget(link);
            }
        }
    }

    /** Stops waiting for the answers of a server. */
    void forget(Link link) {
        unanswered.remove(link);
    }
}
