package io.balsa.cli.pod;

import io.balsa.InternalApi;
import io.balsa.cli.pod.StopRule.Verdict;
import io.balsa.cli.pod.StopRule.When;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides for {@code AwaitStopVerb} what comes first when a StatefulSet is to have fewer pods than the cluster has
 * members: those members are removed, and only then does a pod stop. A pod that is down runs no verb, so every pod that
 * stops removes all of them, as {@code AwaitVoteVerb} does.
 */
@InternalApi
public record ShrinkRule(StopRule rule, StatefulSet set) {
    /** Returns the verdict for a pod that the StatefulSet leaves out, while no leader can be asked. */
    public static Verdict withoutLeader(StatefulSet set) {
        return new Verdict(When.NOT_YET, leaving(set) + " needs a leader" + undo());
    }

    /** Returns the verdict for this member; empty when {@link StopRule} decides. */
    public Optional<Verdict> judge(String id) {
        if (!hasLeader()) {
            return Optional.of(withoutLeader(set)).filter(verdict -> set.leavesOut(id));
        }
        boolean isNeeded = rule.voters().stream().anyMatch(voter -> voter.id().equals(id) && StopRule.isUp(voter));
        if (hasSurplusVoters() && (isNeeded || set.leavesOut(id))) {
            return Optional.of(new Verdict(When.NOT_YET, leaving(set) + obstacle()));
        }
        if (!set.leavesOut(id)) {
            return Optional.empty();
        }
        // A new node asks to join until it has had a vote. If it stopped now, it might get that vote as it goes.
        return Optional.of(
                rule.view().nodes().containsKey(id)
                        ? new Verdict(When.NOT_YET, "it is joining, and leaves when it has caught up")
                        : new Verdict(When.SOON, "it is no member any more"));
    }

    /**
     * Returns the members to remove now.
     *
     * @param removedBefore a member without a vote that is back after its removal is joining, and is left to finish
     */
    public List<String> removable(Set<String> removedBefore) {
        if (!hasLeader() || !restIsFit()) {
            return List.of();
        }
        return surplus().stream()
                .filter(member -> member.isVoter() || !removedBefore.contains(member.id()))
                .map(ClusterView.Node::id)
                .toList();
    }

    public boolean hasSurplusVoters() {
        return surplus().stream().anyMatch(ClusterView.Node::isVoter);
    }

    private boolean hasLeader() {
        return rule.view().quorum() && rule.view().leading().isPresent();
    }

    private List<ClusterView.Node> surplus() {
        return rule.view().nodes().values().stream()
                .filter(member -> set.leavesOut(member.id()))
                .toList();
    }

    private List<ClusterView.Node> rest() {
        return rule.voters().stream()
                .filter(voter -> !set.leavesOut(voter.id()))
                .toList();
    }

    private List<String> unfit() {
        List<String> fit = rule.fit(rest(), voter -> true);
        return rest().stream()
                .map(ClusterView.Node::id)
                .filter(voter -> !fit.contains(voter))
                .toList();
    }

    private boolean restIsFit() {
        return rest().size() - unfit().size() > rest().size() / 2;
    }

    private String obstacle() {
        return restIsFit()
                ? " is under way"
                : " needs a majority of the voters that stay. Down, behind or cut off: " + String.join(", ", unfit())
                        + undo();
    }

    private static String leaving(StatefulSet set) {
        return "replicas is " + set.replicas() + ", and the removal of the members from " + set.name() + "-"
                + set.replicas() + " on";
    }

    private static String undo() {
        return ". Bring the pods back that are not ready, or raise replicas again";
    }
}
