package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.Survey;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.show.ClusterView;
import io.balsa.show.ShardViews;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** What the verbs for a member do about its shards. In a cluster without shards that is nothing. */
record MemberShards(ClientMain client, ClusterView main) {
    /** Returns the view of each shard that the member has or gets; empty for one of which no node answers. */
    Map<String, Optional<ClusterView>> viewsOf(String member) {
        ShardViews shards = new ShardViews(client.cluster().nodes(), main);
        Map<String, CompletionStage<Optional<ClusterView>>> asked = new LinkedHashMap<>();
        await(shards.list()).shards().stream()
                .filter(shard -> shard.concerns(member))
                .forEach(shard -> asked.put(shard.group(), shards.view(shard)));
        Map<String, Optional<ClusterView>> views = new LinkedHashMap<>();
        asked.forEach((group, view) -> views.put(group, await(view)));
        return views;
    }

    /**
     * Lets the member return with an empty folder to each shard whose leader does not hear it. That leader gives
     * the vote back by itself when the member has caught up.
     *
     * @return the shards in which the old folder may still have the vote
     */
    List<String> renew(String member) {
        try {
            return LeaderWait.until(client, () -> askToRenew(member), List::isEmpty);
        } catch (Failure noList) {
            // The main group may need this very member before it can list the shards.
            client.output().remark(noList.getMessage());
            return main.shardGroups();
        }
    }

    private List<String> askToRenew(String member) {
        Map<String, Optional<ClusterView>> left = viewsOf(member);
        left.values().removeIf(view -> view.isPresent() && !hasSilentVoter(view.get(), member));
        left.forEach((group, view) -> view.filter(ClusterView::isLed)
                .flatMap(ClusterView::leaderAddress)
                .ifPresent(leader -> {
                    // The answer comes only after the catch-up; the next views show sooner that it has worked.
                    CompletionStage<?> unused =
                            client.cluster().nodes().ofShard(group).changeMembers(leader, Members.renewing(member));
                }));
        return List.copyOf(left.keySet());
    }

    private static boolean hasSilentVoter(ClusterView shard, String member) {
        ClusterView.Node node = shard.nodes().get(member);
        return node != null
                && node.isVoter()
                && node.seen().filter(Survey::isHeard).isEmpty();
    }

    /**
     * Asks once for the replicas that a restore on too few nodes has left out, if there are enough members now.
     *
     * @return false if it is worth asking again
     */
    boolean completeRestore() {
        try {
            if (ShardVerbs.list(client, main).shards().stream().anyMatch(this::canGetMoreReplicas)) {
                return !ShardVerbs.plan(client, new AdminQuestion.MoveShards(List.of(), List.of(), false))
                        .changed();
            }
            return true;
        } catch (Failure failure) {
            client.output().remark("shard balance: " + failure.getMessage());
            return failure.exitCode() == ClientExitCode.UNSAFE;
        }
    }

    private boolean canGetMoreReplicas(ShardStatus shard) {
        return main.shardSets().stream()
                .filter(set -> set.groups().contains(shard.group()))
                .anyMatch(set ->
                        shard.wanted().size() < set.replicas() && main.nodes().size() >= set.replicas());
    }

    /** Asks once that these members be drained, and returns whether they are. */
    boolean drain(List<String> members) {
        if (!main.hasShards()) {
            return true;
        }
        try {
            if (ShardVerbs.list(client, main).shards().stream()
                    .noneMatch(shard -> members.stream().anyMatch(shard::concerns))) {
                return true;
            }
            if (ShardVerbs.plan(client, new AdminQuestion.MoveShards(members, List.of(), false))
                    .changed()) {
                client.output().remark("shard drain " + String.join(" ", members) + ": begun");
            }
        } catch (Failure failure) {
            client.output()
                    .remark("shard drain " + String.join(" ", members) + ": " + failure.getMessage()
                            + ". To give the removal up, raise replicas again, and run shard balance --include");
        }
        return false;
    }
}
