package io.balsa.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import io.balsa.InternalApi;
import io.balsa.threads.LogLine;
import io.balsa.threads.LogQueue;
import io.balsa.threads.OwnThreads;
import io.balsa.threads.QueuedLogger;
import io.balsa.threads.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Keeps the audit lines that a hanging log has not taken when the node stops. They wait in a file of the data folder,
 * and the next start logs them. The file stays until they are written, so a line may appear twice.
 */
@InternalApi
public final class UnwrittenAudit {
    static final String FILE = "unwritten-audit.txt";

    private static final String EARLIER = "before the last stop: ";
    private static final Duration LONGEST_SAVE = Duration.ofSeconds(1);
    private static final Logger LOG = QueuedLogger.of(UnwrittenAudit.class);
    private static final Logger AUDIT = QueuedLogger.of(LogLine.AUDIT);

    private UnwrittenAudit() {}

    /** Waits for a log that works, and saves the audit lines that are left. Takes a limited time. */
    public static void flushOrSave(Path folder) {
        LogQueue.shared().flush();
        List<String> lines = LogQueue.shared().unwrittenAudit();
        if (!lines.isEmpty()) {
            Waits.uninterruptibly(
                    CompletableFuture.runAsync(() -> save(folder.resolve(FILE), lines), OwnThreads.CALLBACKS),
                    LONGEST_SAVE);
        }
    }

    /** Leaves out the lines that the file has already: those of an earlier stop, and of an earlier call. */
    private static synchronized void save(Path file, List<String> lines) {
        try {
            Set<String> known =
                    Files.exists(file) ? Set.copyOf(read(file).lines().toList()) : Set.of();
            String added = lines.stream()
                    .filter(line -> !line.startsWith(EARLIER) && !known.contains(line))
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
            Files.write(file, added.getBytes(UTF_8), CREATE, APPEND, SYNC);
        } catch (IOException failure) {
            LOG.error("{} lines of the audit log cannot be saved in {}: {}", lines.size(), file, failure.toString());
        }
    }

    /** Logs the saved lines, and deletes their file when the log has taken them. */
    static void replay(Path folder) {
        Path file = folder.resolve(FILE);
        if (!Files.exists(file) || !AUDIT.isInfoEnabled()) {
            return;
        }
        try {
            String saved = read(file);
            long dropped = LogQueue.shared().dropped(true);
            saved.lines().forEach(line -> AUDIT.info("{}{}", EARLIER, line));
            LogQueue.shared().add(LogLine.of(LogLine.AUDIT, EARLIER, false, end -> delete(file, saved, dropped)));
        } catch (IOException failure) {
            LOG.error("{} has lines of the audit log, and cannot be read: {}", file, failure.toString());
        }
    }

    private static synchronized void delete(Path file, String replayed, long droppedBefore) {
        try {
            if (LogQueue.shared().dropped(true) != droppedBefore) {
                LOG.warn("{} has more lines of the audit log than could be logged; move the file away", file);
            } else if (read(file).equals(replayed)) {
                Files.delete(file);
            }
        } catch (IOException failure) {
            LOG.warn("{} is logged, but cannot be deleted: {}", file, failure.toString());
        }
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }
}
