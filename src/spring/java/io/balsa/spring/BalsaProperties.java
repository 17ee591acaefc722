package io.balsa.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/**
 * The properties {@code balsa.*} of an application, as the settings {@code raft.*} of Balsa. This class checks no
 * value: the node and the client do, and each value carries the place where the application has set it.
 *
 * @param mode what the application is to its cluster
 * @param config the settings that the application has set, without defaults
 */
record BalsaProperties(Mode mode, Config config) {
    /** The settings that make a node one particular member. An application with any of them is not in development. */
    static final List<String> IDENTITY =
            List.of("raft.cluster-id", "raft.node-id", "raft.peers", "raft.join", "raft.discovery", "raft.data-dir");

    private static final String MODE = "raft.mode";
    private static final String PEKKO = "raft.pekko";
    private static final String ENDPOINTS = "raft.client.endpoints";

    /**
     * The core's {@code reference.conf}, which the build copies beside this class, because the client without Pekko has
     * none. The two properties of the starter itself are added.
     */
    private static final ConfigObject KNOWN = ConfigFactory.parseResources(BalsaProperties.class, "reference.conf")
            .withFallback(ConfigFactory.parseResources(BalsaProperties.class, "starter.conf"))
            .getObject("raft");

    /**
     * Reads all property sources, in Spring's order of priority.
     *
     * @throws StartFailure when {@code balsa.mode} is wrong
     */
    static BalsaProperties of(Environment environment) {
        PropertySourcesPlaceholdersResolver placeholders = new PropertySourcesPlaceholdersResolver(environment);
        Config all = ConfigFactory.empty();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            all = all.withFallback(new SourceReader(source, placeholders).read(KNOWN));
        }
        Config settings = all.withoutPath(MODE).withoutPath(PEKKO);
        return new BalsaProperties(
                mode(all), all.hasPath(PEKKO) ? settings.withValue("pekko", all.getValue(PEKKO)) : settings);
    }

    private static Mode mode(Config all) {
        if (all.hasPath(MODE) && !all.getValue(MODE).unwrapped().equals("auto")) {
            String name = all.getValue(MODE).unwrapped().toString();
            return Stream.of(Mode.values())
                    .filter(mode -> mode.name().equals(name.toUpperCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(
                            () -> new StartFailure(all.getValue(MODE).origin().description() + " balsa.mode = \"" + name
                                    + "\" must be auto, node, client, development or off"));
        }
        if (all.hasPath(ENDPOINTS) && !all.getValue(ENDPOINTS).unwrapped().equals(List.of())) {
            return Mode.CLIENT;
        }
        return IDENTITY.stream().anyMatch(all::hasPath) ? Mode.NODE : Mode.DEVELOPMENT;
    }
}
