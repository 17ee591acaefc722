package io.balsa.it.store;

import io.balsa.it.fixture.LoopDisk;
import io.balsa.it.fixture.Timing;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills, power cuts and flipped bits under a {@link CheckedLoad}: no acknowledged write is lost, no wrong value is
 * read, and the replicas agree. While a majority is left, each write is served within the default timeout.
 */
@Timing
final class StoreFaultsIT {
    private final Random random = new Random(Long.getLong("balsa.store.seed", 1));
    private final Map<String, LoopDisk> disks = new TreeMap<>();
    private DiskCluster cluster;

    @TempDir
    private Path folder;

    @BeforeEach
    void prepare() throws Exception {
        cluster = new DiskCluster(folder, "store.check-interval = 1 s");
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        for (LoopDisk disk : disks.values()) {
            disk.close();
        }
    }

    /** In {@code .ci/run}, {@code StoreSeedsTest} has these faults, and {@code RocksEngineTest} flips real files. */
    @Test
    @Tag("soak")
    void killsAndFlippedBitsLoseNothing() throws Exception {
        cluster.start();
        Crashes kills = new Crashes(cluster, Map.of(), random);
        kills.play(Crashes.Scene.TRANSFER, Integer.getInteger("balsa.store.kills", 1));
        FlippedBits flips = new FlippedBits(cluster, random);
        flips.play(Integer.getInteger("balsa.store.flips", 2));

        cluster.verify();
        System.out.println(kills + "\n" + flips + "\n" + cluster.load());
    }

    @Test
    void powerCutsLoseNothing() throws Exception {
        for (String id : cluster.nodes().ids()) {
            disks.put(id, LoopDisk.mount(folder.resolve(id), "1G"));
            cluster.place(id, disks.get(id).folder());
        }
        cluster.start();
        Crashes cuts = new Crashes(cluster, disks, random);
        cuts.play(Crashes.Scene.ALL_AT_ONCE, Integer.getInteger("balsa.store.cuts", 1));

        cluster.verify();
        System.out.println(cuts + "\n" + cluster.load());
    }
}
