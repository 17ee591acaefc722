package io.balsa.machine.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.StateMachine;
import io.balsa.model.Decisions;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.reply.Digests;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.typed.Command;
import io.balsa.typed.Lots;
import io.balsa.typed.RoutingKey;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** In a shard, the routing keys are a part of the schema. */
final class MovedKeysTest {
    private static final NodeId OTHER = NodeId.of("n2");
    private static final Decisions OF_OLD_SHARD =
            Decisions.NONE.with(Sharding.ofShard(new ShardOrder(0, List.of(OTHER))));
    private static final Decisions OF_SHARD =
            Decisions.NONE.with(Sharding.NONE.owning(Optional.of(new OwnKeys(new ShardSet("lots", 4, 3), 0))));

    private final ReplicaFiles files = new ReplicaFiles(new SimDisk());

    interface Keyless {
        record Open(String id, String seller) implements Command<Boolean> {}
    }

    interface Renamed {
        record Open(@RoutingKey String lot, String seller) implements Command<Boolean> {}
    }

    interface RenamedAndMoved {
        record Open(String lot, @RoutingKey String seller) implements Command<Boolean> {}
    }

    interface Wrapped {
        record Id(@RoutingKey String text, int year) {}

        record Open(@RoutingKey Wrapped.Id id, String seller) implements Command<Boolean> {}
    }

    interface MovedWithin {
        record Id(String text, @RoutingKey int year) {}

        record Open(@RoutingKey MovedWithin.Id id, String seller) implements Command<Boolean> {}
    }

    interface ByNewComponent {
        record Open(String id, String seller, @RoutingKey String house) implements Command<Boolean> {}
    }

    private List<String> start(StateMachine code, Decisions reached) {
        RecordedSchemas schemas = new RecordedSchemas(code, files);
        List<String> warnings = schemas.judgeTypes(Optional.of(reached), false);
        schemas.save(reached);
        return warnings;
    }

    private Optional<String> movedKey(Lots code) {
        return new RecordedSchemas(code, files).movedKey(OF_SHARD);
    }

    @Test
    void aShardRefusesAVersionThatMovesAKey() {
        for (Decisions reached : List.of(OF_OLD_SHARD, OF_SHARD)) {
            assertThatThrownBy(() -> start(new Lots.Moved(), reached))
                    .isInstanceOf(FolderRefusedException.class)
                    .hasMessageContaining("moves the routing key of Open from id to seller");
        }
    }

    @Test
    void suchAVersionStartsInTheMainGroupAndInAShardThatRunsItAlready() {
        assertThat(start(new Lots.Moved(), Decisions.NONE)).isEmpty();
        assertThat(start(new Lots.Moved(), OF_OLD_SHARD.playing(Digests.MAIN, 2)))
                .isEmpty();
    }

    @Test
    void aMoveIsFoundBehindARenamingWithinARecordAndAcrossVersions() {
        assertThat(movedKey(new Lots().then(RenamedAndMoved.Open.class))).isPresent();
        assertThat(movedKey(new Lots().then(ByNewComponent.Open.class))).isPresent();
        assertThat(movedKey(Lots.with(Wrapped.Open.class).then(MovedWithin.Open.class))
                        .orElseThrow())
                .contains("from id.text to id.year");
        assertThat(movedKey(new Lots().then(Keyless.Open.class).then(Lots.BySeller.Open.class))
                        .orElseThrow())
                .startsWith("version 3");
    }

    @Test
    void aNewVersionMayRenameWrapAddOrRemoveAKey() {
        assertThat(movedKey(new Lots().then(Renamed.Open.class))).isEmpty();
        assertThat(movedKey(new Lots().then(Wrapped.Open.class))).isEmpty();
        assertThat(movedKey(new Lots().then(Keyless.Open.class))).isEmpty();
        assertThat(movedKey(Lots.with(Keyless.Open.class).then(Lots.Open.class)))
                .isEmpty();
    }

    @Test
    void theKeysOfAVersionAreFixedOnceAShardChecksThem() {
        start(Lots.with(Keyless.Open.class), Decisions.NONE);
        start(Lots.with(Lots.BySeller.Open.class), OF_OLD_SHARD);
        start(new Lots(), OF_SHARD);

        assertThatThrownBy(() -> start(Lots.with(Lots.BySeller.Open.class), OF_SHARD))
                .hasMessageContaining("Open: had `@RoutingKey id`, has `@RoutingKey seller`");
        assertThatThrownBy(() -> start(Lots.with(Keyless.Open.class), OF_SHARD))
                .hasMessageContaining("Open: lacks `@RoutingKey id`");
    }

    @Test
    void nodesCompareTheKeysOfAShardUnlessOneIsTooOldToNameThem() {
        MachineCode own = MachineCodes.ofShard(new Lots());
        Lots other = Lots.with(Lots.BySeller.Open.class);

        assertThat(MachineCodes.ofShard(other).differenceFrom(own, OTHER)).isPresent();
        assertThat(MachineCodes.of(other).differenceFrom(own, OTHER)).isEmpty();
        assertThat(MachineCodes.ofShard(new Lots()).differenceFrom(own, OTHER)).isEmpty();
    }
}
