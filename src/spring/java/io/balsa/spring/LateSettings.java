package io.balsa.spring;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.env.Environment;

/**
 * Stops the start when the cluster was named too late to count. Conditions choose the beans from the mode, in an AOT
 * build or early in the start. A {@code DynamicPropertyRegistrar} adds its properties after that, and even after the
 * beans that a web server needs have been created.
 */
final class LateSettings implements SmartInitializingSingleton {
    private static final List<String> OF_CLUSTER = Stream.concat(
                    BalsaProperties.IDENTITY.stream(), Stream.of(BalsaProperties.ENDPOINTS, "raft.group"))
            .toList();

    private final Environment environment;

    /** Those of the starter's node or client; null when the application has its own. */
    private volatile BalsaProperties used;

    LateSettings(Environment environment) {
        this.environment = environment;
    }

    /** Returns the properties for the node or the client that is created now. */
    BalsaProperties read() {
        used = readUnlessOff();
        return used;
    }

    private BalsaProperties readUnlessOff() {
        BalsaProperties now = BalsaProperties.of(environment);
        if (now.mode() == Mode.OFF) {
            throw otherMode("Balsa's beans", now);
        }
        return now;
    }

    @Override
    public void afterSingletonsInstantiated() {
        BalsaProperties now = readUnlessOff();
        if (used != null && !isSameCluster(now)) {
            throw new StartFailure("The settings of the cluster came too late. Balsa had already started with the mode "
                    + name(used.mode()) + ", because a bean needed it early, such as a servlet filter. The settings are"
                    + " now:\n\n" + String.join("\n", now.describe(OF_CLUSTER))
                    + "\n\nSet them earlier: with @DynamicPropertySource in place of a DynamicPropertyRegistrar, or in"
                    + " an EnvironmentPostProcessor. Or give that bean an ObjectProvider of what it needs.");
        }
    }

    /** Compares the places of the settings, because a random folder or port is another one each time it is read. */
    private boolean isSameCluster(BalsaProperties now) {
        if (now.mode() != used.mode()) {
            return false;
        }
        return now.mode() == Mode.DEVELOPMENT
                || (now.describe(OF_CLUSTER).equals(used.describe(OF_CLUSTER))
                        && endpoints(now).equals(endpoints(used)));
    }

    private static Config endpoints(BalsaProperties properties) {
        return properties.config().withOnlyPath(BalsaProperties.ENDPOINTS);
    }

    /** @param chosen what the conditions have chosen */
    static StartFailure otherMode(String chosen, BalsaProperties now) {
        String mode = "balsa.mode=" + name(now.mode());
        String problem = "The settings ask for " + mode + ", but that comes too late: Spring has chosen " + chosen;
        if (AotDetector.useGeneratedArtifacts()) {
            return new StartFailure(problem + " in the AOT build, from the settings that it had then.\n\nBuild the"
                    + " application with " + mode + ", or start it without spring.aot.enabled. The other settings may"
                    + " still come at run time.");
        }
        return new StartFailure(problem + " earlier in the start. A DynamicPropertyRegistrar, for example, runs only"
                + " after that choice.\n\nSet " + mode + " in application.yml or in the properties of the test. The"
                + " other settings may still come from a registrar.");
    }

    private static String name(Mode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }
}
