package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.quota.Usage;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ShardStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Four nodes with a quota of 16 MiB each, and four shards that are all on the first three. */
final class ShardPlannerTest {
    private static final long MIB = 1 << 20;
    private static final ShardSet SET = new ShardSet("accounts", 4, 3);
    private static final List<NodeId> NODES =
            Stream.of("n1", "n2", "n3", "n4").map(NodeId::of).toList();
    private static final NodeId NEW = NODES.get(3);
    private static final ShardOrder FIRST = new ShardOrder(0, NODES.subList(0, 3));

    private final Map<NodeId, Hello.DeclaredShards> declared = new TreeMap<>();
    private final Map<String, ShardReport> leaders = new TreeMap<>();
    private Optional<Usage> ofMain = Optional.of(Usage.NONE);
    private Sharding sharding =
            Sharding.NONE.placing(ShardLayout.founding(SET, Collections.nCopies(4, FIRST.nodes()), new TreeMap<>()));

    @BeforeEach
    void allAreUp() {
        NODES.forEach(node -> declare(node, 16, SET));
        SET.groups().forEach(group -> report(group, List.of()));
    }

    private void declare(NodeId node, long mebibytes, ShardSet... sets) {
        declared.put(
                node,
                new Hello.DeclaredShards(
                        List.of(sets),
                        "",
                        List.of(),
                        mebibytes * MIB,
                        0,
                        List.of(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private void report(String group, List<NodeId> silent) {
        leaders.put(
                group,
                new ShardReport(
                        group,
                        NODES.get(0),
                        1,
                        Optional.empty(),
                        FIRST,
                        true,
                        true,
                        FIRST.nodes(),
                        silent,
                        1,
                        0,
                        2 * MIB,
                        0,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
    }

    private ShardMap map() {
        return new ShardMap(
                sharding,
                true,
                NODES.stream().collect(Collectors.toMap(node -> node, NodeId::name)),
                1,
                leaders,
                declared,
                declared.keySet());
    }

    private ShardPlanner planner() {
        return new ShardPlanner(map(), new PlannedRoom(map(), leaders, ofMain));
    }

    private Sharding move(List<String> drain, String... include) throws ShardPlanner.Obstacle {
        return planner().move(new AdminRequest.MoveShards(new Target("", ""), 1, null, drain, List.of(include), false));
    }

    private List<String> moving() {
        return SET.groups().stream()
                .filter(group -> sharding.shards().get(group).moving())
                .toList();
    }

    @Test
    void aMoveThatWouldPutAShardAboveItsQuotaIsRefused() {
        declare(NEW, 4, SET);
        assertThatThrownBy(() -> move(List.of())).hasMessageStartingWith("the groups on n4 would need");
    }

    @Test
    void aNodeThatIsSilentOrLacksTheSetIsNamed() {
        declare(NEW, 16);
        assertThatThrownBy(() -> move(List.of())).hasMessageStartingWith("n4 does not declare accounts");

        declared.remove(NEW);
        assertThatThrownBy(() -> move(List.of())).hasMessageContaining("waits for n4. Start that node");
    }

    @Test
    void aDrainedNodeGetsNothingUntilItIsIncluded() throws Exception {
        sharding = move(List.of("n4"));

        assertThat(move(List.of())).isEqualTo(sharding);
        assertThatThrownBy(() -> move(List.of("n1"))).hasMessageContaining("the only nodes are [n2, n3]");
        assertThat(move(List.of(), "n4").layouts().get(0).countOn(NEW)).isEqualTo(3);
    }

    @Test
    void aNodeReceivesOneShardAtATimeUnlessThatIsStuck() throws Exception {
        ShardMoves moves = new ShardMoves();
        sharding = move(List.of("n1"));
        IntStream.range(0, 2 * ShardMoves.PATIENCE).forEach(round -> sharding = moves.advanced(map()));
        assertThat(moving()).containsExactly("accounts-0");

        report("accounts-0", List.of(NEW));
        IntStream.range(0, 2 * ShardMoves.PATIENCE).forEach(round -> sharding = moves.advanced(map()));

        assertThat(moving()).containsExactly("accounts-0", "accounts-1");
    }

    @Test
    void theTargetOfAMoveThatWasTakenBackStillCountsAsAReplica() throws Exception {
        sharding = move(List.of("n1"));
        sharding = new ShardMoves().advanced(map());

        sharding = move(List.of("n4"), "n1");

        assertThat(map().list(1, sharding).shards())
                .filteredOn(shard -> shard.concerns("n4"))
                .extracting(ShardStatus::group)
                .containsExactly("accounts-0");
    }

    @Test
    void aShardWithoutALeaderMissesItsReplicasThatAreNotHeard() {
        leaders.remove("accounts-0");
        declared.keySet().retainAll(NODES.subList(0, 1));

        assertThat(map().list(1, sharding).shards().get(0).missing()).containsExactly("n2", "n3");
    }

    @Test
    void aMoveWaitsForTheSizeOfItsShard() {
        leaders.remove("accounts-2");

        assertThatThrownBy(() -> move(List.of("n1")))
                .hasMessageStartingWith("no leader of accounts-2 has reported its size");
    }

    @Test
    void theFirstSetWaitsForTheSizeOfMain() {
        sharding = Sharding.NONE;
        ofMain = Optional.empty();

        assertThatThrownBy(() -> planner().place(SET, new TreeMap<>())).hasMessageContaining("has not applied its log");
    }

    @Test
    void aNodeThatARecoveryHasDroppedCanBeDrained() throws Exception {
        List<NodeId> before = List.of(NODES.get(0), NODES.get(1), NodeId.of("lost"));
        sharding = Sharding.NONE.placing(ShardLayout.founding(SET, Collections.nCopies(4, before), new TreeMap<>()));

        Sharding plan = move(List.of("lost"));

        assertThat(plan.layouts().get(0).replicas())
                .allSatisfy(nodes -> assertThat(nodes).hasSize(3).isSubsetOf(NODES));
        assertThat(plan.drained()).isEmpty();
        assertThatThrownBy(() -> move(List.of("typo"))).hasMessageContaining("typo is none of the members");
    }

    @Test
    void aSetHasFewerReplicasWhileItLacksNodes() throws Exception {
        sharding = Sharding.ofMain(List.of(), NODES.subList(1, 4));
        sharding = planner().place(SET, new TreeMap<>());

        assertThat(sharding.layouts().get(0).replicas()).containsOnly(NODES.subList(0, 1));
        assertThat(move(List.of(), "n2").layouts().get(0).replicas()).allMatch(nodes -> nodes.size() == 2);
        assertThat(move(List.of(), "n2", "n3", "n4").layouts().get(0).replicas())
                .allMatch(nodes -> nodes.size() == 3);
    }
}
