package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion.MoveShards;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Begun;
import io.balsa.protocol.reply.AdminReply.ShardList;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.show.ClusterView;
import io.balsa.show.ShardTable;
import io.balsa.show.ShardViews;
import io.balsa.threads.TimerThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs that show and move shards. The cluster carries a plan out by itself; a verb only watches. */
@Command(
        name = "shard",
        description = "Shows or moves the groups of raft.shards.",
        subcommands = {ShardVerbs.ShowList.class, ShardVerbs.Balance.class, ShardVerbs.Drain.class})
final class ShardVerbs {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final String REPEAT = "client.sh shard list shows the plan; repeating this is safe";

    @Command(name = "list", description = "Lists the shards with their nodes, leaders, sizes and moves.")
    static final class ShowList extends Verb {
        @Override
        void run(ClientMain client) {
            client.print(ShardTable.of(list(client, withShards(client.cluster().view()))));
        }
    }

    /** A verb that asks for a plan, shows it, and waits for its end. */
    abstract static class MoveVerb extends Verb {
        @Option(names = "--dry-run", description = "Only shows the plan.")
        private boolean dryRun;

        @Option(
                names = "--no-wait",
                description = "Ends when the cluster has the plan. The moves go on, as they do after Ctrl-C.")
        private boolean noWait;

        final void move(ClientMain client, List<String> drain, List<String> include) {
            ShardList plan = plan(client, new MoveShards(drain, include, dryRun));
            if (plan.changed() && !dryRun) {
                requireCommitted(client, new MoveShards(drain, include, true));
            }
            client.print(ShardTable.of(plan));
            if (!dryRun && !noWait) {
                follow(client, drain);
            }
        }
    }

    @Command(
            name = "balance",
            description = "Moves shards until all members have about as many. Run it after you have added nodes.")
    static final class Balance extends MoveVerb {
        @Option(names = "--include", paramLabel = "ID", description = "A drained member that may get shards again.")
        private List<String> include = List.of();

        @Override
        void run(ClientMain client) {
            move(client, List.of(), include);
        }
    }

    @Command(
            name = "drain",
            description = "Moves all shards away from members, which may be down. Run it before member remove.")
    static final class Drain extends MoveVerb {
        @Parameters(arity = "1..*", paramLabel = "ID", description = "The names of the members.")
        private List<String> ids;

        @Override
        void run(ClientMain client) {
            move(client, ids, List.of());
        }
    }

    /** Returns the group that has a key, by the count that the cluster's log has for its set. */
    static String groupOf(String setAndKey, Cluster main) {
        String[] parts = new String(Verb.bytes(setAndKey), UTF_8).split("/", 2);
        if (parts.length < 2 || parts[1].isEmpty()) {
            throw Failure.usage(
                    "--shard needs a set and a key",
                    "write --shard accounts/acme, or name the shard: --group accounts-7");
        }
        return withShards(main.view()).shardSets().stream()
                .filter(set -> set.name().equals(parts[0]))
                .findFirst()
                .map(set -> set.group(set.shardOf(parts[1])))
                .orElseThrow(() -> Failure.usage(
                        "the cluster has no set of shards \"" + parts[0] + "\"",
                        "client.sh shard list shows all shards"));
    }

    static ShardList list(ClientMain client, ClusterView main) {
        return await(new ShardViews(client.cluster().nodes(), main).list());
    }

    /** Asks the leader, and waits out an election. */
    static ShardList plan(ClientMain client, MoveShards question) {
        AdminReply answer = LeaderWait.until(client, () -> ask(client, question), reply -> reply.refusal()
                .map(Begun.Refusal.REFUSED::equals)
                .orElse(true));
        if (answer instanceof Begun refused) {
            throw refused.refusal().equals(Optional.of(Begun.Refusal.REFUSED))
                    ? new Failure(ClientExitCode.UNSAFE, refused.reason(), "nothing was moved; see shards.md")
                    : Failure.unavailable(
                            refused.reason().isEmpty()
                                    ? "the leader is busy with another change, or has just stepped down"
                                    : refused.reason());
        }
        return (ShardList) answer;
    }

    private static AdminReply ask(ClientMain client, MoveShards question) {
        String leader = withShards(led(client)).leaderAddress().orElseThrow();
        return Verb.duringChange(
                () -> await(client.cluster().nodes().ask(leader, question, AdminReply.class)),
                unknown("the leader has not confirmed the plan in time"));
    }

    /** A leader plans only when its log is committed, so a second plan without a change proves the first. */
    private static void requireCommitted(ClientMain client, MoveShards dryRun) {
        if (Verb.afterChange(
                        () -> plan(client, dryRun),
                        failure -> unknown("the plan is not confirmed: " + failure.getMessage()))
                .changed()) {
            throw unknown("the plan was lost with its leader, or the members have changed");
        }
    }

    private static void follow(ClientMain client, List<String> drain) {
        String reported = "";
        ShardList now;
        do {
            await(TimerThread.pause(INTERVAL));
            now = Verb.throughOutages(client, () -> list(client, led(client)));
            if (!ShardTable.progress(now).equals(reported)) {
                reported = ShardTable.progress(now);
                client.output().remark(reported);
            }
        } while (ShardTable.unsettled(now).stream().anyMatch(ShardVerbs::isAwaited));
        if (now.shards().stream().anyMatch(shard -> drain.stream().anyMatch(shard::concerns))) {
            throw unknown("a later plan has taken the drain back");
        }
    }

    /** A shard without a leader that is only to prefer another leader does not hold the verb up. */
    private static boolean isAwaited(ShardStatus shard) {
        return shard.leader().isPresent() || !Set.copyOf(shard.nodes()).equals(Set.copyOf(shard.wanted()));
    }

    private static ClusterView led(ClientMain client) {
        ClusterView view = LeaderWait.forAny(client);
        if (!view.isLed()) {
            throw Failure.unavailable(view.whyNoLeader());
        }
        return view;
    }

    private static ClusterView withShards(ClusterView view) {
        if (!view.hasShards()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "the group " + view.group() + " keeps no shards",
                    ShardSet.mayBeShard(view.group())
                            ? "leave --group out"
                            : "if nodes have raft.shards, the leader's log says what they wait for");
        }
        return view;
    }

    private static Failure unknown(String message) {
        return new Failure(ClientExitCode.OUTCOME_UNKNOWN, message, REPEAT);
    }
}
