package io.balsa.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reads Balsa's settings from one of Spring's property sources. It asks the source for each known setting, so Spring's
 * relaxed rules apply: {@code balsa.node-id}, {@code balsa.nodeId}, {@code BALSA_NODEID} and {@code BALSA_NODE_ID}. The
 * prefix {@code raft} works too, for {@code RAFT_NODE_ID}; where one source has both, {@code balsa} wins.
 */
final class SourceReader {
    private static final ConfigurationPropertyName BALSA = ConfigurationPropertyName.of("balsa");
    private static final ConfigurationPropertyName RAFT = ConfigurationPropertyName.of("raft");

    /** Kubernetes sets {@code BALSA_HTTP_PORT} to such an address when a Service has the name {@code balsa-http}. */
    private static final Pattern SERVICE_LINK = Pattern.compile("(tcp|udp|sctp)://.*");

    /** The other variables for a Service, such as {@code BALSA_PEERS_SERVICE_HOST}, as keys in a section. */
    private static final Pattern OF_SERVICE =
            Pattern.compile("(.*-)?(service-host|service-port(-.*)?|port-\\d+-(tcp|udp|sctp)-(proto|port|addr))");

    /** The name of a set of shards, and one of its keys in any of Spring's spellings. */
    private static final Pattern OF_SET = Pattern.compile("(.+)[.-](count|replicas|state[_-]?[mM]achine)");

    private static final String PEERS = "raft.peers";
    private static final List<String> BY_MEMBER = List.of(PEERS, "raft.http.peers");

    private final ConfigurationPropertySource source;
    private final PlaceholdersResolver placeholders;
    private final boolean variables;
    private Config config = ConfigFactory.empty();

    /** @param known the section {@code raft} with its defaults */
    SourceReader(ConfigurationPropertySource source, PlaceholdersResolver placeholders, ConfigObject known) {
        this.source = source;
        this.placeholders = placeholders;
        this.variables = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
        section(RAFT, "raft", known);
        section(BALSA, "raft", known);
    }

    Config config() {
        return config;
    }

    Optional<Founders.Part> members() {
        boolean file = source.getUnderlyingSource() instanceof OriginTrackedMapPropertySource;
        return map(PEERS).map(members -> new Founders.Part(members, file));
    }

    /** A variable has lost the case and the punctuation of a name. */
    Stream<String> exactNamesOfMembers() {
        return variables ? Stream.empty() : BY_MEMBER.stream().flatMap(this::keys);
    }

    /** Lets {@code BALSA_PEERS_NODE1} set the member {@code node-1} of another source, and not add one. */
    void spellMembersAs(List<String> exactNames) {
        if (variables) {
            BY_MEMBER.forEach(path -> keys(path)
                    .filter(name -> !exactNames.contains(name))
                    .forEach(name -> rename(path, name, exactNames)));
        }
    }

    private void rename(String path, String name, List<String> exactNames) {
        List<String> meant = exactNames.stream()
                .filter(exact -> uniform(exact).equals(uniform(name)))
                .distinct()
                .toList();
        if (meant.size() == 1) {
            ConfigObject members = config.getObject(path);
            config = config.withValue(path, members.withoutKey(name).withValue(meant.get(0), members.get(name)));
        }
    }

