package io.balsa.it.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.FencedStore;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.LockingProgram;
import io.balsa.it.fixture.NamedNodes;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The holder of a lock is killed, paused or cut off while others wait for it, each program on a machine of its own. The
 * next one follows, and no write of an earlier holder reaches the store after its first. {@code
 * -Dbalsa.holders.rounds=200} runs it long, and prints how long the others have waited. {@code
 * -Dbalsa.holders.programs=6} lets more programs wait.
 */
final class LockHoldersIT {
    private static final int ROUNDS = Integer.getInteger("balsa.holders.rounds", 3);

    /** In ms. Below the default, because each round lasts as long. */
    private static final long TIME_TO_LIVE = Long.getLong("balsa.holders.ttl", 6000);

    private static final List<String> HOLDERS = names("h", Integer.getInteger("balsa.holders.programs", 3));

    /** Only the holders have faults, so the short run needs only one node. */
    private static final List<String> NODES = names("db", ROUNDS > 3 ? 3 : 1);

    /** Without peers, a node whose name leads to loopback listens only there. */
    private static final String REACHABLE = " -Dpekko.remote.artery.bind.hostname=0.0.0.0";

    private static final String ADDRESSES = NODES.stream()
            .map(node -> "pekko://raft@" + node + ":7051/user/raft")
            .collect(Collectors.joining(","));

    /** The log of tests would keep the warnings of a program in its memory. */
    private static final Path LOG = Path.of("conf", "logback.xml").toAbsolutePath();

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
        String[] hosts = Stream.concat(NODES.stream(), HOLDERS.stream()).toArray(String[]::new);
        TreeMap<String, String> endpoints = new TreeMap<>();
        NODES.forEach(node -> endpoints.put(node, node + ":7051"));
        try (NamespaceHosts machines = NamespaceHosts.start(hosts);
                NamedNodes nodes = new NamedNodes(folder, endpoints, NODES.size() == 1 ? REACHABLE : "");
                JavaPrograms programs = new JavaPrograms(folder)) {
            nodes.addSettings("raft.anybody-on-the-network-may-do-anything = on");
            startNodes(nodes, machines);
            nodes.awaitLeader();
            playAll(machines, programs, nodes);
        }
        long[] sorted = waits.stream().mapToLong(wait -> wait).sorted().toArray();
        System.out.println(
                "lock holders: " + ROUNDS + " rounds, the next writes after a median of " + sorted[sorted.length / 2]
                        + " ms, at most " + LongStream.of(sorted).max().orElseThrow() + " ms");
        int pauses = (ROUNDS + 1) / Trouble.values().length;
        new FencedStore(folder).assertOneWriterAtATime(ROUNDS + 1, pauses);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    private void startNodes(NamedNodes nodes, NamespaceHosts machines) throws IOException {
        for (String node : NODES) {
            nodes.start(node, machines.on(node));
        }
    }

    private void playAll(NamespaceHosts machines, JavaPrograms programs, NamedNodes nodes) throws Exception {
        try {
            startAll(machines, programs);
            for (int round = 0; round < ROUNDS; round++) {
                play(Trouble.values()[round % Trouble.values().length], machines, programs);
            }
        } catch (AssertionError failed) {
            System.out.println(nodes.said());
            programs.printAll();
            throw failed;
        }
    }

    private void startAll(NamespaceHosts machines, JavaPrograms programs) throws IOException {
        for (String holder : HOLDERS) {
            start(holder, machines, programs);
        }
    }

    private void play(Trouble trouble, NamespaceHosts machines, JavaPrograms programs) throws Exception {
        FencedStore store = new FencedStore(folder);
        awaitWaiting(HOLDERS.size() - 1, machines);
        FencedStore.Attempt last = store.awaitWrite();
        String holder = last.writer();
        long since = System.nanoTime();
        switch (trouble) {
            case KILLED -> programs.kill(holder);
            case PAUSED -> programs.signal(holder, "STOP");
            case CUT_OFF -> machines.disconnect(holder);
        }
        Waiting.await("another holder than " + last, () -> store.newest().fence() > last.fence());
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
        waits.add(waited);
        assertThat(waited).as("ms until the next holder writes").isLessThan(10 * TIME_TO_LIVE);
        System.out.println(Instant.now() + " " + holder + " " + trouble + ": " + waited + " ms to " + store.newest());
        switch (trouble) {
            case KILLED -> start(holder, machines, programs);
            case PAUSED -> programs.signal(holder, "CONT");
            case CUT_OFF -> machines.reconnect(holder);
        }
    }

    private static void awaitWaiting(int count, NamespaceHosts machines) throws Exception {
        List<String> ask = machines.on("db1", "curl", "-s", "--noproxy", "*", "127.0.0.1:8051/api/v1/locks/store");
        Waiting.await(
                count + " programs wait",
                () -> Shell.run(ask.toArray(String[]::new)).text().contains("\"waitingCount\":" + count));
    }

    private void start(String holder, NamespaceHosts machines, JavaPrograms programs) throws IOException {
        List<String> program = JavaPrograms.command(
                LockingProgram.class,
                List.of("-Xmx64m", "-Dlogback.configurationFile=" + LOG),
                holder,
                folder.toString(),
                Long.toString(TIME_TO_LIVE),
                ADDRESSES);
        programs.start(holder, machines.on(holder, program.toArray(String[]::new)));
    }
}
