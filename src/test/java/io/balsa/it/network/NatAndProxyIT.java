package io.balsa.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.CountingProgram;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.NamedNodes;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timing;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three programs without Pekko and Scala, which no node can dial: one behind NAT, one behind HAProxy, and one behind an
 * HAProxy that checks the health of the nodes. Each holds a lock, counts, and watches its counter.
 *
 * <p>They have the default timeout and time to live. So this holds the promise of {@code client.md} that commands are
 * answered and locks stay when one node fails.
 */
@Tag("platform")
@Timing
final class NatAndProxyIT {
    private static final List<String> NODES = List.of("db1", "db2", "db3");
    private static final String LAPTOP = "laptop";
    private static final String PLAIN = "plain";
    private static final String CHECKING = "checking";

    /** Each program runs on the machine of its name, and so does its HAProxy. */
    private static final List<String> PROGRAMS = List.of(LAPTOP, PLAIN, CHECKING);

    private static final String COUNTING = "(counted|watched|fence) \\d+";
    private static final String PROXY = "http://127.0.0.1:8080";
    private static final long SILENCE_SECONDS = Long.getLong("balsa.proxy.silence", 60);

    /** How many changes each program must see after a fault, before that fault ends. */
    private static final int PROGRESS = 10;

    private static final String HTTP = "raft { http.host = \"0.0.0.0\", anybody-on-the-network-may-do-anything = on }";

    @TempDir
    private Path folder;

    private NamespaceHosts machines;
    private NamedNodes nodes;
    private JavaPrograms programs;

    /** What happens to a node. */
    private enum Fault {
        PAUSED,
        CUT_OFF,
        KILLED
    }

    @BeforeEach
    void startNodes() throws Exception {
        NamespaceHosts.require("haproxy", "-v");
        NamespaceHosts.require("nft", "-v");
        machines = NamespaceHosts.start("db1", "db2", "db3", "router", PLAIN, CHECKING);
        machines.addBehindNat(LAPTOP, "router");
        programs = new JavaPrograms(folder);
        nodes = new NamedNodes(
                folder, new TreeMap<>(NODES.stream().collect(Collectors.toMap(id -> id, id -> id + ":7051"))), "");
        nodes.addSettings(HTTP);
        for (String node : NODES) {
            nodes.start(node, machines.on(node));
        }
        awaitReady();
        startProxy(PLAIN, "");
        startProxy(CHECKING, "check");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {programs, nodes, machines}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @Test
    void nothingIsDoneTwiceOrLostAndTheLocksAreKept() throws Exception {
        followTheHintForNat();
        startPrograms();

        play(Fault.PAUSED, nodeOf(PLAIN));
        play(Fault.CUT_OFF, nodeOf(CHECKING));
        nodes.kill(nodeOf(LAPTOP));
        awaitProgress();

        endPrograms();
    }

    @Test
    @Tag("soak")
    void eachProgramOutlastsEachFaultOfItsNode() throws Exception {
        startPrograms();

        playOnTheNodeOfEachProgram(Fault.PAUSED);
        playOnTheNodeOfEachProgram(Fault.CUT_OFF);
        for (String node : NODES) {
            play(Fault.KILLED, node);
        }

        endPrograms();
    }

    private void startPrograms() throws Exception {
        startProgram(LAPTOP, LAPTOP, "http://db1:8051,http://db2:8051,http://db3:8051");
        startProgram(PLAIN, PLAIN, PROXY);
        startProgram(CHECKING, CHECKING, PROXY);
        awaitProgress();
    }

    private void endPrograms() throws Exception {
        Files.createFile(folder.resolve(CountingProgram.END));
        for (String program : PROGRAMS) {
            Waiting.await(program + " ends", () -> !programs.isAlive(program));
            judge(programs.said(program));
        }
    }

    /** HAProxy closes a connection after 50 seconds without a byte. */
    @Test
    @Tag("soak")
    void aSilentWatchKeepsItsConnection() throws Exception {
        startProgram(CountingProgram.WATCHER, PLAIN, PROXY);
        programs.await(CountingProgram.WATCHER, "watches");
        String before = awaitTunnel(PLAIN);

        TimeUnit.SECONDS.sleep(SILENCE_SECONDS);

        assertThat(awaitTunnel(PLAIN)).isEqualTo(before);
        assertThat(curl("db1", "-X", "PUT", "-d", "1", "db1:8051/api/v1/kv/counts%2F" + CountingProgram.WATCHER))
                .isTrue();
        programs.await(CountingProgram.WATCHER, "watched 1");
    }

    /** The actor client also shows that no node can dial this machine. */
    private void followTheHintForNat() throws IOException, InterruptedException {
        String client = Shell.HOME.resolve("bin/client.sh").toString();
        Shell.Result actor = run(LAPTOP, client, "--endpoints", "db1:7051", "--timeout", "1s", "status");
        assertThat(actor.code()).isEqualTo(3);
        assertThat(actor.err()).contains("--endpoints http://db1:8051");
        assertThat(run(LAPTOP, client, "--endpoints", "http://db1:8051", "status")
                        .text())
                .contains("quorum ok");
    }

    private static void judge(List<String> said) {
        List<Long> counted = numbers(said, "counted ");
        assertThat(counted)
                .isEqualTo(LongStream.rangeClosed(1, counted.size()).boxed().toList());
        assertThat(numbers(said, "watched ")).isEqualTo(counted);
        assertThat(said)
                .filteredOn(line -> !line.matches(COUNTING))
                .containsExactly("watches", "stored " + counted.size(), "held until its release: true", "left: []");
    }

    private static List<Long> numbers(List<String> said, String word) {
        return said.stream()
                .filter(line -> line.startsWith(word))
                .map(line -> Long.valueOf(line.substring(word.length())))
                .toList();
    }

    /** Programs that use the same node share its fault. */
    private void playOnTheNodeOfEachProgram(Fault fault) throws Exception {
        List<String> spared = new ArrayList<>(PROGRAMS);
        while (!spared.isEmpty()) {
            String node = nodeOf(spared.remove(0));
            spared.removeAll(usersOf(node));
            play(fault, node);
        }
    }

    private List<String> usersOf(String node) throws Exception {
        List<String> users = new ArrayList<>();
        for (String program : PROGRAMS) {
            if (nodeOf(program).equals(node)) {
                users.add(program);
            }
        }
        return users;
    }

    private void play(Fault fault, String node) throws Exception {
        switch (fault) {
            case PAUSED -> nodes.signal(node, "STOP");
            case CUT_OFF -> machines.separate(node, NODES);
            case KILLED -> nodes.kill(node);
        }
        long since = System.nanoTime();
        awaitProgress();
        System.out.println(Instant.now() + " " + node + " " + fault + ": all programs have gone on after "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) + " ms");
        switch (fault) {
            case PAUSED -> nodes.signal(node, "CONT");
            case CUT_OFF -> machines.unite(node);
            case KILLED -> nodes.start(node, machines.on(node));
        }
        awaitReady();
        Waiting.await("HAProxy uses all nodes again", () -> curl(CHECKING, PROXY + "/all-up"));
    }

