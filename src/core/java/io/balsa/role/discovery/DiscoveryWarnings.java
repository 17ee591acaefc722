package io.balsa.role.discovery;

import io.balsa.config.Discovery;
import io.balsa.role.state.Node;
import io.balsa.threads.QueuedLogger;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs the states of a node of {@code raft.discovery} that may need an operator, each once and with the next step. A
 * state must have lasted a few seconds, because a server passes through some of them while it starts or catches up.
 */
final class DiscoveryWarnings {
    private static final Duration REPORT_AFTER = Duration.ofSeconds(5);
    private static final Logger LOG = QueuedLogger.of(DiscoveryWarnings.class);

    private enum Problem {
        NO_VOTE(
                Level.ERROR,
                "does not vote: its log names it as a voter, but not its data folder, and it is set to join. If it is"
                        + " still catching up, wait. If this folder has voted before, start the node once with"
                        + " raft.join = off and a raft.discovery.count that includes it. Otherwise run client.sh"
                        + " member replace for it"),
        LEFT_OUT(
                Level.WARN,
                "is not a member, and does not ask to join with the data folder of an earlier member. To let it join,"
                        + " stop it and delete its folder or volume"),
        NO_CLUSTER(
                Level.WARN,
                "has found no cluster to join: it hears no founder that has a log. Start the founders, and check"
                        + " raft.discovery and the network. The founders of a new cluster need raft.join = off"),
        SINGLE_FOUNDER(
                Level.WARN,
                "has raft.discovery.count = 1 in a cluster of several members, so the founder may found a second"
                        + " cluster if it loses its data folder. Set the count to the number of nodes, on all of them");

        private final Level level;
        private final String text;

        Problem(Level level, String text) {
            this.level = level;
            this.text = text;
        }
    }

    private final Node node;
    private final Map<Problem, Long> since = new EnumMap<>(Problem.class);
    private final Set<Problem> reported = EnumSet.noneOf(Problem.class);

    DiscoveryWarnings(Node node) {
        this.node = node;
    }

    void tick(Discovery discovery, Joining joining) {
        note(Problem.NO_VOTE, joining.hasJoined() && joining.isVoterWithoutStorageId());
        note(Problem.LEFT_OUT, joining.isLeftOut());
        note(Problem.NO_CLUSTER, joining.findsNoCluster());
        note(
                Problem.SINGLE_FOUNDER,
                discovery.count() == 1 && node.configuration().members().size() > 1);
    }

    private void note(Problem problem, boolean present) {
        if (!present) {
            since.remove(problem);
            return;
        }
        long began = since.computeIfAbsent(problem, first -> node.clock().now());
        if (!node.clock().isWithin(REPORT_AFTER, began) && reported.add(problem)) {
            LOG.atLevel(problem.level).log("{} {}", node.id(), problem.text);
        }
    }
}
