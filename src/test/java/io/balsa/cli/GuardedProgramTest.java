package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs small shell scripts, which write what the test must know into a pipe. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class GuardedProgramTest {
    private static final Duration GRACE = Duration.ofMillis(300);

    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final List<ProcessHandle> started = new CopyOnWriteArrayList<>();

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
    }

    @Test
    void aProgramOfAScriptDoesNotReadTheScript() {
        GuardedProgram program = new GuardedProgram(List.of("sh", "-c", "read line; exit $?"), false, GRACE);

        assertThat(program.run(1, lost)).as("the end of the input").hasValue(1);
    }

    @Test
    void aProgramThatCannotBeStartedHasACodeOfItsOwn() {
        GuardedProgram program =
                new GuardedProgram(List.of(folder.resolve("none").toString()), true, GRACE);

        assertThatThrownBy(() -> program.run(1, lost))
                .isInstanceOfSatisfying(
                        Failure.class, failure -> assertThat(failure.exitCode()).isEqualTo(ClientExitCode.NOT_STARTED));
    }

    @Test
    void theProgramAndItsChildrenEndWhenTheLockIsLost() {
        CompletableFuture<ProcessHandle> child = child();

        OptionalInt ended = script("sleep 300 & echo $! > \"$0\"; wait").run(1, child.thenApply(running -> "lost"));

        assertThat(ended).isEmpty();
        assertThat(child.join()).returns(false, GuardedProgram::isRunning);
    }

    @Test
    void aProgramThatIgnoresTheSignalIsKilled() {
        CompletableFuture<ProcessHandle> program = child();

        OptionalInt ended = script("trap '' TERM; echo $$ > \"$0\"; while :; do sleep 1; done")
                .run(1, program.thenApply(running -> "lost"));

        assertThat(ended).isEmpty();
        assertThat(program.join()).returns(false, GuardedProgram::isRunning);
    }

    @Test
    void theProgramEndsWhenTheUserInterruptsTheVerb() {
        Thread verb = Thread.currentThread();
        CompletableFuture<ProcessHandle> program = child();
        CompletableFuture<Void> interruption = program.thenAccept(running -> verb.interrupt());

        assertThatThrownBy(() -> script("echo $$ > \"$0\"; exec sleep 300").run(1, lost))
                .isInstanceOf(Verb.Interrupted.class);
        assertThat(interruption).succeedsWithin(Duration.ofSeconds(30));
        assertThat(program.join()).returns(false, GuardedProgram::isRunning);
    }

    /** Ends what a mistake has left running. */
    @AfterEach
    void endPrograms() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns a shell script, which gets the name of the pipe as {@code $0}. */
    private GuardedProgram script(String text) {
        return new GuardedProgram(List.of("sh", "-c", text, pipe.toString()), true, GRACE);
    }

    /** Returns the process whose id the script writes. */
    private CompletableFuture<ProcessHandle> child() {
        return firstLine().thenApply(id -> ProcessHandle.of(Long.parseLong(id)).orElseThrow());
    }

    private CompletableFuture<String> firstLine() {
        return CompletableFuture.supplyAsync(() -> {
                    try (BufferedReader reader = Files.newBufferedReader(pipe)) {
                        return reader.readLine();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .orTimeout(30, TimeUnit.SECONDS);
    }
}