    private void awaitProgress() throws Exception {
        Map<String, Integer> before = new HashMap<>();
        for (String program : PROGRAMS) {
            before.put(program, numbers(programs.said(program), "counted ").size());
        }
        for (String program : PROGRAMS) {
            String progress = "watched " + (before.get(program) + PROGRESS);
            try {
                programs.await(program, progress);
            } catch (AssertionError failed) {
                List<String> rest = programs.said(program).stream()
                        .filter(line -> !line.matches(COUNTING))
                        .toList();
                throw new AssertionError(program + " does not go on: " + rest + nodes.said(), failed);
            }
            assertThat(programs.said(program))
                    .filteredOn(line -> line.startsWith("lost"))
                    .as("what %s has lost%s", program, nodes.said())
                    .isEmpty();
        }
    }

    private void awaitReady() throws Exception {
        for (String node : NODES) {
            Waiting.await(node + " is ready", () -> curl(node, "127.0.0.1:8051/ready"));
        }
    }

    private String nodeOf(String machine) throws Exception {
        String tunnel = awaitTunnel(machine);
        return NODES.stream()
                .filter(node -> tunnel.matches(".*" + machines.address(node) + "]?:8051"))
                .findFirst()
                .orElseThrow();
    }

    /** Returns both ends of the connection from a machine to a node. Checks and searches add one for a moment. */
    private String awaitTunnel(String machine) throws Exception {
        List<String> found = new ArrayList<>();
        Waiting.await(machine + " has one connection to a node", () -> {
            found.clear();
            found.addAll(run(machine, "ss", "-Htn", "state", "established", "dport", "8051")
                    .text()
                    .lines()
                    .toList());
            return found.size() == 1;
        });
        return found.get(0).strip().replaceFirst("\\d+ +\\d+ +", "");
    }

    private void startProxy(String machine, String check) throws IOException {
        Path file = Files.writeString(folder.resolve(machine + ".cfg"), haproxySettings(check));
        programs.start("haproxy-" + machine, machines.on(machine, "haproxy", "-db", "-f", file.toString()));
    }

    private void startProgram(String name, String machine, String endpoints) throws IOException {
        List<String> command = JavaPrograms.withoutPekko(CountingProgram.class, name, endpoints);
        programs.start(name, machines.on(machine, command.toArray(String[]::new)));
    }

    private boolean curl(String machine, String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of("curl", "-sf", "--noproxy", "*"));
        line.addAll(List.of(arguments));
        return run(machine, line.toArray(String[]::new)).code() == 0;
    }

    private Shell.Result run(String machine, String... command) throws IOException, InterruptedException {
        return Shell.run(machines.on(machine, command).toArray(String[]::new));
    }

    /** The defaults are those of Debian's {@code /etc/haproxy/haproxy.cfg}, without its log and its error pages. */
    private static String haproxySettings(String check) {
        return """
            global
                maxconn 100
            defaults
                mode http
                timeout connect 5000
                timeout client  50000
                timeout server  50000
            listen balsa
                bind 127.0.0.1:8080
                balance roundrobin
                option httpchk GET /ready
                monitor-uri /all-up
                monitor fail if { nbsrv(balsa) lt 3 }
                server db1 db1:8051 %1$s
                server db2 db2:8051 %1$s
                server db3 db3:8051 %1$s
            """.formatted(check);
    }
}
