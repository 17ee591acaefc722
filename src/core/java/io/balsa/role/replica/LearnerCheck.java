package io.balsa.role.replica;

import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import io.balsa.role.state.Node;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides on a leader whether a learner has shown the state of the voters. An equal log does not prove that: other code
 * builds another state from it, and enough such voters would overrule or replace the sound ones.
 *
 * <p>The proof is a comparison of digests that began after the learner had caught up.
 */
final class LearnerCheck {
    private final Node node;
    private final LocalReplica own;
    private final VerificationSchedule schedule;
    private final DigestRounds rounds;

    /** For each learner that is to get a vote, the last index of the log when it had caught up. */
    private final Map<NodeId, Long> caughtUpAt = new TreeMap<>();

    LearnerCheck(Node node, LocalReplica own, VerificationSchedule schedule) {
        this.node = node;
        this.own = own;
        this.schedule = schedule;
        this.rounds = new DigestRounds(node.settings().replica().trustSnapshots(), own.exactDigests);
    }

    /** Collects the newest digests, while a learner waits for a vote. */
    void tick() {
        caughtUpAt.keySet().removeIf(member -> !node.configuration().isLearner(member));
        if (!caughtUpAt.isEmpty()) {
            rounds.note(node.id(), own.greeting());
            own.others.ofMembers().forEach(rounds::note);
        }
    }

    /** Whether the learner has shown its state. If not, the members compare their states soon. */
    boolean isProven(NodeId learner) {
        Optional<Hello.Replica> greeting = own.others.of(learner).filter(other -> !other.suspended());
        if (greeting.isEmpty()) {
            return false;
        } else if (own.poison.isBlocked()) {
            return greeting.get().poisonIndex() == own.poison.index(); // neither would reach an entry for digests
        } else if (own.exactDigests.isEmpty() && !node.settings().replica().trustSnapshots()) {
            return true;
        }
        long since =
                caughtUpAt.computeIfAbsent(learner, first -> node.log().last().index());
        DigestRounds.Verdict verdict = judge(learner);
        if (verdict == DigestRounds.Verdict.UNKNOWN) {
            schedule.requireAfter(since, greeting.get().appliedIndex());
        }
        return verdict == DigestRounds.Verdict.EQUAL;
    }

    /** Returns why the learner's state is known to be another one, with the next step. */
    Optional<String> objectionTo(NodeId learner) {
        return own.others
                .of(learner)
                .filter(other -> node.configuration().isLearner(learner)
                        && !node.peers().isQuiet(learner)
                        && other.refillAfter() < 0)
                .flatMap(other -> objectionTo(learner, other).or(() -> failedDigest(learner, other)));
    }

    private Optional<String> objectionTo(NodeId learner, Hello.Replica other) {
        long blockedAt = own.poison.index();
        if (blockedAt != 0 && other.appliedIndex() >= blockedAt) {
            return Optional.of(learner + " cannot be compared while the leader's state machine fails at index "
                    + blockedAt + "; run client.sh diagnose");
        } else if (other.poisonIndex() != 0
                && other.poisonIndex() != blockedAt
                && !node.configuration().decisions().skipped().contains(other.poisonIndex())) {
            return Optional.of("the state machine of " + learner + " fails at index " + other.poisonIndex()
                    + "; start it with the code of the voters");
        } else if (other.suspended() || judge(learner) == DigestRounds.Verdict.DIFFERENT) {
            return Optional.of(
                    "the state of " + learner + " is not that of the voters; start it with their code, and run "
                            + node.command("refill " + learner));
        } else if (other.diverged().orElse(false)) {
            return Optional.of(learner
                    + " still runs the code that has built another state; restart it with the code of the voters");
        } else if (judge(learner) == DigestRounds.Verdict.VOTERS_DIFFER) {
            return Optional.of(learner + " cannot be compared, because no majority of the voters has one state; run "
                    + node.command("verify") + ", and refill the wrong ones");
        }
        return Optional.empty();
    }

    private Optional<String> failedDigest(NodeId learner, Hello.Replica other) {
        return Stream.of(other, own.greeting())
                .flatMap(rounds::missingIn)
                .filter(Digests.LeftOut::failed)
                .findFirst()
                .map(machine -> learner + " cannot be compared, because the digest of " + machine.name()
                        + " fails; fix what the logs of the nodes show, and run " + node.command("verify"));
    }

    private DigestRounds.Verdict judge(NodeId learner) {
        tick();
        SortedMap<NodeId, Hello.Replica> unsound = own.others.ofMembers();
        unsound.values().removeIf(other -> !other.suspended() && other.poisonIndex() == 0);
        return rounds.judge(
                learner,
                caughtUpAt.getOrDefault(learner, Long.MAX_VALUE),
                node.configuration(),
                unsound.keySet(),
                own.others
                        .otherMembers()
                        .filter(member -> !node.peers().worksBothWays(member))
                        .collect(Collectors.toSet()));
    }
}
