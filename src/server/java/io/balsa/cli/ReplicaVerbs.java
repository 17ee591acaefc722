package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.Administration;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PurgeReport;
import io.balsa.client.RefusedException;
import io.balsa.client.Verification;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.Advice;
import io.balsa.model.Scope;
import io.balsa.model.ShardSummary;
import io.balsa.model.ShardSummary.Problem;
import io.balsa.show.Answer;
import io.balsa.show.Covers;
import io.balsa.show.ReplicaAnswers;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verbs that compare the replicas, purge their files, refill one, and skip a poison command. */
final class ReplicaVerbs {
    private ReplicaVerbs() {}

    @Command(
            name = "verify",
            description = "Compares the states of all members at the same index, in every group or only in --group.",
            footer = {
                "",
                "Exit code 0 if all compared members agree, 9 if they differ or a member is suspended.",
                "It is also 9 if a state machine has not provided a digest.",
                "The output names the members that were not compared."
            })
    @Covers(Scope.CLUSTER)
    static final class Verify extends Verb {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How long the members may take to compute their digests; default: 1m.")
        private Duration wait = Duration.ofMinutes(1);

        @Override
        void run(ClientMain client) {
            Administration cluster = client.administration();
            Verification result = awaitWork(
                    client.namedGroup().isPresent() ? cluster.replicas().verify(wait) : cluster.verify(wait));
            client.print(ReplicaAnswers.verified(result));
            if (client.format() == Answer.Format.TEXT) {
                ReplicaAnswers.notCompared(result).ifPresent(client.output()::remark);
            }
            ofShards(result).forEach(client.output()::remark);
            ReplicaAnswers.unverified(result).forEach(client.output()::remark);
            requireSound(result);
        }

        /** In an outage, one line stands for many shards with the same result, so that any other result stands out. */
        private static List<String> ofShards(Verification result) {
            Stream<Problem> lines = result.shards().entrySet().stream()
                    .map(shard -> new Problem(shard.getKey(), shard.getKey() + ": " + verdict(shard.getValue())));
            boolean isComplete = result.unverified().isEmpty()
                    && result.shards().values().stream()
                            .allMatch(own -> ReplicaAnswers.notCompared(own).isEmpty());
            return isComplete ? lines.map(Problem::text).toList() : ShardSummary.of(lines);
        }

        private static String verdict(Verification shard) {
            return (shard.isSound() ? "its replicas agree" : found(shard).getMessage())
                    + ReplicaAnswers.notCompared(shard)
                            .map(others -> "; " + others)
                            .orElse("");
        }

        /** A difference that was found goes before a shard that could not be compared. */
        private static void requireSound(Verification result) {
            if (!result.isGroupSound()) {
                throw found(result);
            }
            result.shards().forEach((shard, own) -> {
                if (!own.isSound()) {
                    throw found(own).in(shard);
                }
            });
            if (!result.unverified().isEmpty()) {
                throw failure(result.unverified().get(0)).withHint("client.sh diagnose examines all shards");
            }
        }

        private static Failure found(Verification result) {
            if (result.differing().isEmpty() && result.suspended().isEmpty()) {
                return new Failure(
                        ClientExitCode.FOUND,
                        "there is no digest of "
                                + String.join(", ", result.leftOut().keySet()),
                        "the log of the node says how the machine has failed; if it has not, --wait waits longer");
            }
            String problem = result.differing().isEmpty()
                    ? "a member is suspended"
                    : "the replicas differ in " + String.join(", ", result.differing());
            Advice next = result.suspended().isEmpty()
                    ? Advice.of("client.sh diagnose says what to do; monitoring.md#replicas-differ has the steps")
                    : Advice.run("refill " + result.suspended().get(0) + " replaces its state by the leader's");
            return new Failure(ClientExitCode.FOUND, problem, next);
        }
    }

    @Command(
            name = "purge",
            description = "Removes deleted data from the files of all nodes, in every group or only in --group.",
            footer = {
                "",
                "Exit code 0 when the files of all nodes are gone, and 4 if a node is down, too old, or has failed.",
                "Subscribers and watchers that are behind get a gap."
            })
    @Covers(Scope.CLUSTER)
    static final class Purge extends Verb {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How long each member may take in each group; default: 10m.")
        private Duration wait = Duration.ofMinutes(10);

        @Override
        void run(ClientMain client) {
            Administration cluster = client.administration();
            PurgeReport report =
                    await(client.namedGroup().isPresent() ? cluster.purgeGroup(wait) : cluster.purge(wait));
            client.print(ReplicaAnswers.purged(report));
            await(CompletableFuture.completedFuture(report).thenApply(PurgeReport::requireComplete));
        }
    }

    @Command(
            name = "refill",
            description = "Replaces the state of a follower with the leader's, and lifts its suspension.")
    @Covers(Scope.GROUP)
    static final class Refill extends Verb {
        @Parameters(paramLabel = "ID", description = "The member. If it is the leader, transfer leadership first.")
        private String id;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How long to wait for completion; the refill continues after a timeout. Default: 10m.")
        private Duration wait = Duration.ofMinutes(10);

        @Override
        void run(ClientMain client) {
            String member =
                    LogVerbs.source(client.cluster().view(), Optional.of(id)).id();
            long applied = awaitWork(client.administration().replicas().refill(member, wait));
            client.print(ReplicaAnswers.refilled(member, applied));
        }
    }

    @Command(
            name = "skip",
            description = "Makes all members skip the command that their state machine fails on.",
            footer = {"", "This cannot be undone. Inspect the command first: client.sh log show --entry INDEX"})
    @Covers(Scope.GROUP)
    static final class Skip extends Verb {
        @Parameters(paramLabel = "INDEX", description = "The index reported by the poison-command alarm.")
        private long index;

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How long the members may take to get past the command; default: 1m.")
        private Duration wait = Duration.ofMinutes(1);

        @Override
        void run(ClientMain client) {
            if (index < 1) {
                throw Failure.usage("INDEX must be 1 or more", "client.sh diagnose names the index of the command");
            }
            long recorded = awaitWork(client.administration().replicas().skip(index, wait));
            client.print(ReplicaAnswers.skipped(index, recorded));
        }
    }

    private static <T> T awaitWork(CompletionStage<T> work) {
        return await(work.exceptionally(failure -> {
            throw failure(Waits.causeOf(failure));
        }));
    }

    private static Failure failure(Throwable cause) {
        if (cause instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.UNSUPPORTED) {
            return new Failure(
                    ClientExitCode.UNSAFE,
                    cause.getMessage(),
                    "nothing was changed; client.sh diagnose shows the state of each member");
        }
        return cause instanceof OutcomeUnknownException
                ? Failure.of(cause).withHint("client.sh diagnose shows whether it was done; --wait waits longer")
                : Failure.of(cause);
    }
}
