package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Consistency;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.cli.pod.KubernetesApi;
import io.balsa.cli.pod.Patience;
import io.balsa.cli.pod.Pod;
import io.balsa.cli.pod.ShardStopRule;
import io.balsa.cli.pod.ShrinkRule;
import io.balsa.cli.pod.StatefulSet;
import io.balsa.cli.pod.StopRule;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockState;
import io.balsa.model.Scope;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Waits until a member may stop; {@link StopRule} decides that, and in a StatefulSet {@link ShrinkRule} before it.
 *
 * <p>Several members may ask at the same time. So each first acquires a lock of its own name, and the fences order
 * them. The lock is never released: it must outlast this process, until the others see that the node has stopped.
 */
@Command(
        name = "await-stop",
        description = {
            "Waits until a member can stop without the cluster losing its majority. Stop its node"
                    + " immediately afterwards.",
            "Members that ask at the same time are served one at a time. The wait also ends if, for 25 s,"
                    + " there is no leader or all running voters are waiting to stop."
        })
@Covers(Scope.CLUSTER)
final class AwaitStopVerb extends Verb {
    private static final String LOCKS = "balsa/stopping/";

    /** Twice as long as a node takes to stop. */
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(20);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Parameters(paramLabel = "ID", description = "The member to stop.")
    private String id;

    @Option(
            names = "--in-stateful-set",
            description = "The member is the pod in which this command runs. First removes the members whose pods"
                    + " the StatefulSet is scaling away. Also deletes outdated pods that are not ready and"
                    + " block the stop.")
    private boolean inStatefulSet;

    private final Set<String> removed = new HashSet<>();
    private final ShardStopRule shards = new ShardStopRule();
    private Optional<Held> announcement = Optional.empty();
    private long committedBefore = Long.MAX_VALUE;
    private long heldUpSince;

    @Override
    void run(ClientMain client) {
        LockVerbs.checkName(id);
        Optional<Pod> pod = inStatefulSet
                ? Optional.of(new Pod(KubernetesApi.ofThisPod(System.getenv()), id, client.output()::remark))
                : Optional.empty();
        Coordination shared = client.cluster().coordination(TIME_TO_LIVE);
        heldUpSince = System.nanoTime();
        StopRule.Verdict verdict = step(client, shared, pod);
        Patience patience = new Patience(System.nanoTime());
        String reported = "";
        while (!patience.isOver(verdict, System.nanoTime())) {
            if (!verdict.reason().equals(reported)) {
                reported = verdict.reason();
                client.output().remark(id + " waits before it stops: " + reported);
            }
            await(TimerThread.pause(INTERVAL));
            verdict = step(client, shared, pod);
        }
        client.print(Answer.of(Map.of("id", id, "reason", verdict.reason()), id + " may stop: " + verdict.reason()));
    }

    private StopRule.Verdict step(ClientMain client, Coordination shared, Optional<Pod> pod) {
        Optional<StatefulSet> set = pod.flatMap(Pod::statefulSet);
        Optional<String> over = pod.flatMap(own -> own.whyWaitIsOver(System.nanoTime()));
        if (over.isPresent()) {
            return new StopRule.Verdict(StopRule.When.NOW, over.get());
        }
        StopRule.Verdict verdict = judge(client, announce(client, shared), set);
        if (verdict.when() != StopRule.When.NOT_YET) {
            heldUpSince = System.nanoTime();
        } else if (set.isPresent() && System.nanoTime() - heldUpSince >= Pod.STUCK_AFTER.toNanos()) {
            pod.orElseThrow().replaceStuckPods(set.get());
            heldUpSince = System.nanoTime();
        }
        return verdict;
    }

    private StopRule.Verdict judge(ClientMain client, Map<String, Long> stopping, Optional<StatefulSet> set) {
        Optional<ClusterView> view = view(client);
        if (view.isEmpty()) {
            return set.filter(found -> found.leavesOut(id))
                    .map(ShrinkRule::withoutLeader)
                    .orElse(new StopRule.Verdict(StopRule.When.SOON, "no node answers"));
        }
        long now = view.get().leading().map(Status::commitIndex).orElse(Long.MAX_VALUE);
        int replicas = set.map(StatefulSet::replicas).orElse(0);
        StopRule rule = new StopRule(view.get(), Math.min(committedBefore, now), stopping, replicas);
        committedBefore = now;
        return set.flatMap(found -> shrink(client, new ShrinkRule(rule, found)))
                .orElseGet(() -> judgeAllGroups(client, rule));
    }

    private StopRule.Verdict judgeAllGroups(ClientMain client, StopRule main) {
        try {
            return main.view().hasShards()
                    ? shards.judge(id, main, new MemberShards(client, main.view())::viewsOf)
                    : main.judge(id);
        } catch (Failure silent) {
            return new StopRule.Verdict(StopRule.When.NOT_YET, "its shards are unknown: " + silent.getMessage());
        }
    }

    private Optional<StopRule.Verdict> shrink(ClientMain client, ShrinkRule shrinking) {
        removed.removeIf(member -> !shrinking.set().leavesOut(member));
        List<String> surplus = shrinking.removable(removed);
        if (remove(client, shrinking.rule().view(), surplus)) {
            removed.addAll(surplus);
        }
        return shrinking.judge(id);
    }

    /** Returns whether the leader of the view has removed these members. */
    static boolean remove(ClientMain client, ClusterView view, List<String> members) {
        Members change = Members.removing(members.toArray(String[]::new));
        return !members.isEmpty()
                && new MemberShards(client, view).drain(members)
                && MemberVerbs.offer(client, view, change, "remove " + String.join(" ", members));
    }

    /** Returns the view of the cluster; empty when no node answers. */
    static Optional<ClusterView> view(ClientMain client) {
        try {
            return Optional.of(client.cluster().view());
        } catch (Failure failure) {
            if (failure.exitCode() != ClientExitCode.UNAVAILABLE) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    /**
     * Returns the fences of the members that are about to stop. Returns none while the cluster grants no lock, because
     * a restart may be what repairs that.
     */
    private Map<String, Long> announce(ClientMain client, Coordination shared) {
        try {
            if (announcement.filter(Held::isHeld).isEmpty()) {
                announcement = shared.lock(LOCKS + id).tryAcquire();
            }
            return announcement.isEmpty() ? Map.of() : announcements(client);
        } catch (UnavailableException
                | OutcomeUnknownException
                | RefusedException
                | LockFormatException
                | Failure noLocks) {
            return Map.of();
        }
    }

    private static Map<String, Long> announcements(ClientMain client) throws LockFormatException {
        byte[] query = LockVerbs.addressed(LockQuery.Find.of(LOCKS));
        byte[] answer = await(client.cluster().query(query, Freshness.of(Consistency.LINEARIZABLE)));
        return LockState.Page.decode(answer).states().stream()
                .collect(Collectors.toMap(lock -> lock.name().substring(LOCKS.length()), LockState::fence));
    }
}
