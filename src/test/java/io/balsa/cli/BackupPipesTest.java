package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.onOwnThread;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.ClientProcess.Result;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.storage.FileDisk;
import io.balsa.storage.HardState;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Backups through standard output, standard input and named pipes. */
final class BackupPipesTest {
    private static final NodeId NODE = NodeId.of("n1");

    private final ClientProcess client = new ClientProcess(new InMemoryCluster());

    @TempDir
    private Path top;

    private byte[] whole;

    @BeforeEach
    void write() throws IOException {
        StorageOptions options = new StorageOptions("demo", "main", NODE, true, 1 << 16, 0, () -> 1);
        try (Storage storage = Storage.open(new FileDisk(top.resolve("data")), options)) {
            storage.hardStateStore().save(new HardState(3, Optional.empty(), new TreeMap<>()));
            Payload members = new Payload.Reconfigure(Configuration.of(Map.of(NODE, "a1")));
            storage.log()
                    .append(storage.log().epoch(), List.of(Entries.of(new LogEntry(new EntryId(1, 2), 0, members))));
            storage.log().sync();
        }
        save(top.resolve("file"));
        whole = Files.readAllBytes(top.resolve("file"));
    }

    /** A job may send standard error to the same file. */
    @Test
    void aDashGetsTheBackupAndNothingElseIsPrinted() {
        Result saved = save("-");

        assertThat(saved.code()).isZero();
        assertThat(saved.out()).isEqualTo(whole);
        assertThat(saved.err()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void linksToTheStandardStreamsAreThoseStreams() throws IOException {
        Path out = Files.createSymbolicLink(top.resolve("stdout"), Path.of("/proc/self/fd/1"));
        Path in = Files.createSymbolicLink(top.resolve("stdin"), Path.of("/dev/fd/0"));

        assertThat(save(Files.createSymbolicLink(top.resolve("link"), out.getFileName()))
                        .out())
                .isEqualTo(whole);
        assertThat(client.with(whole).run("backup", "inspect", in.toString()).text())
                .contains("intact");
    }

    /** The descriptors that the caller has not opened are Java's, and lead to its jars. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileThatThisProcessHasOpenedIsNotReplacedThroughItsDescriptor() throws IOException {
        Path jar = top.toRealPath().resolve("jar");
        try (OutputStream open = Files.newOutputStream(jar);
                Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            open.write('j');
            Result saved = save(descriptors
                    .filter(descriptor -> leadsTo(descriptor, jar))
                    .findFirst()
                    .orElseThrow());

            assertThat(saved.code()).isEqualTo(2);
            assertThat(jar).hasContent("j");
        }
    }

    private static boolean leadsTo(Path link, Path file) {
        try {
            return Files.readSymbolicLink(link).equals(file);
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void aReaderThatGoesAwayAndAFullDiskAreFailures() {
        client.withoutReader();
        assertThat(save("-")).satisfies(saved -> failed(saved, 8, "not whole"));
        client.onAFullDisk();
        assertThat(save("-")).satisfies(saved -> failed(saved, 8, "not whole"));
    }

    @Test
    void aTerminalIsNeitherWrittenNorRead() {
        client.atATerminal();

        failed(save("-"), 2, "terminal");
        failed(client.run("backup", "inspect", "-"), 2, "terminal");
    }

    @Test
    void aNamedPipeIsWrittenAndRead() throws Exception {
        Path pipe = top.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        CompletableFuture<Result> restored = onOwnThread("restore", () -> restore(pipe.toString()));

        Result saved = save(pipe);

        assertThat(saved.code()).as(saved.err()).isZero();
        assertThat(restored.get(1, TimeUnit.MINUTES).text()).contains("restored 1 entries");
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    @Test
    void restoreReadsStandardInputAndLeavesNoCopy() {
        client.with(whole);

        Result restored = restore("-");

        assertThat(restored.code()).as(restored.err()).isZero();
        assertThat(top.toFile().list()).containsExactlyInAnyOrder("data", "file", "new");
        assertThat(client.run("log", "verify", "--data", top.resolve("new").toString())
                        .text())
                .contains("2 entries");
    }

    @Test
    void inputThatIsCutAnywhereIsNoBackupAndRestoresNothing() {
        for (int length : List.of(1, 8, 12, whole.length / 2, whole.length - 17, whole.length - 1, whole.length + 1)) {
            client.with(Arrays.copyOf(whole, length));

            failed(client.run("backup", "inspect", "-"), 5, "standard input is not a whole backup");
            failed(restore("-"), 5, "standard input is not a whole backup");
            assertThat(top.toFile().list()).containsExactlyInAnyOrder("data", "file");
        }
    }

    @Test
    void emptyAndCompressedInputIsNamed() throws IOException {
        failed(client.run("backup", "inspect", "-"), 5, "it is empty");

        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(whole);
        }
        failed(client.with(packed.toByteArray()).run("backup", "inspect", "-"), 5, "gzip -dc");
    }

    private static void failed(Result result, int code, String words) {
        assertThat(result.code()).as(result.err()).isEqualTo(code);
        assertThat(result.err()).contains(words).doesNotContain("corruption");
        assertThat(result.out()).isEmpty();
    }

    private Result save(Object to) {
        return client.run(
                "backup",
                "save",
                "--with-deleted-data",
                to.toString(),
                "--data",
                top.resolve("data").toString());
    }

    private Result restore(String from) {
        String folder = top.resolve("new").toString();
        return client.run("backup", "restore", from, "--node", "n1", "--new-cluster-id", "new", "--data", folder);
    }
}
