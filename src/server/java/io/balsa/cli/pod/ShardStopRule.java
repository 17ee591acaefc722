package io.balsa.cli.pod;

import io.balsa.InternalApi;
import io.balsa.cli.pod.StopRule.Verdict;
import io.balsa.cli.pod.StopRule.When;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.show.ClusterView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Decides whether a member may stop when it has shards: the {@link StopRule} of each must agree. */
@InternalApi
public final class ShardStopRule {
    private final Map<String, Long> committedBefore = new HashMap<>();

    /**
     * Judges a member. One that has asked earlier but has to wait for one of its groups stays in all the others
     * too. It may wait for this very member, which only a restart repairs.
     *
     * @param shardsOf returns the view of each shard of a member; empty if none of its nodes answers
     */
    public Verdict judge(String id, StopRule main, Function<String, Map<String, Optional<ClusterView>>> shardsOf) {
        Map<String, Long> turns = new HashMap<>(main.stopping());
        StopRule inTurn = new StopRule(main.view(), main.committed(), turns, main.replicas());
        List<String> earlier = turns.keySet().stream()
                .filter(other -> turns.get(other) < turns.getOrDefault(id, Long.MAX_VALUE))
                .sorted(Comparator.comparing(turns::get))
                .toList();
        for (String other : earlier) {
            if (strictest(other, inTurn, shardsOf.apply(other)).when() == When.NOT_YET) {
                turns.put(other, Long.MAX_VALUE);
            }
        }
        return strictest(id, inTurn, shardsOf.apply(id));
    }

    /** Among equal verdicts it returns the one for the main group. */
    private Verdict strictest(String id, StopRule main, Map<String, Optional<ClusterView>> shards) {
        Verdict strictest = main.judge(id);
        for (Map.Entry<String, Optional<ClusterView>> shard : shards.entrySet()) {
            Verdict own = shard.getValue()
                    .map(view -> judgeShard(id, main, view))
                    .orElse(new Verdict(When.SOON, "no node answers"));
            if (own.when().compareTo(strictest.when()) > 0) {
                strictest = new Verdict(own.when(), "in " + shard.getKey() + " " + own.reason());
            }
        }
        // Members that cannot announce themselves take turns, even while the main group has no majority to lose.
        int turn = main.stopping().containsKey(id)
                ? 0
                : main.view().nodes().headMap(id).size();
        return new Verdict(strictest.when(), strictest.reason(), turn);
    }

    private Verdict judgeShard(String id, StopRule main, ClusterView view) {
        if (view.nodes().containsKey(id) && !view.nodes().get(id).isVoter()) {
            return new Verdict(When.SOON, "it is about to get a vote");
        }
        long now = view.leading().map(AdminReply.Status::commitIndex).orElse(Long.MAX_VALUE);
        long committed = Math.min(now, committedBefore.getOrDefault(view.group(), now));
        committedBefore.put(view.group(), now);
        // That all nodes of one shard are about to stop does not mean that the whole cluster is.
        boolean allStop = main.voters().stream()
                .filter(StopRule::isUp)
                .allMatch(voter -> main.stopping().containsKey(voter.id()));
        return new StopRule(
                        view,
                        committed,
                        main.stopping(),
                        allStop ? main.replicas() : main.view().nodes().size())
                .judge(id);
    }
}
