package io.balsa.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import io.balsa.model.ShardSet;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.StorageOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShardFolderTest {
    private static final List<NodeId> NODES =
            Stream.of("n1", "n2", "n3").map(NodeId::of).toList();

    private final SplittableRandom random = new SplittableRandom(1);
    private SimDisk own = new SimDisk();
    private SimDisk main = new SimDisk();

    private boolean founds(boolean namedByLayout) throws IOException {
        Assignment shard = new Assignment(
                new ShardSet("accounts", 1, 3),
                0,
                Map.of(NODES.get(0), "a:1"),
                new ShardOrder(0, NODES),
                1,
                namedByLayout);
        StorageOptions options =
                new StorageOptions("test", shard.group(), NODES.get(0), true, 4096, 0, random::nextLong);
        return new ShardFolder(shard.group(), own, main)
                .setUp(shard, true, options)
                .founder();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void afterACrashAtAnyStepThisFolderFoundsAndNoLaterOne(boolean inMain, boolean power) throws IOException {
        founds(true);
        long steps = (inMain ? main : own).operations();
        assertThat(steps).isGreaterThan(3);
        for (long step = 0; step < steps; step++) {
            own = new SimDisk();
            main = new SimDisk();
            (inMain ? main : own).crashAt(step);
            assertThatThrownBy(() -> founds(true)).isInstanceOf(SimDisk.Crash.class);
            List.of(own, main).forEach(power ? disk -> disk.crashPower(random) : SimDisk::crashProcess);

            assertThat(founds(true)).as("after step %d", step).isTrue();
            main = main.syncedCopy();
            own = new SimDisk();
            assertThat(founds(true)).as("a second folder after step %d", step).isFalse();
        }
    }

    @Test
    void aFounderOutlastsTheFolderOfTheMainGroup() throws IOException {
        founds(true);
        main = new SimDisk();

        assertThat(founds(false)).isTrue();
    }

    @Test
    void aFounderOutlastsItsOwnFile() throws IOException {
        founds(true);
        own.remove("shard");

        assertThat(founds(true)).isTrue();
    }

    @Test
    void theFileOfAFounderMakesNoOtherFolderOne() throws IOException {
        founds(true);
        byte[] file = own.bytes("shard");
        own = new SimDisk();
        founds(true);
        own.put("shard", file);

        assertThat(founds(true)).isFalse();
    }
}
