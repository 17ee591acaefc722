package io.balsa.config;

import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueType;
import io.balsa.config.file.UnexpandedPath;
import io.balsa.model.ByteSize;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.platform.lookup.ThisHost;
import io.balsa.tls.keys.TlsFiles;
import io.balsa.tls.keys.TlsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Reads {@link Settings}, {@link ClientSettings} and {@link HttpSettings}, and checks each value on its own. {@link
 * CrossChecks} checks whether they fit together.
 */
final class SettingsReader {
    private static final long KIB = 1024;
    private static final long MIB = KIB * KIB;
    static final String NAME_RULE = "must be 1 to 64 letters, digits, dots, dashes or underscores";

    private static final String NO_FOLDER = "names no folder. Write \".\" for the working directory";

    private static final String SEARCH =
            ". If the node has run before, its data is in a folder of that name where it was started: move it first";

    private final ConfigReader configReader;
    private final ClientSettingsReader client;
    private final HeapDefaults heap = HeapDefaults.ofThisProcess();

    SettingsReader(ConfigReader configReader) {
        this.configReader = configReader;
        this.client = new ClientSettingsReader(configReader);
    }

    /** Returns the settings of a server; valid only if the reader has no problems. */
    Settings server(Supplier<ThisHost> host) {
        serializer();
        String clusterId = clusterId();
        String group = group();
        Members members = members(host);
        NodeId nodeId = members.self();
        Path dataDir = dataDir(Path.of(nodeId.name(), group));
        Settings.Timing timing = timing();
        Settings.Storage storage = storage();
        Settings.Snapshots snapshots = snapshots();
        return new Settings(
                clusterId,
                group,
                nodeId,
                Configuration.of(members.peers()),
                dataDir,
                timing,
                storage,
                replication(),
                limits(),
                sessions(),
                snapshots,
                subscriptions(),
                membership(members),
                tracing(nodeId),
                configReader.read("raft.tls.enabled", ValueType.SWITCH) || TlsSettings.hasSecret(configReader.config()),
                replica(),
                store(memory -> diskQuota(dataDir, members, DefaultDiskQuota.logBytes(storage, snapshots), memory)));
    }

    /** Returns the settings of a client; valid only if the reader has no problems. */
    ClientSettings client() {
        serializer();
        configReader.read("raft.share-threads", ValueType.SWITCH);
        HttpClientSettings.check(configReader);
        return client.read();
    }

    /** Returns the settings of the HTTP server; valid only if the reader has no problems. */
    HttpSettings http() {
        String host = configReader.read("raft.http.host", ValueType.TEXT);
        if (configReader.usable("raft.http.host") && host.isBlank()) {
            configReader.reject("raft.http.host", "must be a name or an address of this host; 0.0.0.0 for all of them");
        }
        return new HttpSettings(
                configReader.read("raft.http.enabled", ValueType.SWITCH),
                host,
                (int) (long) configReader.read("raft.http.port", ValueType.COUNT, 0L, 65_535L),
                httpLimits(),
                configReader.count("raft.http.ready-max-lag", 1_000_000_000),
                configReader.read("raft.http.courtesy", ValueType.SWITCH),
                httpAccess(),
                configReader.read("raft.http.embedded", ValueType.SWITCH),
                httpPeers());
    }

    private HttpSettings.Access httpAccess() {
        String tokens = configReader.read("raft.http.token-file", ValueType.TEXT);
        Path file = configReader.path("raft.http.token-file", tokens, "must be the path of a file");
        return new HttpSettings.Access(
                configReader.read("raft.http.tls", ValueType.SWITCH),
                tokens.isEmpty() ? Optional.empty() : Optional.of(file),
                millis("raft.http.token-reload-interval", 100),
                configReader.read("raft.http.protect-reads", ValueType.SWITCH),
                Protection.isMutualTls(configReader.config()));
    }

    /** Checks the settings of TLS, which {@link TlsSettings} reads. */
    void checkTls() {
        String enabled = "raft.tls.enabled";
        if (!configReader.read(enabled, ValueType.SWITCH)
                && configReader.usable(enabled)
                && configReader.origin(enabled).isPresent()
                && TlsSettings.hasSecret(configReader.config())) {
            configReader.reject(enabled, "contradicts raft.tls.secret-file, which turns TLS on; remove one of the two");
        }
        if (!TlsSettings.extraHosts(configReader.config()).stream().allMatch(TlsSettings::isHost)) {
            configReader.reject(TlsSettings.EXTRA_HOSTS, "must be host names or addresses, without a scheme or a port");
        }
        TlsFiles.of(
                key -> configReader.path(key, configReader.read(key, ValueType.TEXT), "must be the path of a file"));
        millis("raft.tls.reload-interval", 100);
        millis("raft.tls.handshake-timeout", 100);
        configReader.count("raft.tls.max-handshakes", 100_000);
    }

