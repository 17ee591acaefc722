package io.balsa.spring;

import com.typesafe.config.ConfigObject;
import io.balsa.config.Settings;
import io.balsa.guard.GroupFolder;
import io.balsa.model.PeerAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

/**
 * Checks the members with which a node is about to found a cluster. Spring merges a map from all its sources, so the
 * members of a profile are added to those of {@code application.yml}, and do not replace them.
 */
final class Founders {
    private static final Logger LOG = LoggerFactory.getLogger(BalsaAutoConfiguration.class);
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[?::1]?");
    private static final int USUAL_CLUSTER = 3;

    /** The members that one property source names. */
    record Part(ConfigObject members, boolean file) {}

    private Founders() {}

    /**
     * Does nothing once the log has the members.
     *
     * @param parts in Spring's order of priority
     * @param isDevelopment {@code raft.development}
     * @throws StartFailure when one source seems meant to replace the members of others, or each instance on a platform
     *     would be a cluster of its own
     */
    static void check(Settings settings, List<Part> parts, boolean isDevelopment, Environment environment) {
        if (GroupFolder.of(settings, settings.group()).hasData()
                || settings.membership().join()) {
            return;
        }
        if (IntStream.range(0, parts.size())
                .anyMatch(index -> replaces(parts.get(index), parts.subList(index + 1, parts.size())))) {
            throw new StartFailure("One source of balsa.peers seems meant to replace another. But Spring merges them,"
                    + " so the new cluster would have all these members:\n\n" + describe(parts)
                    + "\n\nName the members in one place. If they differ by profile, take them out of the common file,"
                    + " and give each profile its own.");
        }
        if (parts.size() > 1 && !parts.get(0).members().keySet().equals(names(parts))) {
            LOG.warn(
                    "Spring has merged balsa.peers from several sources. The new cluster waits for all these"
                            + " members:\n{}",
                    describe(parts));
        }
        if (isAlone(settings) && !isDevelopment) {
            Platform.of(environment).ifPresent(platform -> {
                throw new StartFailure("The application would bootstrap a cluster of one at a loopback address, on "
                        + platform + ". Each instance with these settings would be a cluster of its own, and get every"
                        + " lock.\n\nName the members in balsa.peers or balsa.discovery. If there is never more than"
                        + " one instance, or this is a test, set balsa.development=on.");
            });
        }
    }

    /** A few more members, or new addresses for known ones, are an addition. So are one or two variables. */
    private static boolean replaces(Part part, List<Part> below) {
        Set<String> own = part.members().keySet();
        Set<String> others = names(below);
        long leftOut = others.stream().filter(name -> !own.contains(name)).count();
        return leftOut > 0
                && own.size() >= leftOut
                && !others.containsAll(own)
                && (part.file() || own.size() >= USUAL_CLUSTER);
    }

    private static boolean isAlone(Settings settings) {
        return settings.bootstrap().members().size() == 1
                && LOOPBACK.matcher(PeerAddress.parse(settings.address()).host())
                        .matches();
    }

    private static Set<String> names(List<Part> parts) {
        return parts.stream().flatMap(part -> part.members().keySet().stream()).collect(Collectors.toSet());
    }

    private static String describe(List<Part> parts) {
        Map<String, String> lines = new TreeMap<>();
        for (Part part : parts) {
            part.members()
                    .forEach((name, address) -> lines.putIfAbsent(
                            name, address.origin().description() + " " + name + " = " + address.unwrapped()));
        }
        return String.join("\n", lines.values());
    }
}