    private static String uniform(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    private Stream<String> keys(String path) {
        return map(path).stream().flatMap(members -> members.keySet().stream());
    }

    private Optional<ConfigObject> map(String path) {
        return config.hasPath(path) && config.getValue(path) instanceof ConfigObject map
                ? Optional.of(map)
                : Optional.empty();
    }

    private void section(ConfigurationPropertyName name, String path, ConfigObject known) {
        List<ConfigurationPropertyName> children = new ArrayList<>();
        known.forEach((key, value) -> {
            children.add(name.append(key));
            setting(name.append(key), path + "." + key, value);
        });
        if (known.isEmpty() || !isShared(name)) {
            descendants(name)
                    .filter(other ->
                            children.stream().noneMatch(child -> child.equals(other) || child.isAncestorOf(other)))
                    .forEach(other -> other(other, path, name.getNumberOfElements()));
        }
    }

    /**
     * Returns whether unknown names below this one may belong to others: those of the application below {@code raft},
     * variables such as {@code BALSA_HOME}, and the system properties of Balsa's tools and tests.
     */
    private boolean isShared(ConfigurationPropertyName name) {
        boolean system = source.getUnderlyingSource() instanceof PropertySource<?> own
                && own.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        return variables || RAFT.equals(name) || (system && BALSA.equals(name));
    }

    private void setting(ConfigurationPropertyName name, String path, ConfigValue known) {
        if (known instanceof ConfigList) {
            list(name, path);
        } else if (known instanceof ConfigObject section) {
            // A value in the place of a section is an error. But an empty section of YAML is an empty text.
            property(name).filter(own -> !text(own).isEmpty()).ifPresent(own -> set(path, text(own), own));
            section(name, path, section);
        } else {
            property(name).ifPresent(own -> set(path, text(own), own));
            if (!variables) {
                descendants(name).forEach(other -> other(other, path, name.getNumberOfElements()));
            }
        }
    }

    private void list(ConfigurationPropertyName name, String path) {
        Optional<ConfigurationProperty> first = property(name).or(() -> property(name.append("[0]")));
        if (first.isPresent()) {
            Binder binder = new Binder(List.of(source), placeholders);
            set(path, binder.bind(name, Bindable.listOf(String.class)).orElse(List.of()), first.get());
        } else {
            // A map, or a list that begins at [1], is passed on to be reported.
            descendants(name)
                    .filter(other -> !variables || other.isNumericIndex(name.getNumberOfElements()))
                    .forEach(other -> other(other, path, name.getNumberOfElements()));
        }
    }

    /**
     * Passes a name on that no default has: a member, a setting of Pekko, or a mistake, which Balsa then reports. The
     * name of a member is one key, whatever dots it has; in a variable, its underscores stand for hyphens.
     */
    private void other(ConfigurationPropertyName name, String path, int from) {
        List<String> elements = IntStream.range(from, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, Form.ORIGINAL))
                .toList();
        List<String> keys = keysBelow(path, elements);
        if (!variables || !OF_SERVICE.matcher(String.join("-", elements)).matches()) {
            property(name).ifPresent(own -> set(path + "." + ConfigUtil.joinPath(keys), text(own), own));
        }
    }

    private List<String> keysBelow(String path, List<String> elements) {
        String joined = String.join(variables ? "-" : ".", elements);
        Matcher ofSet = OF_SET.matcher(joined);
        if (path.equals("raft.shards") && ofSet.matches()) {
            return List.of(ofSet.group(1), ofSet.group(2).replaceAll("(?i)state.*", "state-machine"));
        }
        return path.endsWith(".peers") ? List.of(joined) : elements;
    }

    private Stream<ConfigurationPropertyName> descendants(ConfigurationPropertyName name) {
        return source instanceof IterableConfigurationPropertySource all
                ? all.stream().filter(name::isAncestorOf)
                : Stream.empty();
    }

    private Optional<ConfigurationProperty> property(ConfigurationPropertyName name) {
        return Optional.ofNullable(source.getConfigurationProperty(name))
                .filter(own -> !variables || !SERVICE_LINK.matcher(text(own)).matches());
    }

    /** YAML has turned {@code off} into false, but some settings take {@code off} beside a size or a name. */
    private String text(ConfigurationProperty property) {
        if (property.getValue() instanceof Boolean on) {
            return on ? "on" : "off";
        }
        return String.valueOf(placeholders.resolvePlaceholders(property.getValue()));
    }

    private void set(String path, Object value, ConfigurationProperty property) {
        String origin = property.getOrigin() == null
                ? "property " + property.getName()
                : property.getOrigin().toString();
        config = config.withValue(path, ConfigValueFactory.fromAnyRef(value, origin));
    }
}