    private SortedMap<String, String> httpPeers() {
        SortedMap<String, String> peers = new TreeMap<>();
        if (configReader.isInBadSection("raft.http.peers") || !configReader.usable("raft.http.peers")) {
            return peers;
        }
        configReader.config().getObject("raft.http.peers").forEach((name, value) -> {
            String key = "raft.http.peers." + ConfigUtil.joinPath(name);
            String address = value.valueType() == ConfigValueType.STRING ? (String) value.unwrapped() : "";
            if (!HttpSettings.isAddress(address)) {
                configReader.reject(key, "is not an address of the form HOST:PORT");
            }
            peers.put(name, address);
        });
        return peers;
    }

    private HttpSettings.Limits httpLimits() {
        int connections = configReader.count("raft.http.max-connections", 1_000_000);
        WaitingRoom room = new WaitingRoom(
                heap.waitingConnections(configReader.read("raft.http.tls", ValueType.SWITCH)),
                WaitingRoom.filesOfThisProcess(),
                configReader.count("raft.link.max-connections", 100_000));
        String key = "raft.http.max-waiting";
        int waiting = room.waiting(
                configReader.count(key, 1_000_000), configReader.origin(key).isPresent(), connections);
        return new HttpSettings.Limits(
                (int) configReader.size("raft.http.max-body-size", KIB, 1024 * MIB),
                (int) configReader.size("raft.http.max-header-size", KIB, MIB),
                configReader.count("raft.http.max-headers", 10_000),
                configReader.count("raft.http.max-depth", 1000),
                connections,
                configReader.count("raft.http.max-event-streams", 1_000_000),
                waiting,
                room.open(waiting, connections),
                configReader.count("raft.http.event-buffer", 1_000_000),
                millis("raft.http.body-timeout", 100),
                millis("raft.http.idle-timeout", 1_000));
    }

    String clusterId() {
        return name("raft.cluster-id", "Give the cluster a name, the same on all nodes");
    }

    String group() {
        return name("raft.group", "Its default is main");
    }

    private String name(String key, String hint) {
        String name = configReader.required(key, hint);
        if (configReader.usable(key) && !NodeId.isOne(name)) {
            configReader.reject(key, NAME_RULE);
        }
        return configReader.usable(key) ? name : "unknown";
    }

    /**
     * Checks the serializer. Pekko reads it through {@code balsa-pekko.conf}, and would name another key in its error
     * message.
     */
    private void serializer() {
        configReader.oneOf("raft.serializer", "jackson-cbor", "jackson-json");
    }

    /** Returns the addresses of the members by name. */
    SortedMap<NodeId, String> peers() {
        DiscoveryReader discovery = new DiscoveryReader(configReader);
        return discovery.isUsed()
                ? discovery.read().map(Discovery::founders).orElseGet(TreeMap::new)
                : new PeerReader(configReader).read();
    }

    /** This node and its first peers, from {@code raft.peers} or from {@code raft.discovery}. */
    private record Members(NodeId self, SortedMap<NodeId, String> peers, Optional<Discovery> discovery) {}

    private Members members(Supplier<ThisHost> host) {
        DiscoveryReader reader = new DiscoveryReader(configReader);
        if (!reader.isUsed()) {
            SortedMap<NodeId, String> peers = peers();
            return new Members(nodeId(peers), peers, Optional.empty());
        }
        return reader.read()
                .flatMap(discovery -> reader.nodeId(discovery, host)
                        .map(self -> new Members(self, discovery.peersOf(self), Optional.of(discovery))))
                .orElseGet(() -> new Members(NodeId.of("unknown"), new TreeMap<>(), Optional.empty()));
    }

    private NodeId nodeId(SortedMap<NodeId, String> peers) {
        String key = "raft.node-id";
        String names =
                String.join(", ", peers.keySet().stream().map(NodeId::name).toList());
        String name = name(key, "Set it to " + (peers.isEmpty() ? "a name in raft.peers" : "one of " + names));
        if (configReader.usable(key) && !peers.isEmpty() && !peers.containsKey(NodeId.of(name))) {
            configReader.reject(key, "is not among raft.peers (" + names + ")");
        }
        return NodeId.of(name);
    }

