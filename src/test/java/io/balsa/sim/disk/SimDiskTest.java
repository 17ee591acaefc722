package io.balsa.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.sim.disk.SimDisk.Operation;
import io.balsa.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The simulated disk can lose what a real one can lose. Otherwise tests of durability could not fail. */
final class SimDiskTest {
    private static final int TRIES = 64;

    @Test
    void aPowerCutMayLoseUnsyncedBytes() throws IOException {
        Set<Integer> left = new HashSet<>();
        for (int seed = 0; seed < TRIES; seed++) {
            SimDisk disk = diskWithFile();
            disk.open("file").write(ByteBuffer.wrap(new byte[] {2}), 0);
            disk.crashPower(new SplittableRandom(seed));
            left.add((int) disk.bytes("file")[0]);
        }

        assertThat(left).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aPowerCutMayLoseANameWhoseFolderWasNotSynced() throws IOException {
        Set<Boolean> left = new HashSet<>();
        for (int seed = 0; seed < TRIES; seed++) {
            SimDisk disk = diskWithFile();
            disk.rename("file", "other");
            disk.crashPower(new SplittableRandom(seed));
            left.add(disk.exists("other"));
            assertThat(disk.exists("other")).isNotEqualTo(disk.exists("file"));
        }

        assertThat(left).containsExactlyInAnyOrder(true, false);
    }

    @Test
    void syncedBytesSurviveAPowerCutAndAllBytesACrashOfTheProcess() throws IOException {
        for (int seed = 0; seed < TRIES; seed++) {
            SimDisk disk = diskWithFile();
            disk.crashPower(new SplittableRandom(seed));
            assertThat(disk.bytes("file")).containsExactly(1);
        }
        SimDisk disk = diskWithFile();
        disk.open("file").write(ByteBuffer.wrap(new byte[] {2}), 0);
        disk.crashProcess();
        assertThat(disk.bytes("file")).containsExactly(2);
    }

    @Test
    void aSyncAfterAFailedOneDoesNotSaveTheBytes() throws IOException {
        SimDisk disk = diskWithFile();
        Disk.File file = disk.open("file");
        file.write(ByteBuffer.wrap(new byte[] {2}), 0);
        disk.failNext(Operation.FORCE);
        assertThatThrownBy(file::force).isInstanceOf(IOException.class);
        file.force();
        assertThat(disk.bytes("file")).containsExactly(2);

        disk.crashPower(new SplittableRandom(1));

        assertThat(disk.bytes("file")).containsExactly(1);
    }

    @Test
    void aFileOpenedBeforeACrashFailsAfterIt() throws IOException {
        SimDisk disk = diskWithFile();
        Disk.File file = disk.open("file");
        disk.crashProcess();

        assertThatThrownBy(() -> file.write(ByteBuffer.wrap(new byte[] {2}), 0)).isInstanceOf(IOException.class);
    }

    @Test
    void aLinkIsASecondNameOfTheSameBytes() throws IOException {
        SimDisk disk = diskWithFile();
        disk.link("file", "store/files/link");
        disk.flip("file", 0, 1);

        assertThat(disk.isSameFile("file", "store/files/link")).isTrue();
        assertThatThrownBy(() -> disk.link("file", "store/files/link")).isInstanceOf(IOException.class);
        disk.delete("file");
        assertThat(disk.bytes("store/files/link")).containsExactly(3);
    }

    @Test
    void aLinkIsDurableOnlyAfterItsOwnFolderIsSynced() throws IOException {
        SimDisk disk = diskWithFile();
        disk.link("file", "store/files/link");
        disk.forceDir("");
        disk.forceDir("store");
        assertThat(disk.synced("store/files/link")).isEmpty();

        disk.forceDir("store/files");
        assertThat(disk.syncedCopy().isSameFile("file", "store/files/link")).isTrue();
    }

    private static SimDisk diskWithFile() throws IOException {
        SimDisk disk = new SimDisk();
        disk.replace("file", ByteBuffer.wrap(new byte[] {1}));
        return disk;
    }
}
