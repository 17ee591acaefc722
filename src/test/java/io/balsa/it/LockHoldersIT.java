package io.balsa.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The holder of a lock is killed, paused or cut off while five others wait for it, each program on a machine of its
 * own. The next one follows, and no write of an earlier holder reaches the store after its first. {@code
 * -Dbalsa.holders.rounds=200} runs it long, and prints how long the others have waited.
 */
@Tag("long")
final class LockHoldersIT {
    private static final int ROUNDS = Integer.getInteger("balsa.holders.rounds", 3);
    private static final long TIME_TO_LIVE = 1000;
    private static final List<String> HOLDERS = List.of("h1", "h2", "h3", "h4", "h5", "h6");
    private static final Map<String, String> NODES = Map.of("db1", "db1:7051", "db2", "db2:7051", "db3", "db3:7051");
    private static final String ADDRESSES = "pekko://raft@db1:7051/user/raft,pekko://raft@db2:7051/user/raft";

    private final Map<String, Process> running = new HashMap<>();
    private final List<Long> waits = new ArrayList<>();

    @TempDir
    private Path folder;

    /** What happens to a holder. */
    private enum Trouble {
        KILLED,
        PAUSED,
        CUT_OFF
    }

    @Test
    void anotherHolderFollowsAndTheStoreHasOneWriterAtATime() throws Exception {
        try (NamespaceHosts machines = NamespaceHosts.start("db1", "db2", "db3", "h1", "h2", "h3", "h4", "h5", "h6");
                NamedNodes nodes = new NamedNodes(folder, new TreeMap<>(NODES), "")) {
            for (String node : NODES.keySet()) {
                nodes.start(node, machines.on(node));
            }
            nodes.awaitAllUp();
            for (String holder : HOLDERS) {
                start(holder, machines);
            }
            for (int round = 0; round < ROUNDS; round++) {
                play(Trouble.values()[round % Trouble.values().length], machines);
            }
        } finally {
            running.values().forEach(Process::destroyForcibly);
            Waiting.awaitEnd(running.values());
        }
        long[] sorted = waits.stream().mapToLong(wait -> wait).sorted().toArray();
        System.out.println(
                "lock holders: " + ROUNDS + " rounds, the next writes after a median of " + sorted[sorted.length / 2]
                        + " ms, at most " + LongStream.of(sorted).max().orElseThrow() + " ms");
        judge();
    }

    private void play(Trouble trouble, NamespaceHosts machines) throws Exception {
        FencedStore store = new FencedStore(folder);
        Waiting.await("five programs wait", () -> allOthersWait(machines));
        FencedStore.Attempt last = store.awaitWrite();
        String holder = last.writer();
        long since = System.nanoTime();
        switch (trouble) {
            case KILLED -> running.remove(holder).destroyForcibly().onExit().join();
            case PAUSED -> signal(holder, "STOP");
            case CUT_OFF -> machines.disconnect(holder);
        }
        Waiting.await("another holder than " + last, () -> store.newest().fence() > last.fence());
        waits.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since));
        switch (trouble) {
            case KILLED -> start(holder, machines);
            case PAUSED -> signal(holder, "CONT");
            case CUT_OFF -> machines.reconnect(holder);
        }
    }

    private static boolean allOthersWait(NamespaceHosts machines) throws IOException, InterruptedException {
        List<String> ask = machines.on("db1", "curl", "-s", "--noproxy", "*", "127.0.0.1:8051/api/v1/locks/store");
        return Shell.run(ask.toArray(String[]::new)).text().contains("\"waitingCount\":" + (HOLDERS.size() - 1));
    }

    private void judge() throws IOException {
        Map<Long, String> writers = new HashMap<>();
        List<FencedStore.Attempt> attempts = new FencedStore(folder).attempts();
        for (FencedStore.Attempt attempt : attempts) {
            assertThat(writers.merge(attempt.fence(), attempt.writer(), (first, other) -> first))
                    .as("one writer for each fence")
                    .isEqualTo(attempt.writer());
        }
        assertThat(attempts.stream().filter(attempt -> !attempt.accepted()))
                .as("only the one write comes too late for which the holder had looked at the lock before its pause")
                .doesNotHaveDuplicates();
        assertThat(writers).hasSizeGreaterThan(ROUNDS);
    }

    private void start(String holder, NamespaceHosts machines) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String[] program = {
            java,
            "-XX:TieredStopAtLevel=1",
            "-Xmx64m",
            "-cp",
            System.getProperty("java.class.path"),
            LockingProgram.class.getName(),
            holder,
            folder.toString(),
            Long.toString(TIME_TO_LIVE),
            ADDRESSES
        };
        List<String> line = machines.on(holder, program);
        running.put(
                holder,
                Shell.builder(line.toArray(String[]::new))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(Files.createDirectories(folder.resolve("logs"))
                                .resolve(holder)
                                .toFile()))
                        .start());
    }

    private void signal(String holder, String name) throws IOException, InterruptedException {
        Shell.run("kill", "-" + name, Long.toString(running.get(holder).pid()));
    }
}
