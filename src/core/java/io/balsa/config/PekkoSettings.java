package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.InternalApi;
import io.balsa.config.file.UnexpandedPath;
import io.balsa.model.HostName;
import io.balsa.model.NodeId;
import io.balsa.model.OperatingSystem;
import io.balsa.tls.TokenFile;
import io.balsa.tls.keys.CertificateIdentity;
import io.balsa.tls.keys.KeyFiles;
import io.balsa.tls.keys.KnownKeys;
import io.balsa.tls.keys.SecretHolder;
import io.balsa.tls.keys.SharedSecret;
import io.balsa.tls.keys.TlsFiles;
import io.balsa.tls.keys.TlsSettings;
import io.balsa.tls.keys.UnusableFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds the Pekko settings that Balsa needs ({@code balsa-pekko.conf}) to a configuration.
 *
 * <p>Pekko's defaults are in a {@code reference.conf}, like Balsa's, and the class path decides which of two such files
 * has priority. So this class puts Balsa's values above Pekko's defaults, and below everything that the user has set.
 */
@InternalApi
public final class PekkoSettings {
    private static final String TICK = "pekko.scheduler.tick-duration";
    private static final int TICKS_IN_A_HEARTBEAT = 20;
    private static final long LONGEST_TICK = 10;
    private static final String ARTERY = "pekko.remote.artery.";
    private static final String CANONICAL = ARTERY + "canonical.";
    private static final String TLS = "raft.tls.enabled";
    private static final String HTTPS = "raft.http.tls";

    /**
     * Settings for an actor system that only Balsa uses. For a faster start it has fewer of Jackson's modules, and no
     * Artery events in flight recordings. Its streams, apart from Artery's, are those of HTTP. Its scheduler wakes
     * only for timers that are due. A message is written to its socket at once, without a round trip between two actors
     * to wait for more; what queues up during a write still goes out together.
     */
    private static final Map<String, Object> WHEN_ALONE = Map.of(
            "pekko.stream.materializer.dispatcher",
            "raft.http-dispatcher",
            RequiredPekkoEntries.JACKSON_MODULES,
            RequiredPekkoEntries.MODULES,
            "pekko.scheduler.implementation",
            "io.balsa.platform.SleepingScheduler",
            "pekko.stream.materializer.io.tcp.coalesce-writes",
            0,
            "pekko.java-flight-recorder.enabled",
            false);

    private static final String PROVIDER = "pekko.actor.provider";
    private static final String UNTRUSTED = ARTERY + "untrusted-mode";

    /**
     * Overrides for an actor system that does not belong to the application's Pekko Cluster and must not end the
     * process. It has only the extensions of {@code balsa-pekko.conf}.
     */
    public static final Config OUTSIDE_CLUSTER = ConfigFactory.parseMap(Map.ofEntries(
            Map.entry(PROVIDER, "remote"),
            Map.entry(
                    "pekko.extensions",
                    List.of("org.apache.pekko.actor.CoordinatedShutdown", "io.balsa.transport.PeerPortCheck")),
            Map.entry("pekko.actor.typed.extensions", List.of()),
            Map.entry("pekko.coordinated-shutdown.exit-jvm", "off"),
            Map.entry(ARTERY + "bind.port", "")));

    private static final String FEWEST_THREADS = "raft.transport-dispatcher.thread-pool-executor.core-pool-size-min";
    private static final String FEWEST_FOR_HTTP = "raft.http-dispatcher.thread-pool-executor.core-pool-size-min";
    private static final String MOST_THREADS = "raft.transport-dispatcher.thread-pool-executor.core-pool-size-max";
    private static final int FEWEST_WITH_HTTPS = 4;

    /** A new peer causes four handshakes at once. This is enough for two new peers, and for the messages meanwhile. */
    private static final int THREADS_WITH_TLS = 12;

    private PekkoSettings() {}

