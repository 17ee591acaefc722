package io.balsa.it.longrun;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.history.BrokenPromise;
import io.balsa.it.fixture.ClientKind;
import io.balsa.it.fixture.LoopDisk;
import io.balsa.it.fixture.NamedNodes;
import io.balsa.it.fixture.NamespaceHosts;
import io.balsa.it.fixture.NodeProcesses;
import io.balsa.it.fixture.ProcessorLimit;
import io.balsa.it.fixture.Shell;
import io.balsa.it.fixture.Version;
import io.balsa.it.fixture.Waiting;
import io.balsa.kv.KeyValueMachine;
import io.balsa.model.ShardSet;
import io.balsa.tls.CertificateAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes of the long run, each with a network namespace, a small disk and a certificate. This process is on one
 * machine more, with all clients. Namespaces and mounts end with this process, and so do the nodes.
 */
final class FiveNodes implements AutoCloseable {
    static final List<String> ALL = List.of("node-1", "node-2", "node-3", "node-4", "node-5");

    /** They always run this version, the first with its state on the heap and the second on disk. */
    static final List<String> STEADY = ALL.subList(3, 5);

    static final int HTTP_PORT = 8051;

    /** The machine of this process. */
    static final String DESK = "desk";

    private static final int PORT = 7051;
    private static final int EXIT_DISK = 8;

    /** Small sizes, so that each node takes some snapshots a minute, and reuses segments. Timeouts are the defaults. */
    private static final String SETTINGS = """
            include "cluster.conf"
            include "tls.conf"
            raft {
              store { memory = 16 MiB, quota = off }
              storage { segment-size = 256 KiB, reuse-size = 1 MiB, tail-size = 2 MiB }
              snapshot { min-log-size = 768 KiB, max-log-size = 768 KiB, retain-size = 256 KiB, retain-entries = 100 }
              purge-within = 24 h
              verify.interval = 10 s
              http { host = "0.0.0.0", tls = on }
            }
            """;

    private final Path folder;
    private final Version release;
    private final Optional<ShardSet> shards;
    private final Vigil vigil;
    private final NamespaceHosts hosts;
    private final NamedNodes processes;
    private final Map<String, LoopDisk> disks = new TreeMap<>();
    private final Set<String> released;
    private final Set<String> onDisk = new HashSet<>(List.of("node-2", "node-3", "node-5"));
    private final Set<String> joining = new HashSet<>();
    private final Set<String> running = new TreeSet<>();
    private final Set<String> full = new HashSet<>();
    private final List<ProcessorLimit> limits = new ArrayList<>();

    /** With shards, no node runs the last release. {@code VersionsIT} has shards on two versions. */
    FiveNodes(Path folder, Version release, boolean hasShards, Vigil vigil) throws IOException, InterruptedException {
        this.folder = folder;
        this.release = release;
        this.shards = hasShards ? Optional.of(new ShardSet("parts", ALL.size(), 3)) : Optional.empty();
        this.released = new TreeSet<>(ALL.subList(0, hasShards ? 0 : 3));
        this.vigil = vigil;
        hosts = NamespaceHosts.startAround(DESK, ALL);
        TreeMap<String, String> endpoints = new TreeMap<>();
        for (String id : ALL) {
            endpoints.put(id, endpoint(id));
            disks.put(id, LoopDisk.mount(folder.resolve("disks").resolve(id), "256m"));
        }
        processes = new NamedNodes(folder, endpoints, " -Xmx256m");
        issueCertificates();
        vigil.alsoCheck(this::requireRunning);
    }

    private void issueCertificates() throws IOException {
        Path certs = Files.createDirectory(folder.resolve("certs"));
        CertificateAuthority authority = new CertificateAuthority("long-run");
        for (String id : ALL) {
            authority.issue(certs.resolve(id), "urn:balsa:node:" + id, InetAddress.getByName(hosts.address(id)));
        }
        authority.issue(certs.resolve(DESK), "urn:balsa:admin:desk", InetAddress.getByName(hosts.address(DESK)));
        Files.writeString(
                folder.resolve("tls.conf"),
                "raft.tls { enabled = on, trust-store = \"%s\", password-file = \"%s\" }\n"
                        .formatted(
                                authority.trust(certs.resolve("trust")),
                                CertificateAuthority.password(certs.resolve("password"))));
        Files.writeString(clientConf(), "include \"cluster.conf\"\ninclude \"tls.conf\"\n" + keyStore(DESK));
    }

