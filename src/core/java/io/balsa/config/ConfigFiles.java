package io.balsa.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.balsa.config.file.Includes;
import io.balsa.config.file.ServiceLinks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Combines the layers of a configuration. From highest to lowest priority: environment variables, system properties,
 * the file with its includes, and every {@code reference.conf}.
 */
final class ConfigFiles {
    private static final String SERVICE_LINK = "the environment variable {} = {} is ignored: Kubernetes sets it for a"
            + " Service of that name. enableServiceLinks: false in the pod's spec keeps such variables away";

    private static final String SYNTAX = ". The file must be HOCON in UTF-8. Check the braces and quotation marks up to"
            + " this line, and in a path write / for each backslash";

    private ConfigFiles() {}

    /**
     * Returns all layers with a file that was {@linkplain #parse parsed}, resolved but not validated.
     *
     * @throws BadConfigException when the file refers to a value that is not set
     */
    static Config load(Config file, Map<String, String> environment) {
        return withDefaults(overrides(environment).withFallback(file));
    }

    /** Returns all layers except a file. */
    static Config load(Map<String, String> environment) {
        return withDefaults(overrides(environment));
    }

    /** Adds every {@code reference.conf} to a configuration and resolves it. */
    static Config withDefaults(Config config) {
        ClassPath.requireModules();
        try {
            return checkSections(
                    config.withFallback(ClassPath.unresolvedDefaults()).resolve());
        } catch (ConfigException unresolved) {
            throw bad(unresolved, "configuration");
        }
    }

    /** Checks that no section was replaced by a plain value, which would hide all its defaults. */
    private static Config checkSections(Config config) {
        Optional<ConfigValue> raft = ConfigReader.find(config, "raft");
        if (raft.isPresent() && raft.get().valueType() != ConfigValueType.OBJECT) {
            throw new BadConfigException(
                    List.of(Problem.at(raft.get().origin(), "raft  must be a section; reference.conf lists its keys")));
        }
        List<Problem> hidden = new ArrayList<>();
        requireDefaults(
                "raft", config.getObject("raft"), ClassPath.unresolvedDefaults().getObject("raft"), hidden);
        if (!hidden.isEmpty()) {
            throw new BadConfigException(hidden);
        }
        return config;
    }

    /**
     * Reports sections without their defaults. For example, {@code raft.http = on} hides all defaults of that section,
     * even if {@code raft.http.port} is set after it.
     */
    private static void requireDefaults(
            String path, ConfigObject section, ConfigObject defaults, List<Problem> problems) {
        Optional<String> gone = defaults.keySet().stream()
                .filter(key -> !section.containsKey(key))
                .sorted()
                .findFirst();
        gone.ifPresent(key -> problems.add(Problem.at(
                section.origin(),
                path + "  has no " + key + ", not even by default: a line that sets " + path
                        + " itself, and not a key in it, hides all its defaults; remove that line")));
        if (gone.isEmpty()) {
            defaults.forEach((key, inner) -> {
                if (inner instanceof ConfigObject below && section.get(key) instanceof ConfigObject own) {
                    requireDefaults(path + "." + key, own, below, problems);
                }
            });
        }
    }

    /** Returns a reader of a whole configuration, with the defaults of all libraries. */
    static ConfigReader reader(Config config, String source) {
        return new ConfigReader(config, ClassPath.defaults(), source);
    }

    private static Config overrides(Map<String, String> environment) {
        return environmentLayer(environment).withFallback(ConfigFactory.defaultOverrides());
    }

    private static Config environmentLayer(Map<String, String> environment) {
        List<String> keys = new ArrayList<>();
        for (String key : UnknownKeys.names(ClassPath.unresolvedDefaults().getObject("raft"))) {
            String name = ConfigReader.variable(key);
            String value = environment.get(name);
            if (value != null && ServiceLinks.isOne(name, value)) {
                LoggerFactory.getLogger(ConfigFiles.class).warn(SERVICE_LINK, name, value);
            } else {
                keys.add(key);
            }
        }
        return ProcessSettings.variables(keys, environment);
    }

    /** Returns a file with its includes, not resolved. */
    static Config parse(Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            String what = Files.exists(file) ? "not a file that can be read" : "no such file";
            throw new BadConfigException(List.of(new Problem(file.toString(), 0, what)));
        }
        Includes includes = new Includes();
        try {
            // The library finds included files in the same folder only when the path of the file has a folder.
            Config parsed = ConfigFactory.parseFile(
                    file.toAbsolutePath().toFile(),
                    ConfigParseOptions.defaults()
                            .setClassLoader(ClassPath.loader())
                            .setAllowMissing(false)
                            .appendIncluder(includes));
            if (!includes.missing().isEmpty()) {
                throw new BadConfigException(includes.missing().stream()
                        .map(include -> new Problem(file.toString(), 0, include))
                        .toList());
            }
            return requireUtf8(parsed);
        } catch (ConfigException notHocon) {
            throw bad(notHocon, file.toString());
        }
    }

    /** A short file in UTF-16 can be valid HOCON, with zeros in its keys. Nothing would read those. */
    private static Config requireUtf8(Config parsed) {
        parsed.root().forEach((key, value) -> {
            if (key.contains("\0")) {
                throw BadConfigException.of(value.origin(), "is not in UTF-8. Save it in that encoding");
            }
        });
        return parsed;
    }

    private static BadConfigException bad(ConfigException failure, String file) {
        if (failure.origin() == null) {
            return new BadConfigException(List.of(new Problem(file, 0, failure.getMessage())));
        }
        String text = failure.getMessage().replace(failure.origin().description() + ": ", "");
        String next = failure instanceof ConfigException.Parse ? SYNTAX : "";
        return new BadConfigException(List.of(Problem.at(failure.origin(), text + next)));
    }
}
