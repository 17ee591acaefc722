package io.balsa.architecture;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A reader finds a class by its name alone, and a package in one module. */
final class ModulesTest {
    private static final List<String> MODULES =
            List.of("client", "core", "rocksdb", "server", "pekko", "persistence", "spring", "testkit");

    private record Source(String module, String packageName, String name) {}

    @Test
    void noTwoClassesShareAName() throws IOException {
        assertThat(sources().stream().collect(groupingBy(Source::name)).values())
                .hasSizeGreaterThan(1000)
                .filteredOn(namesakes -> namesakes.size() > 1)
                .isEmpty();
    }

    @Test
    void onlyPublicClassesSplitAPackageBetweenModules() throws IOException {
        List<String> promised = Files.readAllLines(Path.of("src/test/api/classes.txt"));
        List<Source> all = sources();
        Map<String, Set<String>> ofPromised = modulesByPackage(all.stream()
                .filter(source -> promised.contains(source.packageName() + "." + source.name()))
                .toList());

        assertThat(modulesByPackage(all)).allSatisfy((name, modules) -> {
            if (modules.size() > 1) {
                assertThat(ofPromised.get(name))
                        .as("the modules with a public class in %s", name)
                        .isEqualTo(modules);
            }
        });
    }

    private static Map<String, Set<String>> modulesByPackage(Collection<Source> sources) {
        return sources.stream().collect(groupingBy(Source::packageName, mapping(Source::module, toSet())));
    }

    private static List<Source> sources() throws IOException {
        List<Source> sources = new ArrayList<>();
        for (String module : MODULES) {
            Path root = Path.of("src", module, "java");
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> Files.isRegularFile(file) && !file.endsWith("package-info.java"))
                        .map(file -> new Source(
                                module,
                                root.relativize(file.getParent()).toString().replace('/', '.'),
                                file.getFileName().toString().replace(".java", "")))
                        .forEach(sources::add);
            }
        }
        return sources;
    }
}