    private String keyStore(String name) {
        return "raft.tls.key-store = \"" + folder.resolve("certs").resolve(name) + "\"\n";
    }

    Optional<ShardSet> shards() {
        return shards;
    }

    /** Returns the line of HOCON that declares the shards, if there are any. */
    String shardSettings() {
        return shards.map(set -> "raft.shards.%s { count = %s, state-machine = %s }\n"
                        .formatted(set.name(), set.count(), KeyValueMachine.class.getName()))
                .orElse("");
    }

    /** Returns a client for each shard, if there are any. */
    List<BalsaClient> shardsOf(BalsaClient main) {
        return shards.map(set -> Waiting.served(() -> main.connection().shards(set.name()))
                        .all())
                .orElse(List.of());
    }

    Path clientConf() {
        return folder.resolve(DESK + ".conf");
    }

    /** Writes the file that {@code recover} needs, with the node as the only peer. */
    Path confAlone(String id) throws IOException {
        String text = "raft { cluster-id = %s, node-id = %s, peers.%s = \"pekko://raft@%s/user/raft\" }\n"
                .formatted(NodeProcesses.TARGET.cluster(), id, id, endpoint(id));
        return Files.writeString(folder.resolve(id + "-alone.conf"), text);
    }

    /** Returns how many characters the present process of each node has logged. */
    Map<String, Integer> lengthsOfLogs() throws IOException {
        Map<String, Integer> lengths = new TreeMap<>();
        for (String id : ALL) {
            lengths.put(id, processes.logOf(id).length());
        }
        return lengths;
    }

    /**
     * Returns those of the nodes whose present process has not logged these words about the main group after so
     * many characters.
     */
    List<String> silentAbout(String words, List<String> ids, Map<String, Integer> after) throws IOException {
        List<String> silent = new ArrayList<>();
        for (String id : ids) {
            String log = processes.logOf(id).substring(after.getOrDefault(id, 0));
            if (log.lines().noneMatch(line -> line.contains(words) && !isOfShard(line))) {
                silent.add(id);
            }
        }
        return silent;
    }

    private boolean isOfShard(String line) {
        return shards.filter(set -> line.contains(" " + set.name() + "-")).isPresent();
    }

    String endpoint(String id) {
        return hosts.address(id) + ":" + PORT;
    }

    Connection connect(ClientKind kind, Config settings) {
        List<String> endpoints = ALL.stream()
                .map(id -> kind == ClientKind.ACTOR ? endpoint(id) : "https://" + hosts.address(id) + ":" + HTTP_PORT)
                .toList();
        Config config =
                settings.withFallback(ConfigFactory.parseFile(clientConf().toFile()));
        return Connection.open(endpoints, NodeProcesses.TARGET, config);
    }

    NamespaceHosts hosts() {
        return hosts;
    }

    /** Returns the nodes that still run the last release. */
    List<String> released() {
        return List.copyOf(released);
    }

    Process process(String id) {
        return processes.process(id);
    }

    Path disk(String id) {
        return disks.get(id).folder();
    }

    void startAll() throws IOException {
        for (String id : ALL) {
            start(id);
        }
    }

    /** Starts a node. The logs of its earlier processes are in {@code ID.earlier.log}. */
    void start(String id) throws IOException {
        start(id, joining.contains(id));
    }

    /** Starts a node without {@code raft.join}, even if it has joined the cluster. */
    void startAsFounder(String id) throws IOException {
        start(id, false);
    }

