package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.pod.KubernetesApi;
import io.balsa.cli.pod.Pod;
import io.balsa.cli.pod.ShrinkRule;
import io.balsa.cli.pod.StatefulSet;
import io.balsa.cli.pod.StopRule;
import io.balsa.model.Scope;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Makes a pod that has started a voter, where {@code raft.discovery} does not: the pod has the volume of a member that
 * {@link ShrinkRule} has removed, or the leader was started as the only node. It never replaces a lost data folder.
 */
@Command(
        name = "await-vote",
        description = {
            "Waits until the node of this StatefulSet pod is a voter, and adds and promotes it if necessary.",
            "It also removes the members whose pods the StatefulSet is scaling away. While there is no"
                    + " leader, a pod of the newest revision deletes outdated pods that are not ready."
        })
@Covers(Scope.CLUSTER)
final class AwaitVoteVerb extends Verb {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    @Parameters(index = "0", paramLabel = "ID", description = "The name of the pod.")
    private String id;

    @Parameters(index = "1", paramLabel = "REF", description = "The address of its node, as HOST:PORT.")
    private String address;

    private long committedBefore = Long.MAX_VALUE;
    private long waitingSince;

    @Override
    void run(ClientMain client) {
        String full = MemberVerbs.checkedAddress(id, address);
        Pod pod = new Pod(KubernetesApi.ofThisPod(System.getenv()), id, client.output()::remark);
        waitingSince = System.nanoTime();
        while (!step(client, pod, full)) {
            await(TimerThread.pause(INTERVAL));
        }
        client.print(Answer.of(Map.of("id", id), id + " is a voter"));
    }

    /** Returns whether nothing is left to do. */
    private boolean step(ClientMain client, Pod pod, String full) {
        Optional<StatefulSet> set = pod.statefulSet().filter(found -> !found.leavesOut(id));
        Optional<ClusterView> led = AwaitStopVerb.view(client)
                .filter(view -> view.quorum() && view.leading().isPresent());
        if (led.isEmpty()) {
            set.filter(pod::isUpToDate).ifPresent(found -> awaitLeader(pod, found));
            return false;
        }
        waitingSince = System.nanoTime();
        long now = led.get().leading().map(Status::commitIndex).orElseThrow();
        StopRule rule = new StopRule(led.get(), Math.min(committedBefore, now), Map.of(), 0);
        committedBefore = now;
        Optional<ShrinkRule> shrinking =
                set.map(found -> new ShrinkRule(rule, found)).filter(ShrinkRule::hasSurplusVoters);
        shrinking.ifPresent(due -> AwaitStopVerb.remove(client, led.get(), due.removable(Set.of())));
        set.ifPresent(found -> join(client, rule, full));
        // The leader lists a node with an empty volume as a voter too, but that node never catches up.
        return shrinking.isEmpty()
                && rule.voters().stream().anyMatch(voter -> voter.id().equals(id) && rule.hasCaughtUp(voter))
                && new MemberShards(client, led.get()).completeRestore();
    }

    /** Promotes the node only when it has caught up, because a change that waits for that holds up all others. */
    private void join(ClientMain client, StopRule rule, String full) {
        ClusterView.Node member = rule.view().nodes().get(id);
        if (member == null) {
            MemberVerbs.offer(client, rule.view(), Members.adding(Map.of(id, full)), "add " + id);
        } else if (!member.isVoter() && rule.hasCaughtUp(member)) {
            MemberVerbs.offer(client, rule.view(), Members.promoting(id), "promote " + id);
        }
    }

    private void awaitLeader(Pod pod, StatefulSet set) {
        if (System.nanoTime() - waitingSince >= Pod.STUCK_AFTER.toNanos()) {
            pod.replaceStuckPods(set);
            waitingSince = System.nanoTime();
        }
    }
}
