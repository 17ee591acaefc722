package io.balsa.peers.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The CPU time of the JIT compilers in all processes of the comparison, by Linux's account of each thread. */
record Compilers(Map<Path, Long> nanosByThread, long takenAt) {
    static Compilers now() {
        Map<Path, Long> nanos = ProcessHandle.current()
                .descendants()
                .flatMap(process -> threadsOf(process).stream())
                .filter(thread -> read(thread.resolve("comm"), "").matches("C[12] CompilerThre\n"))
                .collect(Collectors.toMap(thread -> thread, Compilers::nanosOf));
        return new Compilers(nanos, System.nanoTime());
    }

    /** Returns the percent of one core that they have used since. It lacks extra threads that a JVM has ended. */
    double percentSince() {
        Compilers later = now();
        long used = later.nanosByThread.entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - nanosByThread.getOrDefault(thread.getKey(), 0L)))
                .sum();
        return 100.0 * used / (later.takenAt - takenAt);
    }

    private static List<Path> threadsOf(ProcessHandle process) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.toList();
        } catch (IOException | UncheckedIOException ended) {
            return List.of();
        }
    }

    private static long nanosOf(Path thread) {
        return Long.parseLong(read(thread.resolve("schedstat"), "0").split(" ", 2)[0]);
    }

    private static String read(Path file, String ifEnded) {
        try {
            return Files.readString(file);
        } catch (IOException ended) {
            return ifEnded;
        }
    }
}
