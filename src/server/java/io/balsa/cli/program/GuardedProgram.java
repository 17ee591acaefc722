package io.balsa.cli.program;

import static io.balsa.cli.failure.Blocking.await;
import static io.balsa.cli.failure.Blocking.onOwnThread;

import io.balsa.InternalApi;
import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A program that runs while this client holds a lock. It uses the standard streams of the client, and finds the fence
 * of the lock in its environment.
 */
@InternalApi
public final class GuardedProgram {
    private static final String FENCE = "BALSA_FENCE";

    /** After this time of a stop, the user is told what the client is waiting for. */
    private static final Duration SLOW_STOP = Duration.ofSeconds(2);

    private final List<String> command;
    private final Redirect input;
    private final StopLimits limits;
    private final Consumer<String> remarks;

    private volatile boolean running;
    private volatile Optional<ClientExitCode> forcedEnd = Optional.empty();

    /**
     * @param command the program and its arguments
     * @param hasInput whether it reads the standard input of the client; otherwise its input is empty
     * @param remarks takes warnings for the user
     */
    public GuardedProgram(List<String> command, boolean hasInput, StopLimits limits, Consumer<String> remarks) {
        this.remarks = remarks;
        this.command = List.copyOf(command);
        this.input = hasInput ? Redirect.INHERIT : Redirect.PIPE;
        this.limits = limits;
    }

    /** Returns true from the start of the program until its last process has ended. */
    boolean isRunning() {
        return running;
    }

    /** Returns the exit code for a client that was interrupted, if its program could not stop in order. */
    Optional<ClientExitCode> forcedEnd() {
        return forcedEnd;
    }

    /**
     * Runs the program until it ends, the lock is lost, or this thread is interrupted. Then ends all its processes. A
     * second interrupt kills them.
     *
     * @param lost completes when the lock is lost
     * @return the exit code of the program; empty when the lock was lost first
     * @throws Interrupted when this thread is interrupted
     * @throws Failure when the program cannot be started
     */
    public OptionalInt run(long fence, CompletableFuture<String> lost) {
        if (lost.isDone()) {
            return OptionalInt.empty();
        }
        String mark = UUID.randomUUID().toString();
        running = true;
        try (Watchdog watchdog = new Watchdog(mark, limits.afterLoss())) {
            OptionalInt exitCode = guard(start(fence, mark), watchdog, mark, lost);
            if (Thread.interrupted()) {
                throw new Interrupted();
            }
            return exitCode;
        } catch (Interrupted interrupted) {
            Thread.interrupted(); // a second Ctrl-C must not hit the release of the lock
            throw interrupted;
        } catch (IOException refused) {
            throw new Failure(
                    ClientExitCode.NOT_STARTED,
                    "the program cannot be started: " + refused.getMessage(),
                    "check its path, and whether it may be executed; shell commands need sh -c '…'");
        } finally {
            running = false;
        }
    }

    private Process start(long fence, String mark) throws IOException {
        ProcessBuilder builder = CallerContext.builder(command).inheritIO().redirectInput(input);
        builder.environment().put(FENCE, Long.toString(fence));
        builder.environment().merge(ProgramProcesses.MARKS, mark, (outer, own) -> outer + ":" + own);
        return builder.start();
    }

    private OptionalInt guard(Process process, Watchdog watchdog, String mark, CompletableFuture<String> lost)
            throws IOException {
        int signals = 0;
        try {
            watchdog.watch(process);
            process.getOutputStream().close();
            await(CompletableFuture.anyOf(exit(process), lost));
            return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
        } catch (Interrupted interrupted) {
            signals = 1;
            throw interrupted;
        } finally {
            new Stop(new ProgramProcesses(mark, Stream.of(process.toHandle())), signals, lost).run();
        }
    }

    /** One stop of the program, from SIGTERM until its last process has ended. */
    private final class Stop {
        private final long begin = System.nanoTime();
        private final ProgramProcesses processes;
        private final int earlierSignals;
        private final CompletableFuture<String> lost;
        private Optional<String> reasonToKill = Optional.empty();
        private boolean isAnnounced;

        Stop(ProgramProcesses processes, int earlierSignals, CompletableFuture<String> lost) {
            this.processes = processes;
            this.earlierSignals = earlierSignals;
            this.lost = lost;
        }

        void run() {
            List<ProcessHandle> rest = processes.end(this::isOver);
            Optional<String> report = reasonToKill.flatMap(processes::killReport);
            if (report.isPresent() && signals() > 0) {
                forcedEnd = Optional.of(lost.isDone() ? ClientExitCode.LOCK_LOST : ClientExitCode.KILLED);
            }
            report.ifPresent(remarks);
            rest.forEach(one -> remarks.accept("warning: process " + one.pid()
                    + " of the program cannot be ended, and continues without the lock"));
        }

        private boolean isOver() {
            Duration stopping = Duration.ofNanos(System.nanoTime() - begin);
            if (!isAnnounced && signals() == 1 && stopping.compareTo(SLOW_STOP) >= 0) {
                isAnnounced = true;
                // A reader of standard error that hangs must not delay the kill after a loss.
                Future<?> _ = onOwnThread(
                        "slow-stop",
                        Executors.callable(() -> remarks.accept(
                                "the program is still stopping, and keeps the lock; a second signal kills it")));
            }
            reasonToKill = limits.reasonToKill(stopping, signals(), lost.isDone());
            return reasonToKill.isPresent();
        }

        private int signals() {
            return earlierSignals + processes.interrupts();
        }
    }

    /** {@link Process#onExit} would use the common pool. */
    private static CompletableFuture<Integer> exit(Process process) {
        return onOwnThread("program", process::waitFor);
    }
}