    /**
     * Returns the configuration for starting an actor system, except {@link #at host and port}. Adds Balsa's entries to
     * lists that the user has set. Turns {@code untrusted-mode} off for members of a Pekko Cluster, unless the user has
     * set it, because it drops messages that those members must send each other.
     *
     * @param config a resolved configuration with the {@code reference.conf} of Pekko and Balsa
     */
    public static Config complete(Config config) {
        Config complete = withSecret(RequiredPekkoEntries.withModules(config));
        for (Map.Entry<String, ConfigValue> request :
                RequiredPekkoEntries.file(config).entrySet()) {
            ConfigValue value = isDefault(config, request.getKey())
                    ? request.getValue()
                    : RequiredPekkoEntries.merge(request.getKey(), request.getValue(), config);
            complete = complete.withValue(request.getKey(), value);
        }
        if (ActorSystemCheck.isCluster(complete) && isOfFile(complete, UNTRUSTED)) {
            complete = complete.withValue(UNTRUSTED, ConfigValueFactory.fromAnyRef(false, PROVIDER));
        }
        if (OperatingSystem.isWindows() && isOfFile(complete, TICK)) { // Pekko refuses a shorter tick there
            complete = complete.withValue(TICK, ConfigValueFactory.fromAnyRef(LONGEST_TICK + " ms", "Windows"));
        }
        // Handshakes take long, and the files of keys and tokens may be on a disk that hangs.
        boolean mayWait = isSwitchedOn(complete, HTTPS) || !isDefault(config, "raft.http.token-file");
        if (mayWait && isDefault(config, FEWEST_FOR_HTTP)) {
            complete = complete.withValue(FEWEST_FOR_HTTP, ConfigValueFactory.fromAnyRef(FEWEST_WITH_HTTPS, HTTPS));
        }
        return isSwitchedOn(config, TLS) || TlsSettings.hasSecret(config) ? withTls(complete) : complete;
    }

    /** A secret turns on TLS for both ports, where the user has not set the switch. */
    private static Config withSecret(Config config) {
        Config secure = config;
        for (String key : List.of(TLS, HTTPS)) {
            if (TlsSettings.hasSecret(config) && isDefault(config, key)) {
                secure = secure.withValue(key, ConfigValueFactory.fromAnyRef(true, SharedSecret.SETTING));
            }
        }
        return secure;
    }

    /**
     * Returns the configuration for an actor system that only Balsa uses. It does not join the Pekko Cluster that the
     * application may belong to.
     *
     * @param complete {@link #complete}
     */
    public static Config alone(Config complete) {
        Config alone = ActorSystemCheck.isCluster(complete) ? OUTSIDE_CLUSTER.withFallback(complete) : complete;
        if (complete.getValue(UNTRUSTED).origin().description().equals(PROVIDER)) {
            alone = alone.withValue(
                    UNTRUSTED, RequiredPekkoEntries.file(complete).getValue(UNTRUSTED));
        }
        alone = alone.withValue(PROVIDER, ConfigValueFactory.fromAnyRef("remote"));
        for (Map.Entry<String, Object> lean : WHEN_ALONE.entrySet()) {
            if (isDefault(complete, lean.getKey())) {
                alone = alone.withValue(lean.getKey(), ConfigValueFactory.fromAnyRef(lean.getValue()));
            }
        }
        return alone;
    }

    /** Returns false also for a value that is no switch. */
    public static boolean isSwitchedOn(Config config, String key) {
        try {
            return config.getBoolean(key);
        } catch (ConfigException unreadable) {
            return false; // the check of the settings reports it
        }
    }

    /**
     * Sets everything that TLS needs. A TLS handshake takes long, especially the first one, so there must be enough
     * threads for heartbeats meanwhile.
     */
    private static Config withTls(Config config) {
        Config secure = config.withValue(ARTERY + "transport", ConfigValueFactory.fromAnyRef("tls-tcp", TLS))
                .withValue(
                        ARTERY + "ssl.ssl-engine-provider",
                        ConfigValueFactory.fromAnyRef(ActorSystemCheck.TLS_ENGINE, TLS));
        for (String bound : List.of(FEWEST_THREADS, MOST_THREADS)) {
            if (isDefault(config, bound)) {
                secure = secure.withValue(bound, ConfigValueFactory.fromAnyRef(THREADS_WITH_TLS, TLS));
            }
        }
        return secure;
    }

