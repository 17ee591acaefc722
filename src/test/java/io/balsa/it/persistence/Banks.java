package io.balsa.it.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Timeouts;
import io.balsa.it.fixture.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Three processes of {@link Bank}, which are one Pekko Cluster and one Balsa cluster. */
final class Banks implements AutoCloseable {
    /** The leases of pekko.md, with shorter times. */
    private static final String SETTINGS = """
            pekko.actor.provider = cluster
            pekko.cluster {
              singleton.use-lease = "raft.lease"
              sharding.use-lease = "raft.lease"
              sharding.coordinator-singleton.use-lease = ""
              downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
              split-brain-resolver.active-strategy = lease-majority
              split-brain-resolver.lease-majority.lease-implementation = "raft.lease"

              gossip-interval = 500 ms
              failure-detector { heartbeat-interval = 1 s, acceptable-heartbeat-pause = 8 s }
              split-brain-resolver { stable-after = 10 s, down-all-when-unstable = off }
              down-removal-margin = 1 s
              sharding { number-of-shards = 30, lease-retry-interval = 1 s, retry-interval = 500 ms }
            }
            raft.lease { heartbeat-timeout = 10 s, heartbeat-interval = 1 s }
            """;

    private static final String LOGGING = "-Dlogback.configurationFile=" + Shell.HOME.resolve("conf/logback.xml");

    private final Path folder;
    private final String view;

    /** Has the files and addresses of the nodes and asks for their status, but starts none. */
    private final NodeProcesses nodes;

    private final JavaPrograms programs;
    private final Map<String, Integer> ports = new HashMap<>();

    /** The name of each node's running process. */
    private final Map<String, String> running = new HashMap<>();

    private final List<String> started = new ArrayList<>();
    private final Map<String, Integer> linesRead = new HashMap<>();
    private final List<Ack> acks = new ArrayList<>();

    Banks(Path folder, String view) throws IOException {
        this.folder = folder;
        this.view = view;
        this.nodes = new NodeProcesses(folder, "snapshot { min-log-size = 512 KiB, max-log-size = 512 KiB }");
        this.programs = new JavaPrograms(folder);
        nodes.ids().forEach(id -> ports.put(id, Ports.free()));
    }

    NodeProcesses nodes() {
        return nodes;
    }

    void startAll() throws IOException {
        for (String id : nodes.ids()) {
            start(id, nodes.ids());
        }
    }

    /** Starts a process that can only join the others. */
    void rejoin(String id) throws IOException {
        start(id, nodes.others(id));
    }

    private void start(String id, List<String> seeds) throws IOException {
        List<String> addresses = seeds.stream()
                .map(seed -> "pekko://bank@127.0.0.1:" + ports.get(seed))
                .toList();
        Config config = ConfigFactory.parseMap(Map.of(
                        "raft.node-id", id,
                        "pekko.remote.artery.canonical.port", ports.get(id),
                        "pekko.cluster.seed-nodes", addresses,
                        "bank.view", view,
                        "bank.first-account", nodes.ids().indexOf(id) * Bank.ACCOUNTS / 3))
                .withFallback(ConfigFactory.parseString(Account.SETTINGS + AccountView.SETTINGS + SETTINGS))
                .withFallback(ConfigFactory.parseFile(nodes.conf().toFile()))
                .withFallback(ConfigFactory.parseResources("pekko-application.conf"));
        String name = id + "." + started.size();
        Path file = Files.writeString(
                folder.resolve(name + ".conf"),
                Timeouts.with(config).resolve().root().render());
        programs.start(name, JavaPrograms.command(Bank.class, List.of("-Dconfig.file=" + file, LOGGING), name));
        started.add(name);
        running.put(id, name);
    }

    /** {@code kill -9} of the process whose node leads; returns the id of that node. */
    String killLeader() throws Exception {
        List<String> leaders = new ArrayList<>();
        Waiting.await(
                "a leader",
                () -> leaders.addAll(
                        running.keySet().stream().filter(nodes::leads).toList()));
        programs.kill(running.remove(leaders.get(0)));
        return leaders.get(0);
    }

    /** {@code kill -9} of all processes. They are frozen first, so that none notices the loss of another. */
    void killAll() throws Exception {
        for (String name : running.values()) {
            programs.signal(name, "STOP");
        }
        running.values().forEach(programs::kill);
        running.clear();
    }

    void stopWriting() throws Exception {
        Files.createFile(folder.resolve(Bank.STOP_FILE));
        for (String name : running.values()) {
            programs.await(name, Bank.STOPPED);
        }
    }

    /** Returns the output of all processes, including those that were killed. */
    List<String> said() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String name : started) {
            lines.addAll(programs.said(name));
        }
        return lines;
    }

    /** Returns the acknowledgements of all processes. Those of an earlier call come first. */
    List<Ack> acks() throws IOException {
        for (String name : started) {
            List<String> lines = programs.said(name);
            lines.stream()
                    .skip(linesRead.getOrDefault(name, 0))
                    .flatMap(line -> Ack.parse(line).stream())
                    .forEach(acks::add);
            linesRead.put(name, lines.size());
        }
        return List.copyOf(acks);
    }

    /** Returns whether the running process of this node has had a reply to a write. */
    boolean isServed(String id) throws IOException {
        return programs.said(running.get(id)).stream()
                .anyMatch(line -> Ack.parse(line).isPresent());
    }

    @Override
    public void close() {
        programs.close();
        nodes.close();
    }
}
