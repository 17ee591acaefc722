package io.balsa.cli;

import io.balsa.protocol.AdminRequest.Members;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Makes a pod that has started a voter, where {@code raft.discovery} does not: the pod has the volume of a member that
 * {@link ShrinkRule} has removed, or the leader was started as the only node. It never replaces a lost data folder.
 */
@Command(
        name = "await-vote",
        description = {
            "In a pod of a StatefulSet: waits until its node is a voter, and adds and promotes it if necessary.",
            "While there is no leader, a pod of the newest revision deletes outdated pods that are not ready."
        })
final class AwaitVoteVerb extends Verb {
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    @Parameters(index = "0", paramLabel = "ID", description = "The name of the pod.")
    private String id;

    @Parameters(index = "1", paramLabel = "REF", description = "The address of its node.")
    private String address;

    private long committedBefore = Long.MAX_VALUE;
    private long waitingSince;

    @Override
    void run(ClientMain client) {
        String full = MemberVerbs.checkedAddress(id, address);
        Pod pod = new Pod(KubernetesApi.ofThisPod(System.getenv()), id, client.output()::remark);
        waitingSince = System.nanoTime();
        Optional<ClusterView> led = led(client);
        while (led.filter(this::isVoter).isEmpty()) {
            Optional<StatefulSet> set = pod.statefulSet().filter(found -> !found.leavesOut(id));
            if (set.isPresent() && led.isPresent()) {
                join(client, led.get(), full);
            } else if (set.isPresent() && pod.isUpToDate(set.get())) {
                awaitLeader(pod, set.get());
            }
            await(TimerThread.pause(INTERVAL));
            led = led(client);
        }
        client.print(Answer.of(Map.of("id", id), id + " is a voter"));
    }

    private static Optional<ClusterView> led(ClientMain client) {
        return AwaitStopVerb.view(client)
                .filter(view -> view.quorum() && view.leading().isPresent());
    }

    private boolean isVoter(ClusterView view) {
        return view.nodes().containsKey(id) && view.nodes().get(id).isVoter();
    }

    /** Promotes the node only when it has caught up, because a change that waits for that holds up all others. */
    private void join(ClientMain client, ClusterView view, String full) {
        ClusterView.Node member = view.nodes().get(id);
        if (member == null) {
            MemberVerbs.offer(client, view, Members.adding(Map.of(id, full)), "add " + id);
        } else if (new StopRule(view, committedBefore, Map.of(), 0).hasCaughtUp(member)) {
            MemberVerbs.offer(client, view, Members.promoting(id), "promote " + id);
        }
        committedBefore = view.leading().map(Status::commitIndex).orElseThrow();
        waitingSince = System.nanoTime();
    }

    private void awaitLeader(Pod pod, StatefulSet set) {
        if (System.nanoTime() - waitingSince >= Pod.STUCK_AFTER.toNanos()) {
            pod.replaceStuckPods(set);
            waitingSince = System.nanoTime();
        }
    }
}
