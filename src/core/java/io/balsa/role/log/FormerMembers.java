package io.balsa.role.log;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.util.LinkedHashSet;
import java.util.Set;

/** The newest names in the configurations that snapshots have replaced. */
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
