package io.balsa.cli.pod;

import io.balsa.InternalApi;
import io.balsa.client.Survey;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.Alarm;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether a member may stop, for {@code AwaitStopVerb}.
 *
 * @param committed an index that was committed a moment ago; a voter without it is behind
 * @param stopping the members that are about to stop, each with its place in the order of their announcements
 * @param replicas how many nodes are meant to run; 0 if that is unknown, or if all may be stopping for good
 */
@InternalApi
public record StopRule(ClusterView view, long committed, Map<String, Long> stopping, int replicas) {
    /** When a member may stop. */
    public enum When {
        NOW,
        /** If the reason lasts. It may be an election, or the announcement of a member that is back already. */
        SOON,
        NOT_YET
    }

    /** @param turn from 0 on; members that cannot announce themselves wait longer by it, so as not to stop together */
    public record Verdict(When when, String reason, int turn) {
        public Verdict(When when, String reason) {
            this(when, reason, 0);
        }
    }

    public Verdict judge(String id) {
        if (!view.quorum()) {
            return new Verdict(When.SOON, "no leader has a majority");
        }
        if (view.leading().isEmpty()) {
            return new Verdict(When.NOT_YET, view.whyNoLeader());
        }
        List<ClusterView.Node> voters = voters();
        if (voters.stream().noneMatch(voter -> voter.id().equals(id))) {
            List<String> names = voters.stream().map(ClusterView.Node::id).toList();
            return new Verdict(When.NOW, "it is none of the voters " + String.join(", ", names));
        }
        // Further nodes may be about to get their votes.
        When alone = replicas > 1 ? When.SOON : When.NOW;
        return voters.size() == 1 ? new Verdict(alone, "it is the only voter") : judgeVoter(id, voters);
    }

    public List<ClusterView.Node> voters() {
        return view.nodes().values().stream().filter(ClusterView.Node::isVoter).toList();
    }

    private Verdict judgeVoter(String id, List<ClusterView.Node> voters) {
        List<String> unannounced = remaining(id, voters, other -> !stopping.containsKey(other));
        if (isMajority(unannounced.size(), voters)) {
            return stopping.containsKey(id)
                    ? new Verdict(When.NOW, majorityOf(unannounced))
                    : new Verdict(
                            When.SOON,
                            majorityOf(unannounced),
                            voters.indexOf(view.nodes().get(id)));
        }
        // An announced member may have been let go just now. Then it is gone before this wait is over.
        List<String> others = remaining(id, voters, other -> staysFor(id, other, voters));
        if (isMajority(others.size(), voters)) {
            return new Verdict(When.SOON, majorityOf(others));
        }
        if (replicas == 0
                && voters.stream().filter(StopRule::isUp).allMatch(voter -> stopping.containsKey(voter.id()))) {
            return new Verdict(When.SOON, "all voters that run are about to stop");
        }
        return new Verdict(When.NOT_YET, obstacle(id, voters, others));
    }

    /**
     * Whether the other member runs until this one has stopped. One that has asked earlier does so if it has to wait,
     * perhaps for this very member, which only a restart repairs.
     */
    private boolean staysFor(String id, String other, List<ClusterView.Node> voters) {
        boolean isEarlier = stopping.getOrDefault(other, Long.MAX_VALUE) < stopping.getOrDefault(id, Long.MAX_VALUE);
        return !isEarlier || judgeVoter(other, voters).when() == When.NOT_YET;
    }

    private static String majorityOf(List<String> others) {
        return String.join(", ", others) + " are a majority without it";
    }

    /** During a change of the voters no number is enough, because it takes two majorities. */
    private static boolean isMajority(long count, List<ClusterView.Node> voters) {
        return count > voters.size() / 2 && voters.stream().noneMatch(ClusterView.Node::isOutgoing);
    }

    private List<String> remaining(String id, List<ClusterView.Node> voters, Predicate<String> stays) {
        return fit(voters, other -> !other.equals(id) && stays.test(other));
    }

    /** Returns the voters that have caught up, may lead, stay, and reach enough of their kind both ways. */
    List<String> fit(List<ClusterView.Node> voters, Predicate<String> stays) {
        List<ClusterView.Node> fit = voters.stream()
                .filter(this::hasCaughtUp)
                .filter(voter -> !raises(voter, Alarm.REPLICA_SUSPENDED) && !raises(voter, Alarm.FOLDER_LOST))
                .filter(voter -> stays.test(voter.id()))
                .toList();
        int needed = Math.min(fit.size(), voters.size() / 2 + 1);
        return fit.stream()
                .filter(voter ->
                        fit.stream().filter(other -> isLinked(voter, other)).count() >= needed)
                .map(ClusterView.Node::id)
                .toList();
    }

    public boolean hasCaughtUp(ClusterView.Node voter) {
        return isUp(voter)
                && voter.status().isPresent()
                && voter.seen().map(Peer::matchIndex).orElse(0L) >= committed;
    }

    private static boolean raises(ClusterView.Node voter, String name) {
        return voter.status().stream()
                .flatMap(status -> status.alarms().stream())
                .anyMatch(alarm -> alarm.name().equals(name));
    }

    static boolean isUp(ClusterView.Node voter) {
        return voter.seen().filter(Survey::isHeard).isPresent();
    }

    private static boolean isLinked(ClusterView.Node voter, ClusterView.Node other) {
        return voter.status().orElseThrow().peers().stream()
                .anyMatch(peer -> peer.node().equals(other.id()) && Survey.worksBothWays(peer));
    }

    private String obstacle(String id, List<ClusterView.Node> voters, List<String> others) {
        if (voters.stream().anyMatch(ClusterView.Node::isOutgoing)) {
            return "the voters are being changed";
        }
        Optional<String> suspended = voters.stream()
                .filter(voter -> !voter.id().equals(id) && raises(voter, Alarm.REPLICA_SUSPENDED))
                .map(ClusterView.Node::id)
                .findFirst();
        if (suspended.isPresent()) {
            return "the majority needs it. " + suspended.get() + " is suspended and cannot lead: run "
                    + view.command("refill ") + suspended.get();
        }
        List<String> missing = voters.stream()
                .map(ClusterView.Node::id)
                .filter(voter -> !voter.equals(id) && !others.contains(voter))
                .toList();
        if (missing.isEmpty()) {
            return "the majority of two voters needs both. Add a third node, or run client.sh member remove for one";
        }
        return "the majority needs it. Down, behind, cut off, without its folder or about to stop: "
                + String.join(", ", missing)
                + ". Bring them back, or run client.sh member remove for all that leave for good";
    }
}
