package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.cluster.ExampleCluster;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.Connection;
import io.balsa.client.NodeAdmin;
import io.balsa.client.RefusedException;
import io.balsa.client.ShardVisitor;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome;
import io.balsa.measure.ProgramInfo;
import io.balsa.model.Advice;
import io.balsa.model.HostName;
import io.balsa.model.PeerAddress;
import io.balsa.model.Scope;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.Answer;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.show.FollowerTable;
import io.balsa.show.diagnosis.ClusterChecks;
import io.balsa.show.diagnosis.Diagnosis;
import io.balsa.show.diagnosis.DiagnosisCollector.Questions;
import io.balsa.show.diagnosis.Finding;
import io.balsa.show.diagnosis.Thresholds;
import io.balsa.show.machine.JsonClient;
import io.balsa.typed.Readers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verbs that show the state of the cluster, and transfer the leadership. */
final class ClusterVerbs {
    /** The verbs that administer a running cluster, in the order of the help. */
    static final List<Class<?>> ALL = List.of(
            ShowStatus.class,
            Diagnose.class,
            ReplicaVerbs.Verify.class,
            ReplicaVerbs.Purge.class,
            ReplicaVerbs.Refill.class,
            MemberVerbs.Member.class,
            ShardVerbs.class,
            Leader.class,
            Replication.class);

    private ClusterVerbs() {}

    @Command(name = "status", description = "Shows the state of every member, including those that do not answer.")
    @Covers(Scope.GROUP)
    static final class ShowStatus extends Verb {
        private static final String CLEAR = "\u001b[H\u001b[2J";

        @Option(
                names = {"-w", "--watch"},
                paramLabel = "TIME",
                arity = "0..1",
                fallbackValue = "1s",
                converter = Durations.class,
                description = "Refreshes the status every TIME, by default 1s, until interrupted.")
        private Duration watch;

        @Override
        void run(ClientMain client) {
            client.print(status(client));
            if (watch != null) {
                untilInterrupted(() -> repeat(client));
            }
        }

        /** The usual hint would name this verb. */
        private static Answer status(ClientMain client) {
            try {
                return client.cluster().view().toAnswer();
            } catch (Failure failure) {
                throw failure.exitCode() == ClientExitCode.UNAVAILABLE
                        ? failure.withHint("bin/node.sh starts a node; --timeout 30s waits longer")
                        : failure;
            }
        }

        private void repeat(ClientMain client) {
            LockSupport.parkNanos(watch.toNanos());
            while (!Thread.interrupted()) {
                refresh(client);
                LockSupport.parkNanos(watch.toNanos());
            }
        }

        /**
         * Prints the state once more. A failure is printed too and does not end the verb: the cluster may answer next
         * time.
         */
        private static void refresh(ClientMain client) {
            try {
                Answer answer = status(client);
                if (client.clearsScreen()) {
                    client.output().print(CLEAR.getBytes(StandardCharsets.US_ASCII));
                }
                client.print(answer);
            } catch (Failure failure) {
                Verbs.report(client, failure);
            }
        }
    }

    @Command(
            name = "diagnose",
            description = "Finds problems and suggests what to do: one line per problem, the most severe first.",
            footer = {"", "Exit code 0 if there is no problem, 9 if there is one, even when no member answers."})
    @Covers(Scope.CLUSTER)
    static final class Diagnose extends Verb {
        @Option(names = "--json", description = "The same as -o json.")
        private boolean json;

        @Option(
                names = "--lag",
                paramLabel = "N",
                description = "How many entries a node may lag behind; default: ${DEFAULT-VALUE}.")
        private long lag = Thresholds.DEFAULT.lag();

        @Option(
                names = "--slow-sync",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "Highest acceptable average sync latency; a single sync may take ten times as long."
                        + " Default: 100ms.")
        private Duration sync = Thresholds.DEFAULT.sync();

        @Option(
                names = "--drift",
                paramLabel = "TIME",
                converter = Durations.class,
                description = "How much a clock may differ from those of the other nodes; default: 1s.")
        private Duration drift = Thresholds.DEFAULT.drift();

        @Option(
                names = "--except",
                paramLabel = "KIND,…",
                split = ",",
                hideParamSyntax = true,
                description = "Omits these findings: ${COMPLETION-CANDIDATES}.")
        private List<Finding.Kind> except = List.of();

        private Diagnosis examine(ClientMain client) {
            NodeAdmin nodes = client.cluster().nodes();
            Questions questions = new Questions(nodes::status, nodes::condition, client.cluster()::isListening);
            if (!client.addresses().areHttp()) {
                return examine(client, questions, ExampleCluster.expectedMembers(client.addresses()));
            }
            Map<String, String> members;
            try {
                members = client.cluster().firstMembers();
            } catch (Failure failure) {
                RuntimeException reason = switch (failure.exitCode()) {
                    case UNAVAILABLE -> new UnavailableException(failure.getMessage());
                    case UNSAFE -> new RefusedException(Outcome.Refusal.FOREIGN, failure.getMessage());
                    default -> throw failure;
                };
                return examineEndpoints(client, reason);
            }
            Diagnosis ofMembers = examine(client, questions, members);
            return ofMembers.isSilence()
                    ? examineEndpoints(client, new UnavailableException("no member answers"))
                    : ofMembers;
        }

