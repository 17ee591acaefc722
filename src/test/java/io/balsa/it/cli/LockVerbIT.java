package io.balsa.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.InProcessClient;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Shell.Result;
import io.balsa.it.fixture.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code client.sh lock} and {@code client.sh elect}: what becomes of their programs and of what they hold. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow-4")
final class LockVerbIT {
    /** Writes the fence, and runs until it is ended. {@code exec} makes it a single process. */
    private static final String RUNS_ON = "echo $BALSA_FENCE; exec sleep 600";

    private NodeProcesses nodes;
    private String overArtery;

    /** For tests that are only about the program: a client on HTTP starts in half the time. */
    private String overHttp;

    /** A client that runs in the background, with its program. */
    private record Background(Process client, BufferedReader out) implements AutoCloseable {
        String line() {
            return Waiting.join(
                    CompletableFuture.supplyAsync(() -> out.lines().findFirst().orElseThrow()));
        }

        ProcessHandle program() {
            return client.children()
                    .filter(child -> !child.info().commandLine().orElse("").contains("balsa-watchdog"))
                    .findFirst()
                    .orElseThrow();
        }

        int code() throws InterruptedException {
            assertThat(client.waitFor(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            return client.exitValue();
        }

        @Override
        public void close() throws IOException {
            List<ProcessHandle> programs = client.descendants().toList();
            client.destroyForcibly();
            programs.forEach(ProcessHandle::destroyForcibly);
            out.close();
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = new NodeProcesses(folder, 1);
        overArtery = "--config=" + nodes.conf();
        overHttp = "--endpoints=" + nodes.serveHttp("node-1");
        nodes.startAll();
        nodes.awaitLeader();
        nodes.await(
                "HTTP is served",
                () -> InProcessClient.run(Shell.HOME, overHttp, "lock", "first", "--", "true")
                                .code()
                        == 0);
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
    }

    @Test
    void theProgramGetsTheFenceAndGivesItsExitCode() throws Exception {
        Result first = nodes.client("lock", "job", "--", "sh", "-c", "echo $BALSA_FENCE; exit 7");

        assertThat(first.code()).as(first.err()).isEqualTo(7);
        assertThat(first.err()).isEmpty();
        assertLockedWithFenceAbove("job", fence(first.text()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3</dev/null"})
    void aProgramThatIsNotThereIsAnErrorOfTheClient(String descriptor) throws Exception {
        String client = Shell.HOME.resolve("bin/client.sh").toString();
        String script = "\"$0\" \"$1\" lock job -- /nowhere/program " + descriptor;

        Result result = Shell.run("sh", "-c", script, client, overHttp);

        assertThat(result.code()).isEqualTo(127);
        assertThat(result.err()).startsWith("error: the program cannot be started");
    }

    @Test
    void aTakenLockIsRefusedAndASemaphoreHasRoom() throws Exception {
        try (Background holder = client(overHttp, "lock", "taken", "--of", "2", "--", "sh", "-c", RUNS_ON)) {
            holder.line();

            Result all = nodes.verb("lock", "taken", "--of", "2", "--permits", "2", "--wait", "0", "--", "true");
            assertThat(all.code()).isEqualTo(1);
            assertThat(all.err()).startsWith("error: taken is held by another client, so the program was not run\n");
            assertThat(nodes.verb("lock", "taken", "--of", "2", "--", "true").code())
                    .isZero();
            assertThat(nodes.verb("lock", "taken", "--", "true").err()).contains("another number of permits");
            assertThat(nodes.verb("locks", "taken").text()).contains("held", "1/2", "pid " + holder.client.pid());
        }
    }

    @Test
    void aSignalEndsTheProgramAndReleasesTheLockAtOnce() throws Exception {
        try (Background holder = client(overArtery, "lock", "ended", "--ttl", "10m", "--", "sh", "-c", RUNS_ON)) {
            holder.line();
            ProcessHandle program = holder.program();
            try (Background waiting = client(overHttp, "lock", "ended", "--ttl", "10m", "--", "true")) {
                Waiting.await("a client in the queue", () -> isWaitedFor("ended"));
                waiting.client.destroy();
                assertThat(waiting.code()).as("128 + SIGTERM").isEqualTo(143);
                assertThat(isWaitedFor("ended")).isFalse();
            }
            holder.client.destroy();
            assertThat(holder.code()).isEqualTo(143);
            assertThat(program.isAlive()).isFalse();
            assertThat(nodes.verb("lock", "ended", "--wait", "0", "--", "true").code())
                    .isZero();
        }
    }

    /** The stop takes longer than the time to live, so the client must renew its session while its JVM is ending. */
    @Test
    void aSlowStopKeepsTheLockUntilASecondSignal() throws Exception {
        String script = "trap 'sleep 6; echo saved' TERM; echo begun; while :; do sleep 1; done 2>/dev/null";
        try (Background holder = client(overArtery, "lock", "slow", "--ttl", "5s", "--", "sh", "-c", script)) {
            holder.line();
            ProcessHandle program = holder.program();

            holder.client.toHandle().destroy();
            assertThat(holder.line()).isEqualTo("saved");
            assertThat(nodes.verb("lock", "slow", "--wait", "0", "--", "true").code())
                    .isEqualTo(1);

            holder.client.toHandle().destroy();
            assertThat(holder.code()).isEqualTo(137);
            assertThat(program.isAlive()).isFalse();
            assertThat(nodes.verb("lock", "slow", "--wait", "0", "--", "true").code())
                    .isZero();
        }
    }

    @Test
    void theProgramOfAKilledClientEndsBeforeTheNextOneBegins() throws Exception {
        String script = "echo $(setsid sleep 600 >/dev/null & echo $!); " + RUNS_ON;
        try (Background holder = client(overArtery, "lock", "killed", "--ttl", "5s", "--", "sh", "-c", script)) {
            ProcessHandle worker =
                    ProcessHandle.of(Long.parseLong(holder.line())).orElseThrow();
            long fence = fence(holder.line());
            List<ProcessHandle> parts = List.of(holder.program(), worker);
            holder.client.destroyForcibly();
            try {
                assertLockedWithFenceAbove("killed", fence);
                assertThat(parts).allMatch(part -> part.info().command().isEmpty());
            } finally {
                parts.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    /** Each script runs its program once by itself, and once with the words of {@code lock} before it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "env -i PATH=\"$PATH\" LC_ALL=C home=h lib=none key=\"it's\" exported=$'\\xe9\\n' a.b=\"c' d\""
                        + " \"$@\" env | grep -av '^BALSA_\\|^PWD=' | sort | od -c",
                "job() { echo \"${LC_ALL-none}\"; }; export -f job; unset LC_ALL;"
                        + " LANG=C \"$@\" bash -c job 7</dev/null",
                "LC_ALL=C \"$@\" sh -c 'printf \"[%s]\" \"$LC_ALL\" \"$@\"'"
                        + " sh $'\\xe9' $'\\xe8' '' é $'\\xe7' '' | od -c",
                "printf '1\\n2\\n' >in; echo old >out; exec 3<in 4>>out; read -r -u 3;"
                        + " \"$@\" sh -c 'cat \"$0\" - <&3 >&4' <(echo piped); cat out",
                // No shell opens a file for both reading and appending. Its position is 0, where the old line stands.
                "echo old >out; python3 -c 'import os, sys; os.dup2(os.open(\"out\", os.O_RDWR | os.O_APPEND), 7);"
                        + " os.execvp(sys.argv[1], sys.argv[1:])' \"$@\" sh -c 'echo new >&7'; cat out",
                "rm -f pipe; mkfifo pipe; echo sent >pipe & exec 5<pipe; wait; \"$@\" sh -c 'cat <&5'"
            })
    @EnabledOnOs(OS.LINUX)
    void theProgramHasWhatItsCallerGave(String script, @TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("script"), "cd '" + folder + "'; " + script);
        String client = Shell.HOME.resolve("bin/client.sh").toString();

        Result alone = Shell.run("bash", file.toString());
        Result locked = Shell.run("bash", file.toString(), client, overHttp, "lock", "same", "--");

        assertThat(alone.text()).isNotEmpty();
        assertThat(locked.text()).as(locked.err()).isEqualTo(alone.text());
        assertThat(locked.err()).isEqualTo(alone.err());
    }

    /** On many systems {@code /bin/sh} is bash, for which this variable is read-only. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void exportedOptionsOfBashDoNotEndTheScript() throws Exception {
        String client = Shell.HOME.resolve("bin/client.sh").toString();

        Result locked = Shell.run(
                "env",
                "SHELLOPTS=braceexpand",
                "bash",
                "--posix",
                client,
                overHttp,
                "lock",
                "options",
                "--",
                "bash",
                "-c",
                "false; echo went on");

        assertThat(locked.text()).as(locked.err()).contains("went on");
    }

    @Test
    void aLostLockEndsTheProgramWithACodeOfItsOwn() throws Exception {
        try (Background holder = client(overArtery, "lock", "lost", "--ttl", "2s", "--", "sh", "-c", RUNS_ON)) {
            holder.line();
            ProcessHandle program = holder.program();
            nodes.freeze("node-1");
            try {
                assertThat(holder.code()).isEqualTo(10);
                assertThat(program.isAlive()).isFalse();
            } finally {
                nodes.thaw("node-1");
            }
        }
    }

    @Test
    void anElectedProgramIsStartedAgainAndOthersSeeWhere() throws Exception {
        try (Background candidate =
                        client(overHttp, "elect", "boss", "--value", "here", "--", "sh", "-c", "echo $BALSA_FENCE");
                Background second = client(overHttp, "elect", "boss2", "--value", "there", "--", "sh", "-c", RUNS_ON)) {
            long first = fence(candidate.line());
            assertThat(fence(candidate.line())).isGreaterThan(first);

            second.line();
            assertThat(nodes.verb("-o", "text", "elect", "boss2").text()).isEqualTo("there\n");
            second.client.destroy();
            assertThat(second.code()).isEqualTo(143);
            assertThat(nodes.verb("elect", "boss2").code()).isEqualTo(1);
        }
    }

    private void assertLockedWithFenceAbove(String name, long fence) {
        Result next = nodes.verb("lock", name, "--wait", "1m", "--", "sh", "-c", "test $BALSA_FENCE -gt " + fence);
        assertThat(next.code()).as("a fence above %d: %s", fence, next.err()).isZero();
    }

    private boolean isWaitedFor(String name) {
        return nodes.verb("locks", name).text().contains("waiting");
    }

    private static long fence(String line) {
        return Long.parseLong(line.strip());
    }

    private Background client(String... arguments) throws IOException {
        List<String> line =
                new ArrayList<>(List.of(Shell.HOME.resolve("bin/client.sh").toString()));
        line.addAll(List.of(arguments));
        Process process = Shell.builder(line.toArray(String[]::new))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new Background(process, process.inputReader(StandardCharsets.UTF_8));
    }
}
