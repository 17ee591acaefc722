package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.Failure;
import io.balsa.client.ShardAdmin;
import io.balsa.model.Scope;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.AdminQuestion.MoveShards;
import io.balsa.protocol.reply.AdminReply.ShardList;
import io.balsa.show.ClusterView;
import io.balsa.show.Covers;
import io.balsa.show.ShardTable;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs that show and move shards. The cluster carries a plan out by itself; a verb only watches. */
@Command(
        name = "shard",
        description = "Shows, moves or removes the groups of raft.shards.",
        subcommands = {
            ShardVerbs.ShowList.class,
            ShardVerbs.Balance.class,
            ShardVerbs.Drain.class,
            ShardVerbs.Remove.class
        })
final class ShardVerbs {

    @Command(name = "list", description = "Lists the shards with their nodes, leaders, sizes and moves.")
    @Covers(Scope.CLUSTER)
    static final class ShowList extends Verb {
        @Override
        void run(ClientMain client) {
            client.print(ShardTable.of(await(client.administration().shards().list())));
        }
    }

    /** A verb that asks for a plan, shows it, and waits for its end. */
    abstract static class MoveVerb extends Verb {
        @Option(names = "--dry-run", description = "Only shows the plan.")
        private boolean dryRun;

        @Option(
                names = "--no-wait",
                description = "Exits once the plan is committed. The moves continue, as they do after Ctrl-C.")
        private boolean noWait;

        final void move(ClientMain client, List<String> drain, List<String> include) {
            MoveShards question = new MoveShards(drain, include, dryRun);
            ShardList plan = await(client.administration().shards().plan(question));
            client.print(ShardTable.of(plan));
            if (!dryRun && !noWait) {
                follow(client, question);
            }
        }
    }

    @Command(
            name = "balance",
            description =
                    "Adds missing replicas, and spreads the shards evenly over all members. Run it after adding nodes.")
    @Covers(Scope.CLUSTER)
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
            description = "Moves all shards off the given members, even if they are down. Run it before member remove.")
    @Covers(Scope.CLUSTER)
    static final class Drain extends MoveVerb {
        @Parameters(arity = "1..*", paramLabel = "ID", description = "The names of the members.")
        private List<String> ids;

        @Override
        void run(ClientMain client) {
            move(client, ids, List.of());
        }
    }

    @Command(
            name = "remove",
            description = "Removes a set, and deletes its folders on all nodes. Its name cannot be used again.")
    @Covers(Scope.CLUSTER)
    static final class Remove extends Verb {
        @Parameters(paramLabel = "SET", description = "The name of the set.")
        private String name;

        @Option(names = "--dry-run", description = "Only shows what would be deleted.")
        private boolean dryRun;

        @Option(names = "--i-accept-data-loss", description = "Required unless the set is an empty key-value store.")
        private boolean withData;

        @Override
        void run(ClientMain client) {
            ShardAdmin shards = client.administration().shards();
            ShardList found = await(shards.remove(new AdminQuestion.RemoveShards(name, withData, true)));
            client.print(ShardTable.ofRemoval(name, found));
            if (!dryRun) {
                List<String> silent = client.cluster().view().nodes().values().stream()
                        .filter(node -> node.status().isEmpty())
                        .map(ClusterView.Node::id)
                        .toList();
                await(shards.remove(new AdminQuestion.RemoveShards(name, withData, false)));
                client.output().remark(ShardTable.afterRemoval(name, silent));
            }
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
        ShardSet set = find(parts[0], main);
        return set.group(set.shardOf(parts[1]));
    }

    /** Returns a set as the cluster's log has it. It waits for slow members only if the first one lacks the set. */
    static ShardSet find(String name, Cluster main) {
        Predicate<ShardSet> isMeant = set -> set.name().equals(name);
        return main.shardSets().stream()
                .filter(isMeant)
                .findFirst()
                .or(() -> await(main.administration().shards().sets()).stream()
                        .filter(isMeant)
                        .findFirst())
                .orElseThrow(() -> Failure.usage(
                        "the cluster has no set of shards \"" + name + "\"",
                        "client.sh shard list shows all shards; client.sh diagnose says if a declared set"
                                + " is not placed yet, or was removed"));
    }

    private static void follow(ClientMain client, MoveShards question) {
        String reported = "";
        ShardList now;
        do {
            now = Verb.throughOutages(
                    client, () -> await(client.administration().shards().progress(question)));
            if (!ShardTable.progress(now).equals(reported)) {
                reported = ShardTable.progress(now);
                client.output().remark(reported);
            }
        } while (!ShardAdmin.isDone(now));
    }
}
