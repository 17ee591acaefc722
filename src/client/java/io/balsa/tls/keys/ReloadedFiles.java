package io.balsa.tls.keys;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import io.balsa.threads.Log;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The content of some files, which are read again when they have changed. When reading fails, the old content stays in
 * use, and every further check reads again until it succeeds, because a file can become readable without a change of
 * its times. Any thread may use it.
 *
 * @param <T> the content
 */
@InternalApi
public final class ReloadedFiles<T> {
    private static final Log LOG = new Log(ReloadedFiles.class);

    /** The state of files that could not be read. It differs from every real state. */
    private static final List<Object> UNKNOWN = List.of();

    private final Duration interval;
    private final List<Path> files;
    private final Function<Optional<T>, T> reader;
    private long checkedAt = System.nanoTime();
    private List<Object> readState;
    private T content;
    private String lastProblem = "";

    /**
     * Reads the files for the first time.
     *
     * @param interval shortest time between two checks of the files
     * @param reader reads the files, and receives the old content; throws an {@link UnusableFileException} when the
     *     files cannot be used
     * @throws UnusableFileException when the files cannot be used the first time
     */
    public ReloadedFiles(Duration interval, List<Path> files, Function<Optional<T>, T> reader) {
        this.interval = interval;
        this.files = files;
        this.reader = reader;
        this.readState = stateOf();
        this.content = reader.apply(Optional.empty());
    }

    /** Returns the newest content that could be read. */
    public synchronized T get() {
        long now = System.nanoTime();
        if (now - checkedAt >= interval.toNanos()) {
            checkedAt = now;
            List<Object> state = stateOf();
            if (!state.equals(readState)) {
                read(state);
            }
        }
        return content;
    }

    /** Returns why the files as they are now are not in use; empty when they are. */
    public synchronized Optional<String> refusal() {
        get();
        return Optional.of(lastProblem).filter(problem -> !problem.isEmpty());
    }

    /** Lets the next {@link #get} check the files, however recent the last check is. */
    synchronized void checkNextTime() {
        checkedAt = System.nanoTime() - interval.toNanos();
    }

    private void read(List<Object> state) {
        try {
            content = reader.apply(Optional.of(content));
            readState = state;
            lastProblem = "";
        } catch (UnusableFileException unusable) {
            readState = UNKNOWN;
            logOnce(unusable.getMessage());
        } catch (RuntimeException malformed) {
            readState = UNKNOWN;
            logOnce(files + " cannot be used: " + malformed);
        }
    }

    /** Logs each problem once, because every check finds it again. */
    private void logOnce(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.error("{}. The old content stays in use, and Balsa keeps trying to read the file", problem);
        }
    }

    private List<Object> stateOf() {
        return files.stream().map(ReloadedFiles::stateOf).toList();
    }

    /** A file can be rewritten with its old size and time, so its bytes count too. A pipe can be read only once. */
    private static Object stateOf(Path file) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(found.lastModifiedTime(), found.size(), found.isRegularFile() ? checksum(file) : 0);
        } catch (IOException absent) {
            return List.of();
        }
    }

    private static long checksum(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Bytes.crc32c(in.readNBytes(TlsFile.MOST_BYTES));
        }
    }
}
