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

    /** Adds a bundle. Only the newest ones count, so that a silent server takes no memory. */
    void sent(Link link, long request) {
        NavigableSet<Long> requests = unanswered.computeIfAbsent(link, absent -> new TreeSet<>());
        requests.add(request);
        if (requests.size() > SIZE) {
            requests.pollFirst();
        }
    }

    /** Removes a bundle, and the earlier ones of its server: these were answered before it, or are lost. */
    void answered(long request) {
        for (NavigableSet<Long> requests : unanswered.values()) {
            if (requests.contains(request)) {
                requests.headSet(request, true).clear();
            }
        }
        unanswered.values().removeIf(NavigableSet::isEmpty);
    }

    /** Stops waiting for the answers of a server. */
    void forget(Link link) {
        unanswered.remove(link);
    }
}
