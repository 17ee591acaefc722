package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The configuration of a client, read from the file of any node or from the part that all nodes share. Environment
 * variables override the file, as for a node.
 *
 * @param clusterId {@code raft.cluster-id}; empty when it is not set
 * @param group {@code raft.group}; empty when it is not set and there is no file. With a file it has its default
 * @param members addresses of the servers by node; empty when there is no file, or it has {@code
 *     raft.client.endpoints}
 * @param settings settings of the client
 * @param config the whole configuration
 */
@InternalApi
public record ClientConfig(
        String clusterId, String group, SortedMap<NodeId, String> members, ClientSettings settings, Config config) {

    public ClientConfig {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /**
     * Reads a file.
     *
     * @throws BadConfigException naming every problem at once
     */
    public static ClientConfig load(Path file, Map<String, String> environment) {
        return load(file, environment, ConfigWarnings::log);
    }

    /** Does the same, and hands over the warnings instead of logging them. */
    public static ClientConfig load(Path file, Map<String, String> environment, Consumer<Problem> warnings) {
        Config parsed = ConfigFiles.parse(file);
        ConfigReader configReader = ConfigFiles.reader(ConfigFiles.load(parsed, environment), file.toString());
        StrayKeys.ofClient(configReader, parsed);
        UnknownKeys.warnOfVariables(configReader, environment);
        return read(configReader, environment, warnings);
    }

    /**
     * Reads the configuration of an application.
     *
     * @throws BadConfigException naming every problem at once
     */
    public static ClientConfig ofApplication(Config config) {
        ConfigReader configReader = ConfigFiles.reader(ConfigFiles.withDefaults(config), "configuration");
        StrayKeys.ofApplication(configReader);
        return read(configReader, Map.of(), ConfigWarnings::log);
    }

    private static ClientConfig read(
            ConfigReader configReader, Map<String, String> environment, Consumer<Problem> warnings) {
        UnknownKeys.report(configReader);
        UnknownKeys.report(configReader, environment);
        SettingsReader reader = new SettingsReader(configReader);
        boolean http = HttpClientSettings.hasEndpoints(configReader.config());
        String clusterId = http && configReader.origin("raft.cluster-id").isEmpty() ? "" : reader.clusterId();
        String group = http && configReader.origin("raft.group").isEmpty() ? "" : reader.group();
        SortedMap<NodeId, String> members = http ? new TreeMap<>() : reader.peers();
        ClientSettings settings = reader.client();
        reader.checkTls();
        configReader.read("raft.extension.survive-downing", ValueType.SWITCH);
        configReader.read("raft.extension.single-node", ValueType.SWITCH);
        DoubtfulValues.check(configReader);
        configReader.warnings().forEach(warnings);
        configReader.throwIfInvalid();
        return new ClientConfig(clusterId, group, members, settings, configReader.config());
    }

    /**
     * Reads the configuration from environment variables only, and hands over the warnings.
     *
     * @throws BadConfigException naming every problem at once
     */
    public static ClientConfig of(Map<String, String> environment, Consumer<Problem> warnings) {
        ConfigReader configReader = ConfigFiles.reader(ConfigFiles.load(environment), "environment");
        UnknownKeys.report(configReader, environment);
        SettingsReader reader = new SettingsReader(configReader);
        String clusterId = configReader.origin("raft.cluster-id").isPresent() ? reader.clusterId() : "";
        String group = configReader.origin("raft.group").isPresent() ? reader.group() : "";
        ClientSettings settings = reader.client();
        reader.checkTls();
        UnknownKeys.warnOfVariables(configReader, environment);
        DoubtfulValues.check(configReader);
        configReader.warnings().forEach(warnings);
        configReader.throwIfInvalid();
        return new ClientConfig(clusterId, group, new TreeMap<>(), settings, configReader.config());
    }

    /** Does {@link #of} for a client on HTTP. The result may lack the defaults that this client does not need. */
    public static ClientConfig ofHttp(Map<String, String> environment, Consumer<Problem> warnings) {
        Optional<Config> known = HttpClientSettings.ofVariables(environment);
        if (known.isEmpty()) {
            return of(environment, warnings);
        }
        ConfigReader configReader = HttpClientSettings.reader(known.get());
        UnknownKeys.warnOfVariables(configReader, environment);
        DoubtfulValues.check(configReader);
        configReader.warnings().forEach(warnings);
        return new ClientConfig("", "", new TreeMap<>(), ClientSettings.of(known.get()), known.get());
    }

    /**
     * Reads the settings of an actor client.
     *
     * @param config a configuration with every {@code reference.conf}
     * @throws BadConfigException naming every problem at once
     */
    public static ClientSettings settingsOf(Config config) {
        ConfigReader configReader = ConfigFiles.reader(config, "configuration");
        ClientSettings settings = new SettingsReader(configReader).client();
        configReader.throwIfInvalid();
        return settings;
    }

    /** Returns whether {@code raft.tls.enabled} or a secret is set. */
    public boolean speaksTls() {
        return PekkoSettings.isTls(config);
    }

    /** Returns this configuration with another {@code raft.client.timeout}. */
    public ClientConfig within(Duration timeout) {
        Config changed = config.withValue(
                "raft.client.timeout", ConfigValueFactory.fromAnyRef(timeout.toMillis() + " ms", "--timeout"));
        return new ClientConfig(clusterId, group, members, ClientSettings.of(changed), changed);
    }
}
