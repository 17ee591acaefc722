package io.balsa.cost;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This process and all that it starts, directly or through scripts. */
final class ProcessTree {
    /** Shorter than the life of any JVM that runs Balsa. */
    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** The place of {@code cutime} in {@code /proc/PID/stat}, counted after the name. {@code cstime} follows it. */
    private static final int TIME_OF_CHILDREN = 13;

    private static final int MILLIS_IN_A_TICK = 10;

    private final Set<ProcessHandle> jvms = ConcurrentHashMap.newKeySet();
    private Set<String> settled = Set.of();

    /** Looks for new JVMs from now on. */
    void watch() {
        Thread counter = new Thread(this::count, "jvm-counter");
        counter.setDaemon(true);
        counter.start();
    }

    private void count() {
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            look();
        }
    }

    /** Reads only new processes, whereas {@link ProcessHandle#descendants} reads all of the machine. */
    private synchronized void look() {
        settled = Stream.ofNullable(new File("/proc").list())
                .flatMap(Arrays::stream)
                .filter(name -> Character.isDigit(name.charAt(0)))
                .filter(pid -> settled.contains(pid) || settle(pid))
                .collect(Collectors.toSet());
    }

    /** Counts a JVM of this tree. Returns false for its other processes, because a script may yet become a JVM. */
    private boolean settle(String pid) {
        Optional<ProcessHandle> own = ProcessHandle.of(Long.parseLong(pid)).filter(ProcessTree::isDescendant);
        Optional<ProcessHandle> jvm = own.filter(ProcessTree::isJvm);
        jvm.ifPresent(jvms::add);
        return own.isEmpty() || jvm.isPresent();
    }

    private static boolean isDescendant(ProcessHandle process) {
        return process.parent()
                .filter(parent -> parent.equals(ProcessHandle.current()) || isDescendant(parent))
                .isPresent();
    }

    private static boolean isJvm(ProcessHandle process) {
        return process.info()
                .command()
                .filter(command -> command.endsWith("/java") || command.endsWith("/javac"))
                .isPresent();
    }

    /** Returns how many JVMs have been seen. They are seen only on Linux. */
    int jvms() {
        look();
        return jvms.size();
    }

    /** Returns the processor time of the whole tree. That of processes which have ended counts only on Linux. */
    long processorMillis() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() + ofEndedChildren(process))
                .sum();
    }

    private static long ofEndedChildren(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return MILLIS_IN_A_TICK
                    * (Long.parseLong(fields[TIME_OF_CHILDREN]) + Long.parseLong(fields[TIME_OF_CHILDREN + 1]));
        } catch (IOException endedOrNotLinux) {
            return 0;
        }
    }
}
