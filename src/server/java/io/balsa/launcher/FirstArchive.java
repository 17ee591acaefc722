package io.balsa.launcher;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;

import io.balsa.threads.QueuedLogger;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import org.slf4j.Logger;

/**
 * Saves the classes of this process as an archive for later starts, if {@code bin/node.sh} has found none. Java pauses
 * all threads meanwhile, so only a node that has stopped does it.
 */
final class FirstArchive {
    /** A node that has run for a shorter time may not have loaded the classes of a whole start. */
    private static final Duration SHORTEST_RUN = Duration.ofSeconds(10);

    private static final int KEPT = 3;
    private static final Logger LOG = QueuedLogger.of(FirstArchive.class);

    private final Optional<Path> wanted =
            Optional.ofNullable(System.getProperty("balsa.first-archive")).map(Path::of);
    private final long began = System.nanoTime();

    /** Returns the archive to save, if there is one, and logs that. */
    Optional<Path> announce() {
        Optional<Path> due = wanted.filter(_ -> System.nanoTime() - began >= SHORTEST_RUN.toNanos())
                .filter(Files::notExists);
        due.ifPresent(archive -> LOG.info("saving the class archive {} for faster starts", archive));
        return due;
    }

    /** Call it after the last line of the log. It prints nothing, because a write to a full pipe would never end. */
    static void save(Path archive) {
        try {
            Files.createDirectories(archive.getParent());
            System.setOut(new PrintStream(OutputStream.nullOutputStream())); // Java would report a visit of jcmd
            dump(archive);
            removeOlder(archive);
        } catch (IOException | UncheckedIOException | JMException | JMRuntimeException _) {
            // At worst the next start is as slow as this one.
        }
    }

    /** Java crashes on an archive with missing bytes, so the file gets its name only when it is on disk. */
    private static void dump(Path archive) throws IOException, JMException {
        Path draft = archive.resolveSibling(
                archive.getFileName() + "." + ProcessHandle.current().pid());
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "vmCds",
                            new Object[] {new String[] {"dynamic_dump", '"' + draft.toString() + '"'}},
                            new String[] {String[].class.getName()});
            try (FileChannel file = FileChannel.open(draft, READ)) {
                file.force(true);
            }
            Files.move(draft, archive, ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Each update of Java or of the jars begins another folder. Several versions may be in use. */
    private static void removeOlder(Path archive) throws IOException {
        List<File> newestFirst;
        try (Stream<Path> folders = Files.list(archive.getParent().getParent())) {
            newestFirst = folders.map(
                            folder -> folder.resolve(archive.getFileName()).toFile())
                    .filter(File::isFile)
                    .sorted(Comparator.comparingLong(File::lastModified).reversed())
                    .toList();
        }
        for (File old : newestFirst.stream().skip(KEPT).toList()) {
            Files.deleteIfExists(old.toPath());
        }
    }
}
