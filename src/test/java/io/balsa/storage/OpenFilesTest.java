package io.balsa.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A lack of open files is not blamed on the disk. */
@Tag("long")
final class OpenFilesTest {
    @Test
    void aFailureOfTheDiskIsNoLackOfFiles() {
        FileSystemException failure = new FileSystemException("ballot", null, "Input/output error");

        assertThat(new StorageException("cannot save", failure))
                .hasMessage("cannot save: ballot: Input/output error")
                .matches(reported -> !reported.lacksOpenFiles());
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aProcessAtItsLimitNamesIt(@TempDir Path folder) throws Exception {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 400 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        AtTheLimit.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                    .contains("cannot open: ", "; raise the limit of open files (ulimit -n");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Opens files until that fails, and prints how the failure is reported. */
    static final class AtTheLimit {
        private AtTheLimit() {}

        public static void main(String... args) {
            Disk disk = new FileDisk(Path.of(args[0]));
            List<Disk.File> open = new ArrayList<>();
            print(new IOException("a class can be loaded from a folder only while files can be opened"));
            try {
                while (open.size() < 1000) {
                    open.add(disk.open("file"));
                }
            } catch (IOException failure) {
                print(failure);
            }
        }

        private static void print(IOException failure) {
            System.out.println(new StorageException("cannot open", failure).getMessage());
        }
    }
}
