package io.balsa.cli.program;

import static io.balsa.cli.failure.Blocking.onOwnThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.failure.Blocking.Interrupted;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.threads.OwnThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs small shell scripts, which write what the test must know into a pipe. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class GuardedProgramTest {
    private static final Duration GRACE = Duration.ofMillis(300);
    private static final Executor THREADS =
            task -> OwnThreads.named("test").newThread(task).start();

    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final List<ProcessHandle> started = new CopyOnWriteArrayList<>();

    private final List<String> remarks = new CopyOnWriteArrayList<>();
    private Optional<Duration> stopTimeout = Optional.empty();

    @TempDir
    private Path folder;

    private Path pipe;

    @BeforeEach
    void makePipe() throws IOException, InterruptedException {
        pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
    }

    @Test
    void passesTheFenceInAndTheExitCodeOut() {
        CompletableFuture<String> fence = firstLine();

        assertThat(script("echo $BALSA_FENCE > \"$0\"; exit 7").run(42, lost)).hasValue(7);
        assertThat(fence.join()).isEqualTo("42");
        assertThat(remarks).isEmpty();
    }

    @Test
    void aProgramOfAScriptDoesNotReadTheScript() {
        GuardedProgram program = program(false, "sh", "-c", "read line; exit $?");

        assertThat(program.run(1, lost)).as("the end of the input").hasValue(1);
    }

    @Test
    void aProgramThatCannotBeStartedHasACodeOfItsOwn() {
        GuardedProgram program = program(true, folder.resolve("none").toString());

        assertThatThrownBy(() -> program.run(1, lost))
                .isInstanceOfSatisfying(
                        Failure.class, failure -> assertThat(failure.exitCode()).isEqualTo(ClientExitCode.NOT_STARTED));
    }

    @Test
    void theProgramAndItsChildrenEndWhenTheLockIsLost() {
        CompletableFuture<ProcessHandle> child = child();

        OptionalInt ended = script("sleep 300 & echo $! > \"$0\"; wait").run(1, child.thenApply(running -> "lost"));

        assertThat(ended).isEmpty();
        assertThat(child.join()).returns(false, ProgramProcesses::isRunning);
    }

    @Test
    void aProgramThatIgnoresTheSignalIsKilled() {
        CompletableFuture<ProcessHandle> program = child();

        OptionalInt ended = script("trap '' TERM; echo $$ > \"$0\"; while :; do sleep 1; done")
                .run(1, program.thenApply(running -> "lost"));

        assertThat(ended).isEmpty();
        assertThat(program.join()).returns(false, ProgramProcesses::isRunning);
        assertThat(remarks)
                .singleElement()
                .asString()
                .contains("killed", "" + program.join().pid(), "lock was lost");
    }

    @ParameterizedTest
    @CsvSource({"signal,a second signal,KILLED", "limit,--stop-timeout,KILLED", "loss,the lock was lost,LOCK_LOST"})
    void aStopThatIsCutShortIsReported(String cause, String reason, ClientExitCode code) {
        Thread verb = Thread.currentThread();
        stopTimeout = Optional.of(GRACE).filter(limit -> cause.equals("limit"));
        GuardedProgram program =
                script("exec >\"$0\" 2>/dev/null; trap 'echo stopping' TERM; echo $$; while :; do sleep 1; done");
        Future<?> _ = onOwnThread("user", () -> {
            try (BufferedReader said = Files.newBufferedReader(pipe)) {
                ProcessHandle.of(Long.parseLong(said.readLine())).ifPresent(started::add);
                verb.interrupt();
                said.readLine();
                Map.<String, Runnable>of("signal", verb::interrupt, "loss", () -> lost.complete("lost"))
                        .getOrDefault(cause, () -> {})
                        .run();
                return said.transferTo(Writer.nullWriter());
            }
        });

        assertThatThrownBy(() -> program.run(1, lost)).isInstanceOf(Interrupted.class);

        assertThat(started).hasSize(1).noneMatch(ProgramProcesses::isRunning);
        assertThat(remarks).anyMatch(remark -> remark.contains("killed") && remark.contains(reason));
        assertThat(program.forcedEnd()).hasValue(code);
    }

    @Test
    void aStopAfterASignalGetsAMinute() {
        StopLimits limits = new StopLimits(Optional.empty(), Duration.ofMinutes(1));

        assertThat(limits.reasonToKill(Duration.ofSeconds(59), 1, false)).isEmpty();
        assertThat(limits.reasonToKill(Duration.ofSeconds(60), 1, false)).isPresent();
        assertThat(limits.reasonToKill(Duration.ofSeconds(4), 0, false)).isEmpty();
        assertThat(limits.reasonToKill(Duration.ofSeconds(5), 0, false)).isPresent();
        assertThat(limits.reasonToKill(Duration.ofSeconds(5), 1, true)).isPresent();
    }

    @Test
    void theProgramEndsWhenTheUserInterruptsTheVerb() {
        Thread verb = Thread.currentThread();
        CompletableFuture<ProcessHandle> program = child();
        CompletableFuture<Void> interruption = program.thenAccept(running -> verb.interrupt());

        assertThatThrownBy(() -> script("echo $$ > \"$0\"; exec sleep 300").run(1, lost))
                .isInstanceOf(Interrupted.class);
        assertThat(interruption).succeedsWithin(Duration.ofSeconds(30));
        assertThat(program.join()).returns(false, ProgramProcesses::isRunning);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "setsid", "nohup"})
    @EnabledOnOs(OS.LINUX)
    void aWorkerWhoseParentHasEndedEndsWhenTheLockIsLost(String prefix) {
        CompletableFuture<ProcessHandle> worker = child();

        OptionalInt ended = script("echo $(" + prefix + " sleep 300 >/dev/null 2>&1 & echo $!) > \"$0\"; sleep 300")
                .run(1, worker.thenApply(running -> "lost"));

        assertThat(ended).isEmpty();
        assertThat(worker.join()).returns(false, ProgramProcesses::isRunning);
    }

    @Test
    void aChildWithoutAnEnvironmentIsKilledAfterItsParentHasEnded() {
        CompletableFuture<ProcessHandle> child = child();

        OptionalInt ended = script("env -i sh -c 'trap \"\" TERM; echo $$; exec sleep 300' > \"$0\" & wait")
                .run(1, child.thenApply(running -> "lost"));

        assertThat(ended).isEmpty();
        assertThat(child.join()).returns(false, ProgramProcesses::isRunning);
    }

    @Test
    void aChildWithoutAnEnvironmentThatIsStartedDuringTheStopIsKilled() {
        Thread verb = Thread.currentThread();
        GuardedProgram program = script(
                "exec >\"$0\"; trap 'env -i sleep 300 & echo $!; wait' TERM; echo ready; while :; do sleep 1; done");
        Future<?> _ = onOwnThread("user", () -> {
            try (BufferedReader said = Files.newBufferedReader(pipe)) {
                said.readLine();
                verb.interrupt();
                ProcessHandle.of(Long.parseLong(said.readLine())).ifPresent(started::add);
                return lost.complete("lost");
            }
        });

        assertThatThrownBy(() -> program.run(1, lost)).isInstanceOf(Interrupted.class);

        assertThat(started).hasSize(1).noneMatch(ProgramProcesses::isRunning);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void whatAProgramLeavesBehindEndsBeforeTheLockIsReleased() throws IOException {
        OptionalInt ended = script("sleep 300 & echo $! > \"$0.pid\"; exit 7").run(1, lost);

        long worker = Long.parseLong(Files.readString(Path.of(pipe + ".pid")).strip());
        ProcessHandle.of(worker).ifPresent(started::add);
        assertThat(ended).hasValue(7);
        assertThat(started).noneMatch(ProgramProcesses::isRunning);
    }

    @Test
    void theProgramOfAnotherLockRunsOn() {
        CompletableFuture<ProcessHandle> other = child();
        CompletableFuture<OptionalInt> otherEnd = CompletableFuture.supplyAsync(
                () -> script("echo $$ > \"$0\"; exec sleep 300").run(1, lost), THREADS);
        ProcessHandle running = other.join();

        assertThat(script("true").run(1, new CompletableFuture<>())).hasValue(0);

        assertThat(running).returns(true, ProgramProcesses::isRunning);
        lost.complete("lost");
        assertThat(otherEnd.join()).isEmpty();
    }

    @Test
    void aProgramIsNotStartedAfterTheLoss() {
        lost.complete("lost");

        assertThat(program(true, folder.resolve("none").toString()).run(1, lost))
                .isEmpty();
    }

    /** Ends what a mistake has left running. */
    @AfterEach
    void endPrograms() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns a shell script, which gets the name of the pipe as {@code $0}. */
    private GuardedProgram script(String text) {
        return program(true, "sh", "-c", text, pipe.toString());
    }

    private GuardedProgram program(boolean hasInput, String... command) {
        return new GuardedProgram(List.of(command), hasInput, new StopLimits(stopTimeout, GRACE), remarks::add);
    }

    /** Returns the process whose id the script writes. */
    private CompletableFuture<ProcessHandle> child() {
        return firstLine().thenApply(id -> {
            ProcessHandle child = ProcessHandle.of(Long.parseLong(id)).orElseThrow();
            started.add(child);
            return child;
        });
    }

    private CompletableFuture<String> firstLine() {
        return CompletableFuture.supplyAsync(
                        () -> {
                            try (BufferedReader reader = Files.newBufferedReader(pipe)) {
                                return reader.readLine();
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        THREADS)
                .orTimeout(30, TimeUnit.SECONDS);
    }
}