    /**
     * Reads and checks the files of {@code raft.tls}.
     *
     * @param config a resolved and checked configuration with every {@code reference.conf}
     * @param node the node that the certificate must name, and whose folder knows its secrets; empty for a client
     * @throws BadConfigException when they cannot be used
     */
    public static void requireKeys(Config config, Optional<Settings> node) {
        TlsFiles tls = TlsSettings.of(config).files();
        ConfigReader configReader = ConfigFiles.reader(config, "configuration");
        try {
            SecretHolder holder = SecretHolder.client();
            node.ifPresent(settings -> holder.secrets().loadFrom(settings.dataDir()));
            KeyFiles files = KeyFiles.read(tls, holder);
            node.map(Settings::nodeId)
                    .filter(id -> !TlsSettings.hasSecret(config))
                    .flatMap(id -> objection(files, id, config))
                    .ifPresent(why -> configReader.reject(tls.own().setting(), why));
        } catch (UnusableFileException unusable) {
            report(configReader, unusable);
        }
        configReader.throwIfInvalid();
    }

    /** Says why a node cannot use a certificate. The owner comes first, because another's file has other hosts too. */
    private static Optional<String> objection(KeyFiles files, NodeId id, Config config) {
        String host = HostName.bare(config.getString(CANONICAL + "hostname"));
        String command = "bin/certs.sh node " + id + " " + host;
        if (!files.identity().equals(new CertificateIdentity(CertificateIdentity.Kind.NODE, id.name()))) {
            return Optional.of("holds the certificate of " + files.identity() + ", and raft.node-id is " + id
                    + ": use the file of " + id + ", or correct raft.node-id. A new certificate needs the URI"
                    + " urn:balsa:node:" + id + ", as " + command + " makes it");
        } else if (isTls(config) && !files.isFor(host)) {
            return Optional.of("holds a certificate that does not name " + host + ", where peers dial this node, so"
                    + " that none would take it; " + command + " makes one");
        }
        return Optional.empty();
    }

    /**
     * Reads and checks the token file, if there is one.
     *
     * @throws BadConfigException when it cannot be used
     */
    static void requireTokens(Config config, HttpSettings http, Path dataFolder) {
        ConfigReader configReader = ConfigFiles.reader(config, "configuration");
        try {
            KnownKeys known = new KnownKeys(KnownKeys.Kind.TOKEN).loadFrom(dataFolder);
            http.access().tokens().ifPresent(file -> TokenFile.read(file, known));
        } catch (UnusableFileException unusable) {
            report(configReader, unusable);
        }
        configReader.throwIfInvalid();
    }

    private static void report(ConfigReader configReader, UnusableFileException unusable) {
        String key = unusable.key();
        String hint = UnexpandedPath.hint(configReader.read(key, ValueType.TEXT))
                .map(why -> ". It " + why)
                .orElse("");
        configReader.addProblem(key, unusable.getMessage() + hint);
    }

    /** Returns whether nodes and clients use TLS between each other. */
    public static boolean isTls(Config config) {
        return TlsSettings.isOn(config);
    }

    /**
     * Sets the host and port at which other processes reach this actor system.
     *
     * @param port the port; 0 for any free one
     */
    public static Config at(Config config, String host, int port) {
        return config.withValue(CANONICAL + "hostname", ConfigValueFactory.fromAnyRef(host, "raft.peers"))
                .withValue(CANONICAL + "port", ConfigValueFactory.fromAnyRef(port, "raft.peers"));
    }

    /**
     * Sets the tick of the scheduler, unless the user has set it: a twentieth of a heartbeat interval, from 1 to 10 ms.
     * Timers that are due within one tick fire together, at its end.
     *
     * @param config {@link #complete}
     */
    static Config withTick(Config config, Duration heartbeat) {
        boolean free = isOfFile(config, TICK);
        long millis = Math.max(1, Math.min(LONGEST_TICK, heartbeat.toMillis() / TICKS_IN_A_HEARTBEAT));
        return free
                ? config.withValue(TICK, ConfigValueFactory.fromAnyRef(millis + " ms", "raft.heartbeat-interval"))
                : config;
    }

    private static boolean isOfFile(Config config, String path) {
        return ConfigReader.find(config, path)
                .filter(value -> value.origin().description().startsWith(RequiredPekkoEntries.FILE))
                .isPresent();
    }

    /** Returns whether this key has its default from a {@code reference.conf}. */
    static boolean isDefault(Config config, String path) {
        return ConfigReader.find(config, path)
                .map(value -> ConfigReader.isDefault(value.origin()))
                .orElse(true);
    }
}
