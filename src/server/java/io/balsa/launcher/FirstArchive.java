package io.balsa.launcher;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Saves the classes of this process as an archive for later starts, if {@code bin/node.sh} has found none. Java pauses
 * all threads meanwhile, so only a node that has stopped does it.
 */
final class FirstArchive {
    /** A node that has run for a shorter time may not have loaded the classes of a whole start. */
    private static final Duration SHORTEST_RUN = Duration.ofSeconds(10);

    private final Optional<Path> wanted =
            Optional.ofNullable(System.getProperty("balsa.first-archive")).map(Path::of);
    private final long began = System.nanoTime();

    /** Call it after the last line of the log. A failure only leaves the next start as slow as this one. */
    void saveIfWanted() {
        if (wanted.isEmpty() || System.nanoTime() - began < SHORTEST_RUN.toNanos() || Files.exists(wanted.get())) {
            return;
        }
        try {
            Files.createDirectories(wanted.get().getParent());
            System.err.println("saving the class archive " + wanted.get() + " once, for faster starts");
            System.setOut(new PrintStream(OutputStream.nullOutputStream())); // Java would report a visit of jcmd
            save(wanted.get());
        } catch (IOException | JMException | JMRuntimeException failed) {
            System.err.println("the class archive was not saved, so run bin/cds.sh for faster starts: " + failed);
        }
    }

    /** Java crashes on an archive with missing bytes, so the file gets its name only when it is on disk. */
    private static void save(Path archive) throws IOException, JMException {
        removeOlder(archive);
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

    /** Each update of Java or of the jars begins another folder. */
    private static void removeOlder(Path archive) throws IOException {
        try (DirectoryStream<Path> folders =
                Files.newDirectoryStream(archive.getParent().getParent(), "cds-*")) {
            for (Path folder : folders) {
                Files.deleteIfExists(folder.resolve(archive.getFileName()));
            }
        }
    }
}
