package io.balsa.cli.program;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All processes of one run of a program: the first one, those with the mark of the run in their environment, and the
 * descendants of both. Only the mark finds a process whose parent has ended, and only Linux shows it.
 *
 * <p>This class uses only the JDK, because {@link Watchdog} runs it without libraries.
 */
@InternalApi
public final class ProgramProcesses {
    /** The variable that holds the marks: one for each run, because a program may run another one under a lock. */
    public static final String MARKS = "BALSA_RUN";

    /** How long to wait for the end of killed processes. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private static final long PAUSE = Duration.ofMillis(5).toNanos();

    private final String mark;
    private final Set<ProcessHandle> known = new HashSet<>();

    /** What the last search has found. */
    private List<ProcessHandle> last = List.of();

    private final Set<Long> killed = new TreeSet<>();
    private int interrupts;

    /** @param first the process that was started, if it still exists */
    public ProgramProcesses(String mark, Stream<ProcessHandle> first) {
        this.mark = mark;
        first.forEach(known::add);
    }

    /** Ends a program whose client is gone. Takes the mark, the grace in ms, and the first process id if known. */
    public static void main(String... args) {
        Stream<ProcessHandle> first =
                Stream.of(args).skip(2).flatMap(id -> ProcessHandle.of(Long.parseLong(id)).stream());
        ProgramProcesses all = new ProgramProcesses(args[0], first);
        all.end(after(Duration.ofMillis(Long.parseLong(args[1]))));
        all.killReport("its client has died").ifPresent(System.err::println);
    }

    /**
     * Ends all processes: with SIGTERM, and with SIGKILL if they still run when the grace is over. An interrupt of this
     * thread is kept for the caller.
     *
     * @return the processes that still run, such as those of another user
     */
    public List<ProcessHandle> end(BooleanSupplier graceIsOver) {
        List<ProcessHandle> rest = List.of();
        if (!signalAndAwait(ProcessHandle::destroy, graceIsOver)) {
            // A kill would orphan the children that were started during the stop, and hide those without a mark.
            find(process -> false).forEach(this::kill);
            signalAndAwait(this::kill, after(KILL_TIMEOUT));
            rest = last.stream().filter(ProgramProcesses::isRunning).toList();
        }
        if (interrupts > 0) {
            Thread.currentThread().interrupt();
        }
        return rest;
    }

    /** Returns how often this thread was interrupted during {@link #end}, so far. */
    public int interrupts() {
        return interrupts;
    }

    /** Returns a warning for the user if {@link #end} has had to kill a process. */
    public Optional<String> killReport(String reason) {
        return killed.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "warning: the program was killed with SIGKILL (processes " + killed + "), because " + reason);
    }

    private void kill(ProcessHandle process) {
        if (isRunning(process) && process.destroyForcibly()) {
            killed.add(process.pid());
        }
    }

    /**
     * Signals the processes, and then those that they have left behind. Returns false when the time is over first. A
     * search for marks reads the environment of every process, so none comes before the signal that follows.
     */
    private boolean signalAndAwait(Consumer<ProcessHandle> signal, BooleanSupplier over) {
        for (last = findTwice(); !last.isEmpty(); last = findTwice()) {
            last.forEach(signal);
            while (!over.getAsBoolean() && last.stream().anyMatch(ProgramProcesses::isRunning)) {
                pause();
            }
            if (over.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }

    /** One search can miss a process that is just starting, so only two prove that none is left. */
    private List<ProcessHandle> findTwice() {
        List<ProcessHandle> running = find(this::isMarked);
        if (!running.isEmpty()) {
            return running;
        }
        pause();
        return find(this::isMarked);
    }

    /**
     * Returns the running processes, each parent before its children. In this order a signal does not let a shell
     * script start its next command.
     *
     * @param isOurs finds processes besides the known ones and their descendants
     */
    private List<ProcessHandle> find(Predicate<ProcessHandle> isOurs) {
        Map<ProcessHandle, List<ProcessHandle>> children = new HashMap<>();
        ProcessHandle.allProcesses().forEach(process -> {
            process.parent()
                    .ifPresent(parent -> children.computeIfAbsent(parent, none -> new ArrayList<>())
                            .add(process));
            if (isOurs.test(process)) {
                known.add(process);
            }
        });
        Set<ProcessHandle> roots = new HashSet<>(known);
        withDescendants(known, children)
                .forEach(one -> children.getOrDefault(one, List.of()).forEach(roots::remove));
        List<ProcessHandle> all = withDescendants(roots, children);
        known.addAll(all);
        return all.stream().filter(ProgramProcesses::isRunning).toList();
    }

    private static List<ProcessHandle> withDescendants(
            Set<ProcessHandle> roots, Map<ProcessHandle, List<ProcessHandle>> children) {
        List<ProcessHandle> all = new ArrayList<>(roots);
        Set<ProcessHandle> seen = new HashSet<>(roots);
        for (int i = 0; i < all.size(); i++) {
            children.getOrDefault(all.get(i), List.of()).stream()
                    .filter(seen::add)
                    .forEach(all::add);
        }
        return all;
    }

    private boolean isMarked(ProcessHandle process) {
        try {
            byte[] environment = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/environ"));
            return Stream.of(new String(environment, StandardCharsets.ISO_8859_1).split("\0"))
                    .anyMatch(variable -> variable.startsWith(MARKS + "=") && variable.contains(mark));
        } catch (IOException hiddenOrGone) {
            return false;
        }
    }

    private void pause() {
        LockSupport.parkNanos(PAUSE);
        interrupts += Thread.interrupted() ? 1 : 0;
    }

    private static BooleanSupplier after(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        return () -> System.nanoTime() - end >= 0;
    }

    /**
     * Returns whether a process still runs. A process that has ended stays alive for the JDK until its parent has read
     * its exit code, which may never happen in a container. But it has no command any more. Of a process of another
     * user, such as sudo, only the command line can be read.
     */
    public static boolean isRunning(ProcessHandle process) {
        ProcessHandle.Info info = process.info();
        return process.isAlive()
                && (info.command().isPresent() || info.commandLine().isPresent());
    }
}
