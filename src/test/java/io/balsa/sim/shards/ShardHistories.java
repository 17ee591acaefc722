package io.balsa.sim.shards;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.RaftMessage;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.BasicChecks;
import io.balsa.sim.server.SimEnvironment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Sees what all replicas of all shards ever apply, and finds a shard with two histories, two leaders in a term,
 * a voter whose folder its node has deleted, or a vote that has moved to the wrong node.
 */
final class ShardHistories {
    /** The command that every machine fails on. */
    static final long POISON = -1;

    private final BasicChecks checks;
    private final Function<NodeId, ShardedNode> nodes;
    private final Map<String, List<Long>> commands = new HashMap<>();
    private final Map<String, Long> leaders = new HashMap<>();

    private final Map<String, LogEntry> newestConfigurations = new HashMap<>();
    private final Set<Long> deleted = new HashSet<>();
    private boolean isRemoved;

    ShardHistories(BasicChecks checks, Function<NodeId, ShardedNode> nodes) {
        this.nodes = nodes;
        this.checks = checks;
    }

    /** Returns the commands that a shard has applied. */
    List<Long> of(String group) {
        return commands.computeIfAbsent(group, first -> new ArrayList<>());
    }

    void onSent(RaftMessage message) {
        if (message instanceof AppendEntries.Request request
                && !request.sender().group().equals(SimEnvironment.GROUP)) {
            String term = request.sender().group() + " in term " + request.term();
            long folder = request.sender().storage();
            if (leaders.computeIfAbsent(term, first -> folder) != folder) {
                checks.report(new Violation("A shard is founded once", "a second leader of " + term));
            }
            noteConfigurations(request.sender().group(), request.entries());
        }
    }

    private void noteConfigurations(String group, Entries entries) {
        for (long index = entries.isEmpty() ? 0 : entries.first().index();
                index > 0 && index <= entries.last().index();
                index++) {
            LogEntry entry = entries.entry(index);
            if (entry.payload() instanceof Payload.Reconfigure) {
                newestConfigurations.merge(
                        group, entry, (known, sent) -> known.id().isAtLeastAsUpToDateAs(sent.id()) ? known : sent);
                checkVoters(group);
            }
        }
    }

    void expectRemoval() {
        isRemoved = true;
    }

    void onDeleted(String group, long storageId) {
        if (isRemoved) {
            return;
        }
        deleted.add(storageId);
        checkVoters(group);
    }

    private void checkVoters(String group) {
        Configuration newest =
                ((Payload.Reconfigure) newestConfigurations.get(group).payload()).configuration();
        if (!Collections.disjoint(newest.storageIds().values(), deleted)) {
            checks.report(new Violation("No node deletes the folder of a voter", group + " has " + newest));
        }
        if (newest.isJoint()) {
            newest.voters().stream()
                    .filter(voter -> !newest.outgoing().contains(voter))
                    .forEach(voter -> checkNewVoter(group, nodes.apply(voter), newest));
        }
    }

    private void checkNewVoter(String group, ShardedNode voter, Configuration joint) {
        if (!voter.code().isSound()) {
            checks.report(new Violation("No vote moves to other code", group + " has " + joint));
        } else if (!voter.zone().isEmpty()
                && joint.voters().stream()
                                .filter(other -> nodes.apply(other).zone().equals(voter.zone()))
                                .count()
                        > 1) {
            checks.report(new Violation("No vote moves into the zone of another", group + " has " + joint));
        }
    }

    /** @param position how many commands the replica has applied before */
    void onApplied(String group, int position, long number) {
        if (position == of(group).size()) {
            of(group).add(number);
        }
        if (of(group).get(position) != number) {
            checks.report(new Violation("A shard has one history", group + " differs in command " + position));
        }
    }
}
