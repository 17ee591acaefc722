package io.balsa.role.election;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import java.util.Set;
import java.util.TreeSet;

/** The answers of an election or pre-vote, by voter, so that a repeated answer counts once (§5.2). */
@InternalApi
public final class Votes {
    private final Configuration configuration;
    private final boolean unanimous;
    private final Set<NodeId> granted = new TreeSet<>();
    private final Set<NodeId> refused = new TreeSet<>();

    /** @param unanimous whether all voters must agree, and not only a majority; see {@code Founding} */
    public Votes(Configuration configuration, NodeId self, boolean unanimous) {
        this.configuration = configuration;
        this.unanimous = unanimous;
        granted.add(self);
    }

    public void add(NodeId voter, boolean grants) {
        if (grants) {
            granted.add(voter);
            refused.remove(voter); // an earlier refusal, or one of another request, no longer counts
        } else if (!granted.contains(voter)) {
            refused.add(voter);
        }
    }

    public boolean isUnanswered() {
        return granted.size() == 1 && refused.isEmpty();
    }

    public boolean isWon() {
        return isEnough(granted);
    }

    /** Whether the members that have not refused are too few to win. */
    public boolean isLost() {
        Set<NodeId> possible = new TreeSet<>(configuration.members().keySet());
        possible.removeAll(refused);
        return !isEnough(possible);
    }

    private boolean isEnough(Set<NodeId> nodes) {
        return unanimous ? nodes.containsAll(configuration.voters()) : configuration.isQuorum(nodes);
    }

    @Override
    public String toString() {
        return "granted by " + granted + (refused.isEmpty() ? "" : ", refused by " + refused);
    }
}
