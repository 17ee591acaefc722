package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.model.ShardSet;
import io.balsa.node.ConfiguredShards;
import io.balsa.sim.cost.NoState;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShardSettingsTest {
    private static NodeConfig node(String more) {
        return NodeConfig.of(ConfigFactory.parseString(
                "raft { cluster-id = test, node-id = n1, peers.n1 = \"127.0.0.1:7051\", " + more + " }"));
    }

    @Test
    void numbersMayBeTextsAndThreeReplicasAreTheDefault() {
        assertThat(ShardSettings.of(node("zone = east, shards { b.count = \"2\", a { count = 1, replicas = 5 } }")))
                .isEqualTo(new ShardSettings(List.of(new ShardSet("a", 1, 5), new ShardSet("b", 2, 3)), "east", false));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "shards = 12 | must be a section",
                "shards.count = 12 | raft.shards.accounts { count = 12 }",
                "shards.a.replicas = 3 | with a count",
                "shards.a.count = 1.5 | a whole number",
                "shards.a.count = null | a whole number",
                "shards.a { count = 1, replica = 5 } | replica unknown key",
                "shards.a { count = 1, replicas = 2 } | choose 3 or 5",
                "shards.Accounts.count = 1 | lower case",
                "shards { a.count = 216, b.count = 41 } | at most 256",
                "group = a-0, shards.a.count = 1 | rename the set",
                "zone = far east | letters, digits"
            })
    void aMistakeIsNamedWithTheNextStep(String setting, String advice) {
        assertThatThrownBy(() -> node(setting))
                .isInstanceOf(BadConfigException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void keyValuesOnDiskOrBesideAnotherMachineKeepTheirOwnApplier() {
        assertThat(sharesApplier("", KeyValueMachine::new)).isTrue();
        assertThat(sharesApplier("store.key-values = disk", KeyValueMachine::new))
                .isFalse();
        assertThat(sharesApplier(
                        "", () -> NamedMachines.of(new KeyValueMachine()).with("own", new NoState())))
                .isFalse();
    }

    private static boolean sharesApplier(String setting, Supplier<? extends StateMachine> machine) {
        return new ConfiguredShards(node("shards.a.count = 2, " + setting), "there")
                .with(Map.of("a", machine))
                .declared()
                .machines()
                .get(new ShardSet("a", 2, 3))
                .isOnlyKeyValuesOnHeap();
    }

    @Test
    void aProgramMustGiveEachShardAMachineOfItsOwn() {
        ConfiguredShards shards = new ConfiguredShards(node("shards.a.count = 2"), "there");
        KeyValueMachine one = new KeyValueMachine();

        assertThatThrownBy(() -> shards.with(Map.of())).hasMessageContaining("raft.shards.a has no state machine");
        assertThatThrownBy(() -> shards.with(Map.of("b", KeyValueMachine::new))).hasMessageContaining("[b]: declare");
        assertThatThrownBy(() -> shards.with(Map.of("a", () -> one)))
                .hasMessageContaining("would share one state machine");
        assertThatThrownBy(
                        new ConfiguredShards(node("shards.a { count = 2, state-machine = Bank }"), "there")
                                ::orKeyValues)
                .hasMessageContaining("\"Bank\" is not found");
    }
}
