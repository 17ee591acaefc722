package io.balsa.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A program that runs while this client holds a lock. It uses the standard streams of the client, and finds the fence
 * of the lock in its environment.
 */
final class GuardedProgram {
    private static final String FENCE = "BALSA_FENCE";

    /** How long the program has for its end after SIGTERM, unless the lock was lost. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final List<String> command;
    private final Redirect input;
    private final Duration graceAfterLoss;
    private final Consumer<String> remarks;

    /**
     * @param command the program and its arguments
     * @param hasInput whether it reads the standard input of the client; otherwise its input is empty
     * @param graceAfterLoss how long the program has for its end after SIGTERM when the lock was lost
     * @param remarks takes warnings for the user
     */
    GuardedProgram(List<String> command, boolean hasInput, Duration graceAfterLoss, Consumer<String> remarks) {
        this.remarks = remarks;
        this.command = List.copyOf(command);
        this.input = hasInput ? Redirect.INHERIT : Redirect.PIPE;
        this.graceAfterLoss = graceAfterLoss.compareTo(GRACE) < 0 ? graceAfterLoss : GRACE;
    }

    /**
     * Returns the program for a verb.
     *
     * @param timeToLive of the session that holds the lock. When the lock is lost, the program is killed before this
     *     time is over, because another client can get the lock then
     */
    static GuardedProgram of(ClientMain client, List<String> command, Duration timeToLive) {
        Duration certain = client.addresses().config().settings().certain(timeToLive);
        Duration grace = timeToLive.minus(certain).dividedBy(2);
        return new GuardedProgram(command, client.hasOwnInput(), grace, client.output()::remark);
    }

    /**
     * Runs the program until it ends, the lock is lost, or this thread is interrupted. Then ends all its processes.
     *
     * @param lost completes when the lock is lost
     * @return the exit code of the program; empty when the lock was lost first
     * @throws Verb.Interrupted when this thread is interrupted
     * @throws Failure when the program cannot be started
     */
    OptionalInt run(long fence, CompletableFuture<String> lost) {
        if (lost.isDone()) {
            return OptionalInt.empty();
        }
        String mark = UUID.randomUUID().toString();
        try (Watchdog watchdog = new Watchdog(mark, graceAfterLoss)) {
            OptionalInt exitCode = guard(start(fence, mark), watchdog, mark, lost);
            if (Thread.interrupted()) {
                throw new Verb.Interrupted();
            }
            return exitCode;
        } catch (Verb.Interrupted interrupted) {
            Thread.interrupted(); // a second Ctrl-C must not hit the release of the lock
            throw interrupted;
        } catch (IOException refused) {
            throw new Failure(
                    ClientExitCode.NOT_STARTED,
                    "the program cannot be started: " + refused.getMessage(),
                    "check its path, and whether it may be executed; shell commands need sh -c '…'");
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
        try {
            watchdog.watch(process);
            process.getOutputStream().close();
            Verb.await(CompletableFuture.anyOf(exit(process), lost));
            return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
        } finally {
            ProgramProcesses all = new ProgramProcesses(mark, Stream.of(process.toHandle()));
            List<ProcessHandle> rest =
                    lost.isDone() ? all.end(graceAfterLoss, () -> false) : all.end(GRACE, lost::isDone);
            rest.forEach(one -> remarks.accept("warning: process " + one.pid()
                    + " of the program cannot be ended, and continues without the lock"));
        }
    }

    /** {@link Process#onExit} would use the common pool. */
    private static CompletableFuture<Integer> exit(Process process) {
        return Verb.onOwnThread("program", process::waitFor);
    }
}