    /**
     * Returns the data folder of this node. An existing folder is accepted even if its path looks like a mistake.
     *
     * @param own path of the node's folder for its group, relative to {@code raft.data-dir}
     */
    private Path dataDir(Path own) {
        String key = "raft.data-dir";
        String text = configReader.read(key, ValueType.TEXT);
        Path folder =
                configReader.path(key, text, "must be the path of a folder").resolve(own);
        Optional<String> mistake = text.isBlank()
                ? Optional.of(NO_FOLDER)
                : UnexpandedPath.hint(text).or(() -> UnexpandedPath.leftover(text));
        mistake.ifPresent(why -> {
            if (Files.isDirectory(folder)) {
                configReader.warn(Problem.at(
                        configReader.config().getValue(key).origin(), inUse(key, text, why, folder.toAbsolutePath())));
            } else {
                configReader.reject(key, folder.isAbsolute() || text.isBlank() ? why : why + SEARCH);
            }
        });
        return folder;
    }

    private Settings.Timing timing() {
        return new Settings.Timing(
                millis("raft.heartbeat-interval", 1),
                millis("raft.election-timeout.min", 1),
                millis("raft.election-timeout.max", 1),
                millis("raft.link.hello-interval", 1),
                millis("raft.link.probe-interval", 1),
                millis("raft.link.first-word-timeout", 0),
                configReader.count("raft.read.clock-drift-percent", 99));
    }

    private Duration millis(String key, long least) {
        return configReader.read(key, ValueType.DURATION, Duration.ofMillis(least), Duration.ofHours(1));
    }

    private Settings.Storage storage() {
        return new Settings.Storage(
                configReader.read("raft.storage.sync", ValueType.SWITCH),
                (int) configReader.size("raft.storage.segment-size", 64 * KIB, 1024 * MIB),
                configReader.size("raft.storage.reuse-size", 0, 1024 * 1024 * MIB),
                client.buffer("raft.storage.tail-size", MIB),
                client.buffer("raft.storage.max-unsynced", 64 * KIB),
                millis("raft.storage.full-retry-interval", 10));
    }

    private Settings.Replication replication() {
        return new Settings.Replication(
                (int) configReader.size("raft.replication.max-batch-size", KIB, 1024 * MIB),
                configReader.count("raft.replication.max-in-flight", 1000),
                configReader.count("raft.replication.max-in-flight-entries", 10_000_000),
                configReader.size("raft.replication.max-in-flight-size", 64 * KIB, MIB * MIB),
                configReader.size("raft.replication.max-in-flight-total", 64 * KIB, MIB * MIB));
    }

    private Settings.Limits limits() {
        String key = "raft.max-pending-reads";
        int reads = configReader.count(key, 10_000_000);
        return new Settings.Limits(
                client.maxCommandBytes(),
                client.buffer("raft.max-pending", 64 * KIB),
                configReader.origin(key).isPresent() ? reads : heap.pendingReads());
    }

    private Settings.Sessions sessions() {
        return new Settings.Sessions(
                configReader.count("raft.session.max", 10_000_000),
                client.window(),
                configReader.read(
                        "raft.session.expire-after", ValueType.DURATION, Duration.ofSeconds(1), Duration.ofDays(3650)),
                configReader.size("raft.session.max-replies", 64 * KIB, MIB * MIB));
    }

    private Settings.Snapshots snapshots() {
        return new Settings.Snapshots(
                configReader.size("raft.snapshot.min-log-size", 64 * KIB, MIB * MIB),
                configReader.count("raft.snapshot.expansion-factor", 1000),
                configReader.size("raft.snapshot.max-log-size", 64 * KIB, MIB * MIB),
                configReader.count("raft.snapshot.max-log-entries", 1_000_000_000),
                configReader.size("raft.snapshot.retain-size", KIB, MIB * MIB),
                configReader.count("raft.snapshot.retain-entries", 1_000_000_000),
                configReader.count("raft.snapshot.keep", 100),
                (int) configReader.size("raft.snapshot.chunk-size", KIB, 1024 * MIB),
                configReader.count("raft.snapshot.max-in-flight", 1000),
                millis("raft.snapshot.retry-interval", 10),
                configReader.size("raft.snapshot.write-rate", 64 * KIB, MIB * MIB));
    }

