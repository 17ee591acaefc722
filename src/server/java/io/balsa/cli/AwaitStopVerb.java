package io.balsa.cli;

import io.balsa.Consistency;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.lock.LockFormatException;
import io.balsa.lock.LockQuery;
import io.balsa.lock.LockState;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Waits until a member may stop; {@link StopRule} decides that.
 *
 * <p>Several members may ask at the same time. So each first acquires a lock of its own name, and the fences order
 * them. The lock is never released: it must outlast this process, until the others see that the node has stopped.
 */
@Command(
        name = "await-stop",
        description = {
            "Waits until a member can stop without taking the majority away. Stop its node at once afterwards.",
            "Members that ask at the same time get their turns one after the other. The wait also ends when for 25 s"
                    + " there is no leader, or all voters that run have asked."
        })
final class AwaitStopVerb extends Verb {
    private static final String LOCKS = "balsa/stopping/";

    /** Twice as long as a node takes to stop. */
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(20);

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Parameters(paramLabel = "ID", description = "The member that is to stop.")
    private String id;

    private Optional<Held> announcement = Optional.empty();
    private long committedBefore = Long.MAX_VALUE;

    @Override
    void run(ClientMain client) {
        LockVerbs.checkName(id);
        Coordination shared = client.cluster().coordination(TIME_TO_LIVE);
        StopRule.Verdict verdict = judge(client, shared);
        Patience patience = new Patience(System.nanoTime());
        String reported = "";
        while (!patience.isOver(verdict, System.nanoTime())) {
            if (!verdict.reason().equals(reported)) {
                reported = verdict.reason();
                client.output().remark(id + " waits before it stops: " + reported);
            }
            await(TimerThread.pause(INTERVAL));
            verdict = judge(client, shared);
        }
        client.print(Answer.of(Map.of("id", id, "reason", verdict.reason()), id + " may stop: " + verdict.reason()));
    }

    private StopRule.Verdict judge(ClientMain client, Coordination shared) {
        Map<String, Long> stopping = announce(client, shared);
        try {
            ClusterView view = client.cluster().view();
            long now = view.leading().map(Status::commitIndex).orElse(Long.MAX_VALUE);
            long committed = Math.min(committedBefore, now);
            committedBefore = now;
            return new StopRule(view, committed, stopping).judge(id);
        } catch (Failure failure) {
            if (failure.exitCode() != ClientExitCode.UNAVAILABLE) {
                throw failure;
            }
            return new StopRule.Verdict(StopRule.When.SOON, "no node answers");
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
