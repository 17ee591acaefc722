package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.shards.ShardCode;
import io.balsa.sim.shards.ShardOperator;
import io.balsa.sim.shards.ShardedCluster;
import io.balsa.sim.shards.ShardedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only an operator's consent removes a set that may hold data. */
@Tag("long")
final class SetRemovalTest {
    private static final ShardSet SET = new ShardSet("accounts", 2, 3);

    private final ShardedCluster cluster = new ShardedCluster(1, 3, SET);
    private final ShardOperator operator = new ShardOperator(cluster);
    private final ShardedNode last = cluster.nodes().get(2);

    private void settle() {
        cluster.environment().runtime().runFor(Duration.ofSeconds(5));
    }

    private List<AdminReply> remove(boolean withData, boolean dryRun) {
        settle();
        AdminQuestion question = new AdminQuestion.RemoveShards(SET.name(), withData, dryRun);
        List<AdminReply> replies = new ArrayList<>(operator.ask(SimEnvironment.GROUP, question));
        cluster.environment().runtime().runFor(Duration.ofSeconds(1)); // a client repeats it while the sizes are old
        replies.addAll(operator.ask(SimEnvironment.GROUP, question));
        settle();
        return replies;
    }

    @Test
    void neitherADryRunNorARequestWithoutConsentNorAMissingDeclarationRemovesIt() {
        cluster.found();
        assertThat(remove(false, false)).anyMatch(reply -> reply.toString().contains("--i-accept-data-loss"));
        remove(true, true);
        cluster.nodes().forEach(node -> node.declare("").kill());
        cluster.bootAll();
        settle();

        cluster.nodes().forEach(node -> node.declare("", SET).kill());
        cluster.bootAll();
        cluster.awaitServed(SET.groups());
    }

    @Test
    void aNodeThatWasDownDeletesItsFoldersLaterAndTheSetIsNotPlacedAgain() {
        cluster.found();
        last.cutPower();
        cluster.expectRemoval();

        remove(true, false);
        for (int start = 0; start < 2; start++) { // at the second one, no node has a folder of the set
            cluster.nodes().forEach(ShardedNode::cutPower);
            cluster.bootAll();
            settle();
        }

        int entries = cluster.checkedCommits(SimEnvironment.GROUP);
        settle();
        assertThat(cluster.checkedCommits(SimEnvironment.GROUP))
                .as("the leader proposes no layout")
                .isEqualTo(entries);
        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.failure()).isEmpty();
            assertThat(node.storedShards()).isEmpty();
            assertThat(node.setAside()).isEmpty();
            assertThat(node.layouts()).isEmpty();
        });
    }

    @Test
    void aNodeThatComesBackWithoutTheDeclarationSetsItsFoldersAside() {
        cluster.found();
        last.declare("").kill();
        cluster.expectRemoval();
        remove(true, false);

        last.boot();
        settle();

        assertThat(last.failure()).isEmpty();
        assertThat(last.setAside()).hasSize(SET.count());
    }

    @Test
    void aWriteThatTheRemovalOfAnEmptySetHasMissedIsKept() {
        cluster.nodes().forEach(node -> node.restartWith(ShardCode.KEY_VALUES));
        settle();
        settle();
        cluster.expectRemoval();
        AdminQuestion question = new AdminQuestion.RemoveShards(SET.name(), false, false);
        operator.tell(SimEnvironment.GROUP, question);
        cluster.environment().runtime().runFor(Duration.ofSeconds(1));

        cluster.burst(SET.group(0), 1);
        operator.tell(SimEnvironment.GROUP, question);
        settle();

        assertThat(cluster.sizeOf(SET.group(0))).isPositive();
        assertThat(cluster.nodes()).allMatch(node -> node.storedShards().isEmpty());
        assertThat(cluster.nodes().stream().flatMap(node -> node.setAside().stream()))
                .hasSizeBetween(1, SET.replicas());
    }
}
