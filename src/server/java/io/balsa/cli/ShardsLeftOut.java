package io.balsa.cli;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.ShardSet;
import io.balsa.show.ClusterView;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps the answer of one group from passing for that of a set.  */
record ShardsLeftOut(ClientMain client) {
    /** Says what the verb covers, unless the user has named that group or there is no other. */
    void remark() {
        if (client.isRoutedByKey()) {
            client.output()
                    .remark("note: this covers all of " + client.namedGroup().orElseThrow()
                            + ", which other routing keys share");
        } else if (!hasChosen()) {
            List<ShardSet> sets = knownSets();
            if (!sets.isEmpty()) {
                client.output()
                        .remark("note: this leaves out the shards of " + names(sets)
                                + "; --set names a set, and --group a group");
            }
        }
    }

    /**
     * Guards a verb that claims to cover all keys with a prefix.
     *
     * @throws Failure when shards may have such keys, and the user has named no group
     */
    void refuse() {
        if (hasChosen()) {
            return;
        }
        ClusterView main = client.cluster().view();
        List<ShardSet> sets =
                main.shardSets().stream().filter(client.cluster()::mayHaveKeys).toList();
        if (!sets.isEmpty()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "this would miss the keys in the shards of " + names(sets) + "; nothing was done",
                    "run it with --set " + sets.get(0).name() + ", or with --group " + main.group());
        }
    }

    private boolean hasChosen() {
        return client.namedGroup().isPresent() || client.namedSet().isPresent();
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
