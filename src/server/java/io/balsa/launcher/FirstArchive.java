package io.balsa.launcher;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.balsa.threads.QueuedLogger;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.management.JMException;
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
        due.ifPresent(archive -> LOG.info("saving the class archive {} for faster starts, if possible", archive));
        return due;
    }

    /** Call it after the last line of the log. It prints nothing, because a write to a full pipe would never end. */
    static void save(Path archive) {
        try {
            RuntimeMXBean jvm = ManagementFactory.getRuntimeMXBean();
            Instant start = Instant.ofEpochMilli(jvm.getStartTime());
            if (ArchivedJars.ofThisProcess().holdAllCode(start, jvm.getInputArguments())) {
                System.setOut(new PrintStream(OutputStream.nullOutputStream())); // Java would report a visit of jcmd
                saveAlone(archive);
            }
        } catch (IOException | JMException | RuntimeException _) {
            // At worst the next start is as slow as this one.
        }
    }

    /** Of the nodes that stop at the same time only one saves, so that none takes the room that another has found. */
    private static void saveAlone(Path archive) throws IOException, JMException {
        Path lock = Files.createDirectories(archive.getParent()).resolve("lock");
        try (FileChannel file = FileChannel.open(lock, CREATE, WRITE)) {
            if (file.tryLock() == null) {
                return;
            }
            try {
                dump(archive);
                removeOlder(archive);
            } finally {
                Files.deleteIfExists(lock);
            }
        }
    }

    /**
     * Java crashes on an archive with missing bytes, so the file gets its name only when it is on disk. After a kill,
     * {@code bin/java.sh} removes the draft.
     */
    private static void dump(Path archive) throws IOException, JMException {
        Path draft = archive.resolveSibling(
                archive.getFileName() + "." + ProcessHandle.current().pid());
        try {
            requireRoom(draft);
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

    /**
     * Java exits with 1 when a write to the archive fails. The free space does not show a quota or a limit on the size
     * of files, so this method writes as many bytes on trial. An archive is about as large as its classes in memory.
     */
    private static void requireRoom(Path draft) throws IOException {
        long classes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Metaspace"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
        if (Files.getFileStore(draft.getParent()).getUsableSpace() < 4 * classes) {
            throw new IOException("too little room for " + draft);
        }
        byte[] zeros = new byte[1 << 16];
        try (OutputStream trial = Files.newOutputStream(draft)) {
            for (long written = 0; written < 2 * classes; written += zeros.length) {
                trial.write(zeros);
            }
        }
        Files.delete(draft);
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
