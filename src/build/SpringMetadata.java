import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the file from which IDEs complete and explain the properties {@code balsa.*}, from the settings and comments
 * of {@code reference.conf}. The build of the starter runs it; its argument is the folder of the starter's classes.
 */
final class SpringMetadata {
    private static final Map<String, Object> HEALTH = Map.of(
            "name", "management.health.balsa.enabled",
            "type", "java.lang.Boolean",
            "description", "Whether Actuator's health includes Balsa.",
            "defaultValue", true);

    private SpringMetadata() {}

    public static void main(String[] arguments) throws IOException {
        Path classes = Path.of(arguments[0]);
        List<Map<String, Object>> properties = new ArrayList<>(List.of(HEALTH));
        for (String file : List.of("starter.conf", "reference.conf")) {
            Path settings = classes.resolve("io/balsa/spring").resolve(file);
            add("balsa", ConfigFactory.parseFile(settings.toFile()).getObject("raft"), properties);
        }
        Map<String, Object> modes = Map.of(
                "name",
                "balsa.mode",
                "values",
                Stream.of("auto", "node", "client", "development", "off")
                        .map(mode -> Map.of("value", mode))
                        .toList());
        String json = ConfigValueFactory.fromMap(Map.of("properties", properties, "hints", List.of(modes)))
                .render(ConfigRenderOptions.concise().setFormatted(true));
        Files.writeString(classes.resolve("META-INF/spring-configuration-metadata.json"), json);
    }

    private static void add(String path, ConfigObject section, List<Map<String, Object>> properties) {
        new TreeMap<>(section).forEach((key, value) -> {
            if (value instanceof ConfigObject inner && !inner.isEmpty()) {
                add(path + "." + key, inner, properties);
            } else {
                properties.add(property(path + "." + key, value));
            }
        });
    }

    private static Map<String, Object> property(String name, ConfigValue value) {
        String words = value.origin().comments().stream().map(String::strip).collect(Collectors.joining(" "));
        Map<String, Object> property = new TreeMap<>(Map.of("name", name, "type", type(value)));
        property.put("description", words.replaceAll("(?<![\\w./-])raft\\.(?=[a-z])", "balsa."));
        if (value.valueType() != ConfigValueType.NULL && value.valueType() != ConfigValueType.OBJECT) {
            property.put("defaultValue", isSwitch(value) ? value.unwrapped().equals("on") : value.unwrapped());
        }
        return property;
    }

    /** Durations and sizes are texts, because Balsa reads them and not Spring. */
    private static String type(ConfigValue value) {
        return switch (value.valueType()) {
            case OBJECT -> "java.util.Map<java.lang.String,java.lang.String>";
            case LIST -> "java.util.List<java.lang.String>";
            case NUMBER -> value.unwrapped() instanceof Double ? "java.lang.Double" : "java.lang.Long";
            case BOOLEAN -> "java.lang.Boolean";
            case STRING, NULL -> isSwitch(value) ? "java.lang.Boolean" : "java.lang.String";
        };
    }

    private static boolean isSwitch(ConfigValue value) {
        return "on".equals(value.unwrapped()) || "off".equals(value.unwrapped());
    }
}
