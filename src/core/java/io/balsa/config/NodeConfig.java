package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.InternalApi;
import io.balsa.model.PeerAddress;
import io.balsa.platform.lookup.ThisHost;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The complete configuration of a node.
 *
 * @param settings settings of the server
 * @param client settings of the client in the same process
 * @param http settings of the HTTP server
 * @param warmup {@code raft.warmup}: whether the node warms up its JVM after the start
 * @param systemName name of the node's actor system, as in the node's own peer address
 * @param actorSystemConfig the whole configuration, for {@code ActorSystem.create}: with everything that a node needs
 *     from Pekko, with TLS if it is on, and with host and port of the node's own peer address
 */
public record NodeConfig(
        Settings settings,
        ClientSettings client,
        @InternalApi HttpSettings http,
        boolean warmup,
        String systemName,
        Config actorSystemConfig) {
    private static final String HTTP_PORT = "raft.http.port";

    /**
     * Reads a node's file. Environment variables override it; {@code reference.conf} has the rule for their names.
     *
     * @throws BadConfigException naming every problem at once
     */
    public static NodeConfig load(Path file) {
        return load(file, System.getenv());
    }

    static NodeConfig load(Path file, Map<String, String> environment) {
        Config parsed = ConfigFiles.parse(file);
        ConfigReader configReader = reader(ConfigFiles.load(parsed, environment), file.toString());
        StrayKeys.ofSharedFile(configReader, parsed);
        return readFile(configReader, environment, ConfigWarnings::log);
    }

    /**
     * Does {@link #load(Path)} for {@code bin/node.sh}, and hands over the warnings instead of logging them. Unless the
     * file names a state machine, only Balsa reads it, so it is checked more strictly.
     *
     * @param warnings gets the settings that have no effect, or probably another one than was meant
     */
    @InternalApi
    public static NodeConfig load(Path file, Map<String, String> environment, Consumer<Problem> warnings) {
        Config parsed = ConfigFiles.parse(file);
        Config loaded = ConfigFiles.load(parsed, environment);
        ConfigReader configReader = reader(loaded, file.toString());
        if (isChanged(loaded, "raft.state-machine") || isChanged(loaded, "raft.machines") || hasShardMachine(loaded)) {
            StrayKeys.ofSharedFile(configReader, parsed);
        } else {
            StrayKeys.ofNode(configReader, parsed);
            DoubtfulValues.checkBuiltInStore(configReader);
        }
        return readFile(configReader, environment, warnings);
    }

    private static boolean hasShardMachine(Config config) {
        return config.withOnlyPath(ShardSettings.SECTION).entrySet().stream()
                .anyMatch(setting -> setting.getKey().endsWith(ShardSettings.MACHINE));
    }

    private static boolean isChanged(Config config, String path) {
        Config defaults = ConfigFactory.defaultReference(NodeConfig.class.getClassLoader());
        return config.hasPath(path) && !config.getValue(path).equals(defaults.getValue(path));
    }

    private static NodeConfig readFile(
            ConfigReader configReader, Map<String, String> environment, Consumer<Problem> warnings) {
        UnknownKeys.warnOfVariables(configReader, environment);
        NodeConfig node = read(configReader, environment, ThisHost::real, warnings);
        IgnoredPekkoKeys.in(configReader, node.actorSystemConfig()).forEach(warnings);
        return node;
    }

    /**
     * Completes the settings that the options of {@code bin/node.sh} have made instead of a file. Warns of the
     * variables and system properties that they override.
     *
     * @throws BadConfigException naming every problem at once
     */
    @InternalApi
    public static NodeConfig ofOptions(Config options, Map<String, String> environment, Consumer<Problem> warnings) {
        Config layers = ConfigFiles.load(environment);
        ConfigReader configReader = reader(options.withFallback(layers), "configuration");
        StrayKeys.ofNode(configReader, options);
        UnknownKeys.warnOfVariables(configReader, environment);
        options.entrySet()
                .forEach(option -> ConfigReader.find(layers, option.getKey())
                        .filter(given -> !ConfigReader.isDefault(given.origin()) && !given.equals(option.getValue()))
                        .ifPresent(given -> configReader.warn(Problem.at(
                                given.origin(),
                                "has no effect, because "
                                        + option.getValue().origin().description() + " sets " + option.getKey()
                                        + ". Start the node with a configuration file"))));
        return read(configReader, environment, ThisHost::real, warnings);
    }

    /**
     * Reads the configuration of an application that embeds Balsa.
     *
     * @param config a configuration, which need not be resolved or contain the defaults
     * @throws BadConfigException naming every problem at once
     */
    public static NodeConfig of(Config config) {
        return of(config, "configuration", Map.of(), ThisHost::real);
    }

    /**
     * Sets {@code raft.node-id}, if it is not set and this machine is one of the nodes of {@code raft.discovery}. For
     * programs that are only clients on other machines.
     *
     * @param config resolved
     * @throws BadConfigException when {@code raft.discovery} is invalid, or names this machine several times
     */
    @InternalApi
    public static Config withOwnName(Config config) {
        return DiscoveryReader.withOwnName(config, ThisHost::real);
    }

    /**
     * Completes a configuration that a program has built instead of a file. Environment variables set only what it
     * leaves out.
     *
     * @throws BadConfigException naming every problem at once
     */
    @InternalApi
    public static NodeConfig of(Config config, Map<String, String> environment) {
        return of(config.withFallback(ConfigFiles.load(environment)), "configuration", environment, ThisHost::real);
    }

    /**
     * @param source the source to name for problems that have no place in a file
     */
    static NodeConfig of(Config config, String source, Map<String, String> environment, Supplier<ThisHost> host) {
        ConfigReader configReader = reader(config, source);
        StrayKeys.ofApplication(configReader);
        DoubtfulValues.checkEmbedded(configReader);
        return read(configReader, environment, host, ConfigWarnings::log);
    }

    private static ConfigReader reader(Config config, String source) {
        return ConfigFiles.reader(PekkoSettings.complete(ConfigFiles.withDefaults(config)), source);
    }

    private static NodeConfig read(
            ConfigReader configReader,
            Map<String, String> environment,
            Supplier<ThisHost> host,
            Consumer<Problem> warnings) {
        UnknownKeys.report(configReader);
        UnknownKeys.report(configReader, environment);
        SettingsReader reader = new SettingsReader(configReader);
        Settings settings = reader.server(host);
        ClientSettings client = reader.client();
        HttpSettings http = reader.http();
        boolean warmup = configReader.read("raft.warmup", ValueType.SWITCH);
        reader.checkTls();
        ShardSettings.read(configReader, settings.group());
        CrossChecks.check(configReader, settings);
        CrossChecks.check(configReader, settings, http);
        RequiredPekkoEntries.check(configReader);
        DoubtfulValues values = DoubtfulValues.ofNode(configReader);
        if (configReader.usable("raft.tls", "raft.tls.enabled")) {
            values.checkNode(settings, http);
        }
        configReader.warnings().forEach(warnings);
        configReader.throwIfInvalid();
        PeerAddress self = PeerAddress.parse(settings.address());
        Config named = DiscoveryReader.named(configReader.config(), settings.nodeId());
        Config withTick = PekkoSettings.withTick(named, settings.timing().heartbeat());
        Config actorSystem = PekkoSettings.at(withTick, self.host(), self.port());
        if (http.port() != 0) {
            return new NodeConfig(settings, client, http, warmup, self.system(), actorSystem);
        }
        int beside = HttpSettings.beside(self.port());
        Config complete = actorSystem.withValue(HTTP_PORT, ConfigValueFactory.fromAnyRef(beside, "raft.peers"));
        return new NodeConfig(settings, client, http.at(beside), warmup, self.system(), complete);
    }

    /**
     * Checks {@code raft.peers} more strictly than {@link #load}: every address must be usable, and belong to one
     * member. Existing clusters may violate this, because earlier versions did not check it, but new ones must
     * not.
     *
     * @throws BadConfigException naming every invalid member
     */
    public void requirePeers() {
        ConfigReader configReader = ConfigFiles.reader(actorSystemConfig, "configuration");
        new PeerReader(configReader).checkStrictly();
        configReader.throwIfInvalid();
    }

    /**
     * Reads the files with keys and tokens that the node needs. Other programs that read this configuration do not need
     * them. If the node has no data folder yet, also checks {@link #requirePeers its peers} and {@link PurgeSettings}.
     *
     * @throws BadConfigException when a file cannot be used
     */
    public void requireKeys() {
        if (!Files.isDirectory(settings.dataDir())) {
            requirePeers();
            ConfigReader configReader = ConfigFiles.reader(actorSystemConfig, "configuration");
            PurgeSettings.requireChoice(configReader);
            configReader.throwIfInvalid();
        }
        boolean https = http.enabled() && http.access().tls();
        if (https || PekkoSettings.isTls(actorSystemConfig)) {
            PekkoSettings.requireKeys(actorSystemConfig, Optional.of(settings));
        }
        if (http.enabled()) {
            PekkoSettings.requireTokens(actorSystemConfig, http, settings.dataDir());
        }
    }
}
