package io.balsa.cli;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.Scope;
import io.balsa.model.ShardSet;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps the answer of one group from passing for that of a set. Verbs of {@link Scope#SET} cover one group. */
record ShardsLeftOut(ClientMain client) {
    /** Says what the verb covers, unless the user has named that group or there is no other. */
    void remark() {
        if (client.isRoutedByKey()) {
            client.output()
                    .remark("note: this covers all of " + client.namedGroup().orElseThrow()
                            + ", which other routing keys share");
        } else if (client.namedGroup().isEmpty()) {
            List<ShardSet> sets = knownSets();
            if (!sets.isEmpty()) {
                client.output()
                        .remark("note: this leaves out the shards of " + names(sets) + "; --group names a group");
            }
        }
    }

    /**
     * Guards a verb that claims to cover all keys with a prefix.
     *
     * @throws Failure when shards may have such keys, and the user has named no group
     */
    void refuse() {
        if (client.namedGroup().isPresent()) {
            return;
        }
        ClusterView main = client.cluster().view();
        List<ShardSet> sets =
                main.shardSets().stream().filter(client.cluster()::mayHaveKeys).toList();
        if (!sets.isEmpty()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "this would miss the keys in the shards of " + names(sets) + "; nothing was done",
                    "run it for each group that you mean, with --group " + main.group() + ", --group "
                            + sets.get(0).group(0) + " and so on; client.sh shard list names the shards");
        }
    }

    private static String names(List<ShardSet> sets) {
        return sets.stream().map(ShardSet::name).collect(Collectors.joining(" and "));
    }

    /** A remark must not fail its verb, which notices an outage by itself. */
    private List<ShardSet> knownSets() {
        try {
            return client.cluster().shardSets();
        } catch (Failure unavailable) {
            return List.of();
        }
    }
}
