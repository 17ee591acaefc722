package io.balsa.cli.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.NodeId;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Output;
import io.balsa.storage.FileDisk;
import io.balsa.storage.Storage;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.FolderCheck;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** What can happen to a job while it downloads a backup. */
final class BackupJobsTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @TempDir
    private Path top;

    private Path shelf;
    private Path file;
    private byte[] whole;

    /** A command line whose cluster sends these pieces. */
    @Command(subcommands = BackupTools.class)
    private record Job(Output output, List<Supplier<byte[]>> pieces) implements Console, BackupSource {

        @Override
        public <T> T downloadBackup(boolean withDeletedData, Function<Iterator<byte[]>, T> receiver) {
            return receiver.apply(pieces.stream().map(Supplier::get).iterator());
        }

        @Override
        public Optional<InputStream> input() {
            return Optional.empty();
        }

        @Override
        public Answer.Format format() {
            return Answer.Format.TABLE;
        }

        @Override
        public Optional<Path> configuration() {
            return Optional.empty();
        }
    }

    @BeforeEach
    void write() throws IOException {
        shelf = Files.createDirectory(top.resolve("shelf"));
        file = shelf.resolve("shop");
        whole = backupOf("demo");
    }

    private byte[] backupOf(String cluster) throws IOException {
        FileDisk data = new FileDisk(top.resolve(cluster));
        Storage.open(data, new StorageOptions(cluster, "main", NodeId.of("n1"), true, 1 << 16, 0, () -> 1))
                .close();
        try (FolderCheck source = FolderCheck.of(data)) {
            new Backup(new FileDisk(top), "made", "made.tmp").save(source);
        }
        return Files.readAllBytes(top.resolve("made"));
    }

    @Test
    void twoJobsSaveToOneNameAtOnce() throws IOException {
        byte[] other = backupOf("other");

        save(file, List.of(() -> Arrays.copyOf(whole, 20), () -> new byte[0], () -> {
            save(file, List.of(() -> other));
            assertThat(file).hasBinaryContent(other);
            return Arrays.copyOfRange(whole, 20, whole.length);
        }));

        assertThat(file).hasBinaryContent(whole);
        assertThat(shelf.toFile().list()).containsExactly("shop");
    }

    @Test
    void theDraftOfAKilledJobIsRemovedAndNoOtherFile() throws IOException {
        Files.writeString(shelf.resolve(".balsa-backup-123.tmp"), "half");
        Files.writeString(shelf.resolve("shop.tmp"), "a download");

        save(file, List.of(() -> whole));

        assertThat(shelf.toFile().list()).containsExactlyInAnyOrder("shop", "shop.tmp");
    }

    @Test
    void bytesThatArriveDamagedAreNoCorruptionAndKeepTheOldFile() throws IOException {
        Files.writeString(file, "yesterday");
        byte[] damaged = whole.clone();
        damaged[20] ^= 1;

        Stream.of(damaged, Arrays.copyOf(whole, whole.length - 1))
                .forEach(bytes -> assertThatThrownBy(() -> save(file, List.of(() -> bytes)))
                        .hasMessageContaining("on its way")
                        .isInstanceOfSatisfying(
                                Failure.class,
                                failure -> assertThat(failure.exitCode()).isEqualTo(ClientExitCode.UNAVAILABLE)));

        assertThat(file).hasContent("yesterday");
        assertThat(shelf.toFile().list()).containsExactly("shop");
    }

    @Test
    void aPipeGetsTheEndOnlyOfABackupThatIsWhole() {
        byte[] end = Arrays.copyOfRange(whole, 20, whole.length);
        end[0] ^= 1;

        assertThatThrownBy(() -> save("-", List.of(() -> Arrays.copyOf(whole, 20), () -> end)))
                .hasMessageContaining("on its way");

        assertThat(out.toByteArray()).isEqualTo(Arrays.copyOf(whole, 20));
    }

    @Test
    void aRestoreKeepsItsFileWhenAJobSavesAnotherUnderThatName() throws IOException {
        byte[] other = backupOf("other");
        Files.write(file, whole);

        new BackupInput(file, job(List.of())).use(top, (backup, first) -> {
            save(file, List.of(() -> other));
            assertThat(backup.read(block -> {})).isEqualTo(first);
        });

        assertThat(file).hasBinaryContent(other);
    }

    @Test
    void aNameMayBeAsLongAsTheFileSystemAllows() {
        Path longest = shelf.resolve("x".repeat(255));

        save(longest, List.of(() -> whole));

        assertThat(longest).hasBinaryContent(whole);
    }

    private Job job(List<Supplier<byte[]>> pieces) {
        PrintStream silent = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        return new Job(new Output(out, silent, Output.Target.PIPE), pieces);
    }

    private void save(Object to, List<Supplier<byte[]>> pieces) {
        List<CommandLine> verbs = new CommandLine(job(pieces))
                .parseArgs("backup", "save", to.toString())
                .asCommandLineList();
        verbs.get(2).<OfflineVerb>getCommand().call();
    }
}
