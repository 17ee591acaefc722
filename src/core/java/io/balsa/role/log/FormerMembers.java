package io.balsa.role.log;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.util.LinkedHashSet;
import java.util.Set;

/** The names of servers in configurations that have been dropped from the log. Only the newest names are kept. */
final class FormerMembers {
    private static final int MOST = 1024;

    private final Set<NodeId> oldestFirst = new LinkedHashSet<>();

    void add(Configuration replaced) {
        oldestFirst.removeAll(replaced.members().keySet());
        oldestFirst.addAll(replaced.members().keySet());
        while (oldestFirst.size() > MOST) {
            oldestFirst.remove(oldestFirst.iterator().next());
        }
    }

    boolean contains(NodeId server) {
        return oldestFirst.contains(server);
    }
}
