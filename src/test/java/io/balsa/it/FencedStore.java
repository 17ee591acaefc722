package io.balsa.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A file that several processes append to. A write counts unless a higher fence stands before it.
 *
 * <p>A write is one system call. The store must have no lock of its own: a writer that is paused while it holds that
 * lock would keep all others out.
 */
final class FencedStore {
    private final Path file;

    /** An attempt to write. */
    record Attempt(long fence, String writer, boolean accepted) {}

    FencedStore(Path folder) {
        this.file = folder.resolve("attempts");
    }

    void write(long fence, String writer) {
        try {
            Files.writeString(
                    file, fence + " " + writer + "\n", UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all attempts, in their order. */
    List<Attempt> attempts() throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        List<Attempt> attempts = new ArrayList<>();
        long newest = 0;
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            int space = line.indexOf(' ');
            long fence = Long.parseLong(line, 0, space, 10);
            attempts.add(new Attempt(fence, line.substring(space + 1), fence >= newest));
            newest = Math.max(newest, fence);
        }
        return attempts;
    }

    /** Returns the last write that counts. */
    Attempt newest() throws IOException {
        return attempts().stream()
                .filter(Attempt::accepted)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    void assertOneWriterAtATime(int leastFences, int pauses) throws IOException {
        Map<Long, String> writers = new HashMap<>();
        List<Attempt> attempts = attempts();
        for (Attempt attempt : attempts) {
            assertThat(writers.merge(attempt.fence(), attempt.writer(), (first, other) -> first))
                    .as("one writer for each fence")
                    .isEqualTo(attempt.writer());
        }
        assertThat(attempts.stream().filter(attempt -> !attempt.accepted()))
                .as("only the one write comes too late for which the holder had looked at the lock before its pause")
                .doesNotHaveDuplicates()
                .hasSizeLessThanOrEqualTo(pauses);
        assertThat(writers).hasSizeGreaterThanOrEqualTo(leastFences);
    }

    long lateWrites() throws IOException {
        return attempts().stream().filter(attempt -> !attempt.accepted()).count();
    }

    /** Waits for the next attempt, and returns the last write that counts. */
    Attempt awaitWrite() throws Exception {
        int before = attempts().size();
        Waiting.await("a write", () -> attempts().size() > before);
        return newest();
    }
}
