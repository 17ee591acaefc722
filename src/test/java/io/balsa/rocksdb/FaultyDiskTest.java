package io.balsa.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** RocksDB and the log in one {@link FaultyDiskProcess}, whose system calls fail. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class FaultyDiskTest {
    private static List<String> outcomes;

    @BeforeAll
    static void play(@TempDir Path folder) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/cc")), "skipped, there is no C compiler");
        try (InputStream source = FaultyDiskTest.class.getResourceAsStream("faults.c")) {
            Files.copy(source, folder.resolve("faults.c"));
        }
        assertThat(run(folder, Map.of(), "/usr/bin/cc", "-shared", "-fPIC", "-o", "faults.so", "faults.c", "-ldl"))
                .isEmpty();
        Path faults = Files.createDirectory(folder.resolve("faults"));
        outcomes = run(
                folder,
                Map.of("LD_PRELOAD", folder.resolve("faults.so").toString(), "FAULTS", faults.toString()),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                FaultyDiskProcess.class.getName(),
                "links",
                "blocks",
                "table",
                "log",
                "ballot",
                "quota",
                "broken",
                "full");
    }

    private static List<String> run(Path folder, Map<String, String> environment, String... line)
            throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(line).directory(folder.toFile());
        builder.environment().putAll(environment);
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.waitFor(3, TimeUnit.MINUTES);
        process.destroyForcibly().waitFor();
        return Files.readAllLines(output);
    }

    private static void assertSaid(String... beginnings) {
        for (String beginning : beginnings) {
            assertThat(outcomes).as(beginning).anyMatch(line -> line.startsWith(beginning));
        }
    }

    @Test
    void aFileSystemWithoutHardLinksIsRefusedAtTheStart() {
        assertSaid("links start: FolderRefusedException state on disk needs hard links");
    }

    @Test
    void theTrialOfLinksEndsNoNodeWhoseQuotaIsUsedUp() {
        assertSaid("blocks restore: done");
    }

    @Test
    void anUnreadableSectorOfATableIsDamageWhoeverMeetsIt() {
        assertSaid(
                "table read: CorruptionException corruption in store/work/",
                "table verify: CorruptionException",
                "table compaction: CorruptionException corruption in store/work/");
    }

    @Test
    void anUnreadableSectorOfTheLogOrTheVoteIsDamageAndCutsNothingOff() {
        assertSaid(
                "log start: CorruptionException corruption in log/",
                "log entries: 1",
                "ballot start: CorruptionException corruption in ballot");
    }

    @Test
    void aQuotaIsAFullDiskAndTheEngineGoesOnWithAllItsWrites() {
        assertSaid(
                "quota checkpoint: StorageFullException",
                "quota write: StorageFullException",
                "quota read: done",
                "quota old view: StorageFullException",
                "quota with room: done",
                "quota view: done",
                "quota content: done");
    }

    @Test
    void aBrokenDiskIsNeitherFullNorDamaged() {
        assertSaid("broken checkpoint: StorageException");
    }

    @Test
    void aCheckpointDoesNotWaitForCompactionsThatLackRoom() {
        assertSaid("full refused: 20");
    }
}