    private Settings.Subscriptions subscriptions() {
        return new Settings.Subscriptions(
                configReader.count("raft.subscription.max", 1_000_000),
                (int) configReader.size("raft.subscription.window", KIB, 1024 * MIB),
                millis("raft.subscription.timeout", 100));
    }

    private Settings.Membership membership(Members members) {
        boolean join = configReader.read("raft.join", ValueType.SWITCH);
        if (join && members.peers().size() == 1) {
            String where = members.discovery().isPresent()
                    ? ". Raise raft.discovery.count above 1, or turn raft.join off"
                    : " in raft.peers, besides the node itself";
            configReader.addProblem("raft.join", "raft.join = true needs a member to ask" + where);
        }
        return new Settings.Membership(
                join || members.discovery().stream().anyMatch(discovery -> !discovery.isFounder(members.self())),
                (int) (long) configReader.read("raft.priority", ValueType.COUNT, 0L, 100L),
                configReader.count("raft.membership.catch-up-rounds", 1000),
                millis("raft.membership.catch-up-timeout", 100),
                configReader.count("raft.membership.max-unknown-nodes", 1000),
                (int) (long) configReader.read(
                        "raft.format-level", ValueType.COUNT, (long) FormatLevel.FLOOR, (long) FormatLevel.NEWEST),
                members.discovery(),
                configReader.read("raft.membership.listen-before-founding", ValueType.SWITCH));
    }

    private Settings.Replica replica() {
        return new Settings.Replica(
                quotaBytes("raft.quota", heap::quota),
                configReader.read("raft.verify.interval", ValueType.DURATION, Duration.ZERO, Duration.ofDays(365)),
                configReader.read("raft.verify.trust-snapshots", ValueType.SWITCH),
                PurgeSettings.read(configReader));
    }

    private Settings.Store store(LongUnaryOperator quotaForMemory) {
        long memory = configReader.size("raft.store.memory", 16 * MIB, MIB * MIB);
        return new Settings.Store(
                configReader.oneOf("raft.store.key-values", "heap", "disk").equals("disk"),
                memory,
                Math.min(memory / 16, heap.buffer(16 * MIB)),
                quotaBytes("raft.store.quota", () -> quotaForMemory.applyAsLong(memory)),
                configReader.count("raft.store.readers", 16),
                configReader.read("raft.store.check-interval", ValueType.DURATION, Duration.ZERO, Duration.ofDays(200)),
                configReader.read(
                        "raft.store.max-query-time", ValueType.DURATION, Duration.ofSeconds(1), Duration.ofDays(1)));
    }

    /** Returns no limit when the system does not report the size of the file system. */
    private long diskQuota(Path dataDir, Members members, long logBytes, long memory) {
        long disk = DefaultDiskQuota.sizeOfFileSystem(dataDir)
                / DefaultDiskQuota.nodesOnHost(members.self(), members.peers());
        return disk == 0 ? Long.MAX_VALUE : DefaultDiskQuota.of(disk, logBytes, memory);
    }

    private long quotaBytes(String key, LongSupplier auto) {
        ValueType<Long> quota = new ValueType<>(
                "auto, off, or a size such as 512 MiB",
                (config, path) -> switch (config.getString(path)) {
                    case "auto" -> auto.getAsLong();
                    case "off", "false" -> Long.MAX_VALUE;
                    default -> config.getBytes(path);
                },
                ByteSize::exact);
        long bytes = configReader.read(key, quota);
        if (bytes < 64 * KIB) {
            configReader.reject(key, "must be at least 64 KiB; write off for no limit");
        }
        return bytes == Long.MAX_VALUE ? 0 : bytes;
    }

    private Settings.Tracing tracing(NodeId nodeId) {
        String key = "raft.trace.file";
        String text = configReader.read(key, ValueType.TEXT);
        UnexpandedPath.hint(text).ifPresent(why -> configReader.reject(key, why));
        String file = text.replace("%n", nodeId.name());
        Path path = configReader.path(key, file, "must be the path of a file");
        return new Settings.Tracing(
                file.isEmpty() ? Optional.empty() : Optional.of(path),
                configReader.size("raft.trace.max-size", MIB, MIB * MIB),
                configReader.size("raft.trace.max-queue", MIB, 1024 * MIB));
    }

    /** Earlier versions accepted any name. A node that used another folder now would start without its data. */
    private static String inUse(String key, String text, String why, Path folder) {
        return key + " = \"" + text + "\" " + why + ". The node goes on with its data in " + folder
                + "; before you change the setting, stop the node and move that folder to the same place below the"
                + " new one";
    }
}