    private void start(String id, boolean join) throws IOException {
        requireNoAlarmOfReplicas(id);
        Files.writeString(
                folder.resolve(id + ".earlier.log"),
                processes.logOf(id),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        String own = "raft { node-id = %s, data-dir = \"%s\", store.key-values = %s, join = %s }\n"
                .formatted(id, disk(id), onDisk.contains(id) ? "disk" : "heap", join);
        processes.configure(id, SETTINGS + shardSettings() + keyStore(id) + own);
        processes.start(id, hosts.withNetworkOf(id), released.contains(id) ? release : Version.TODAY);
        running.add(id);
    }

    void startUpgraded(String id) throws IOException {
        released.remove(id);
        start(id);
    }

    void startWithMovedState(String id) throws IOException {
        if (!onDisk.remove(id)) {
            onDisk.add(id);
        }
        start(id);
    }

    /** SIGTERM. */
    void stop(String id) throws Exception {
        Process process = process(id);
        running.remove(id);
        process.destroy();
        vigil.await("the end of a node", () -> process.isAlive() ? List.of(id) : List.of());
        assertThat(process.exitValue()).as("the exit code of %s", id).isZero();
    }

    void kill(String id) {
        requireRunning();
        running.remove(id);
        processes.kill(id);
    }

    void freeze(String id) throws IOException, InterruptedException {
        processes.signal(id, "STOP");
    }

    void thaw(String id) throws IOException, InterruptedException {
        processes.signal(id, "CONT");
    }

    /** The node must stand still, so that it does not see its disk fail. */
    void cutPower(String id) throws IOException, InterruptedException {
        disks.get(id).cutPower();
        kill(id);
        disks.get(id).restorePower();
    }

    /** Kills a node and removes its folder. It joins the cluster at its next start. */
    void loseDisk(String id) throws IOException, InterruptedException {
        kill(id);
        assertThat(Shell.run("rm", "-r", disk(id).resolve(id).toString()).err()).isEmpty();
        joining.add(id);
    }

    void fillDisk(String id) throws IOException, InterruptedException {
        full.add(id);
        disks.get(id).fill();
    }

    void makeRoom(String id) throws IOException {
        disks.get(id).makeRoom();
    }

    /** Starts the nodes that have ended on a full disk, as their supervisor would. */
    void restartAfterFullDisks() throws IOException {
        for (String id : List.copyOf(full)) {
            if (hasEndedForLackOfRoom(id)) {
                full.remove(id);
                start(id);
            }
        }
    }

    /** From here on, no node may end because its disk was full. */
    void forgetFullDisks() {
        full.clear();
    }

    ProcessorLimit limit(String id, int millicores) throws IOException {
        ProcessorLimit limit = new ProcessorLimit();
        limits.add(limit);
        limit.limit(process(id), millicores);
        return limit;
    }

    private boolean hasEndedForLackOfRoom(String id) {
        return full.contains(id) && !process(id).isAlive() && process(id).exitValue() == EXIT_DISK;
    }

    private void requireRunning() {
        for (String id : running) {
            if (!process(id).isAlive() && !hasEndedForLackOfRoom(id)) {
                throw new AssertionError(
                        id + " has ended with code " + process(id).exitValue());
            }
        }
    }

    void requireNoAlarmOfReplicas() throws IOException {
        for (String id : ALL) {
            requireNoAlarmOfReplicas(id);
        }
    }

    /** Such an alarm can end with a refill or a new folder, so the log is searched for it. */
    private void requireNoAlarmOfReplicas(String id) throws IOException {
        try (Stream<String> lines = processes.logOf(id).lines()) {
            lines.filter(line -> line.contains("raises the alarm replica"))
                    .findFirst()
                    .ifPresent(line -> {
                        throw new BrokenPromise("Replicas are equal and whole", line);
                    });
        }
    }

    void dumpThreads() throws IOException, InterruptedException {
        for (String id : running) {
            if (process(id).isAlive()) {
                thaw(id);
                Resources.dumpThreads(process(id).toHandle(), folder.resolve("threads-" + id + ".txt"));
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (hosts) {
            processes.close();
            for (ProcessorLimit limit : limits) {
                limit.close();
            }
            for (LoopDisk disk : disks.values()) {
                disk.close();
            }
        }
    }
}