        /** Each HTTP address counts as a member that is silent or foreign. Only these ports can be tried from here. */
        private Diagnosis examineEndpoints(ClientMain client, RuntimeException reason) {
            Questions failing = new Questions(
                    _ -> CompletableFuture.failedFuture(reason),
                    _ -> CompletableFuture.failedFuture(reason),
                    client.cluster()::isListening);
            return examine(client, failing, ExampleCluster.expectedMembers(client.addresses()));
        }

        private Diagnosis examine(ClientMain client, Questions questions, Map<String, String> members) {
            ClusterChecks checks = new ClusterChecks(
                    client.administration().group(),
                    (shard, machine) -> readers(client, shard, machine),
                    new Thresholds(lag, sync, drift),
                    ProgramInfo::wallClockMillis,
                    Runnable::run);
            return await(checks.examine(questions, new TreeMap<>(members)));
        }

        /** It is not a finding, which would fail the scripts of operators who have opened their cluster on purpose. */
        private static void warnIfOpen(ClientMain client, ClusterView view) {
            Stream<String> members = view.nodes().values().stream().map(ClusterView.Node::address);
            if (!client.addresses().hasCredentials()
                    && Stream.concat(client.addresses().routes().stream(), members)
                            .filter(PeerAddress::isFull)
                            .anyMatch(address -> !HostName.isLoopback(
                                    PeerAddress.parse(address).host()))) {
                client.output()
                        .remark("warning: the cluster listens beyond loopback, and has answered without credentials;"
                                + " see security.md");
            }
        }

        private static CompletionStage<Readers> readers(
                ClientMain client, Optional<ShardVisitor.Shard> shard, Optional<String> machine) {
            Connection first = client.cluster().connection();
            return shard.map(one -> first.shards(one.set().name())
                            .thenApply(shards -> shards.all()
                                    .get(one.set().groups().indexOf(one.group()))
                                    .connection()))
                    .orElseGet(() -> CompletableFuture.completedFuture(first))
                    .thenCompose(group ->
                            new JsonClient(group, group, machine).readers(false).list());
        }

        @Override
        void run(ClientMain client) {
            Diagnosis diagnosis = examine(client).without(except);
            client.output().print(diagnosis.toAnswer(), json ? Answer.Format.JSON : client.format());
            diagnosis.view().ifPresent(view -> warnIfOpen(client, view));
            List<Finding> findings = diagnosis.findings();
            if (!findings.isEmpty()) {
                String next = findings.get(0).next();
                String count = findings.size() == 1 ? "one thing looks wrong" : findings.size() + " things look wrong";
                throw new Failure(
                        ClientExitCode.FOUND,
                        count,
                        "begin with " + findings.get(0).kind() + ": "
                                + (diagnosis.view().isPresent()
                                        ? next
                                        : client.cluster().unreachableReason().orElse(next)));
            }
        }
    }

    @Command(
            name = "leader",
            description = "Shows the leader, or transfers leadership.",
            subcommands = {LeaderShow.class, LeaderTransfer.class})
    static final class Leader {}

    @Command(name = "show", description = "Shows which member is the leader.")
    @Covers(Scope.GROUP)
    static final class LeaderShow extends Verb {
        @Override
        void run(ClientMain client) {
            show(client, client.cluster().view());
        }

        static void show(ClientMain client, ClusterView view) {
            client.print(view.leaderAnswer().orElseThrow(() -> noLeaderNow(view)));
        }
    }

    @Command(name = "replication", description = "Shows how far the leader has replicated its log to each follower.")
    @Covers(Scope.GROUP)
    static final class Replication extends Verb {
        @Override
        void run(ClientMain client) {
            ClusterView view = client.cluster().view();
            Status leader = view.leading().orElseThrow(() -> noLeaderNow(view));
            client.print(FollowerTable.of(leader));
        }
    }

    @Command(name = "transfer", description = "Transfers leadership to another member, and shows the new leader.")
    @Covers(Scope.GROUP)
    static final class LeaderTransfer extends Verb {
        @Parameters(
                arity = "0..1",
                paramLabel = "ID",
                description = "The next leader; default: the voter with the most complete log.")
        private String id;

        @Override
        void run(ClientMain client) {
            transfer(client, Optional.ofNullable(id));
        }
    }

    static void transfer(ClientMain client, Optional<String> target) {
        LeaderShow.show(client, ClusterView.from(await(client.administration().transfer(target))));
    }

    /** For verbs about the present leader, which wait for no election. */
    private static Failure noLeaderNow(ClusterView view) {
        return Failure.unavailable(view.whyNoLeader())
                .withHint(Advice.of(
                        "ask again after the election; ",
                        "status shows which nodes answer; bin/node.sh" + " starts a node"));
    }
}
