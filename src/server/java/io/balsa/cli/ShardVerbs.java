package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.Failure;
import io.balsa.client.ShardAdmin;
import io.balsa.model.Scope;
import io.balsa.protocol.AdminQuestion.MoveShards;
import io.balsa.protocol.reply.AdminReply.ShardList;
import io.balsa.show.Covers;
import io.balsa.show.ShardTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs that show and move shards. The cluster carries a plan out by itself; a verb only watches. */
@Command(
        name = "shard",
        description = "Shows or moves the groups of raft.shards.",
        subcommands = {ShardVerbs.ShowList.class, ShardVerbs.Balance.class, ShardVerbs.Drain.class})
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
                description = "Ends when the cluster has the plan. The moves go on, as they do after Ctrl-C.")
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
            description = "Moves shards until all members have about as many. Run it after you have added nodes.")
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
            description = "Moves all shards away from members, which may be down. Run it before member remove.")
    @Covers(Scope.CLUSTER)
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
        return await(main.administration().shards().sets()).stream()
                .filter(set -> set.name().equals(parts[0]))
                .findFirst()
                .map(set -> set.group(set.shardOf(parts[1])))
                .orElseThrow(() -> Failure.usage(
                        "the cluster has no set of shards \"" + parts[0] + "\"",
                        "client.sh shard list shows all shards"));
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
