package io.balsa.it.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.site.SitePages;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A modular program runs with the {@code module-info.java} of the manual, and without its lines learns them. */
@Tag("slow-3")
final class ModulePathIT {
    private static final String OF_CORE = "(balsa-core|pekko-(?!http|parsing)|scala|config|ssl|"
            + "jackson-(?!module-scala)|slf4j|agrona|reactive|asn|lz4).*";

    /** These have no valid name as modules, so build tools put them on the class path. */
    private static final String UNNAMED = "(jackson-module-scala|paranamer).*";

    @TempDir
    private Path folder;

    @Test
    void aNodeRunsWithTheLinesOfTheManual() throws Exception {
        Shell.Result result = run(ofManual(), node(), jars(OF_CORE));

        assertThat(result.text()).as(result.err()).contains("Visit[at=1970-01-01T00:00:00Z, by=Optional[ann]]");
    }

    @Test
    void withoutThemTheFailureNamesLinesThatSuffice() throws Exception {
        String first = "open module shop { requires io.balsa.core; requires typesafe.config; %s }";

        String failure = run(first.formatted(""), node(), jars(OF_CORE)).err();

        assertThat(failure).contains("IncompatibleLibrariesException", "module-info.java: ", "requires org.slf4j;");
        String lines = failure.lines()
                .filter(line -> line.contains("module-info.java: "))
                .findFirst()
                .orElseThrow();
        String named = lines.substring(lines.indexOf(": requires") + 2);
        assertThat(ofManual()).contains(named.split("(?<=;) "));
        assertThat(run(first.formatted(named), node(), jars(OF_CORE)).text()).contains("Visit[");
    }

    @Test
    void theClientNeedsOnlyJacksonAndSlf4j() throws Exception {
        String version = Shell.HOME.getFileName().toString().substring("balsa-".length());
        Path client = Shell.HOME.resolveSibling("client").resolve("balsa-client-" + version + ".jar");
        String modules =
                client + File.pathSeparator + jars("(config|slf4j-api|jackson-(core|annotations|databind))-.*");
        String program = """
            io.balsa.client.Connection.open("http://127.0.0.1:%s").close();
            System.out.println("opened");
            """.formatted(Ports.free());
        String lines = "requires com.fasterxml.jackson.databind; requires org.slf4j;";

        Shell.Result without = run("module shop { requires io.balsa.client; }", program, modules);
        assertThat(without.err()).contains(lines);
        assertThat(without.text()).doesNotContain("opened");
        assertThat(run("module shop { requires io.balsa.client; " + lines + " }", program, modules)
                        .text())
                .contains("opened");
    }

    private String node() {
        return """
            var config = com.typesafe.config.ConfigFactory.parseString(\"""
                    raft { cluster-id = c, node-id = n, warmup = off, client.timeout = 1 m }
                    raft { data-dir = "%s", peers.n = "127.0.0.1:%s", membership.listen-before-founding = off }
                    \""");
            record Visit(java.time.Instant at, java.util.Optional<String> by) {}
            try (var raft = io.balsa.Raft.start(config, new io.balsa.kv.KeyValueMachine());
                    var client = io.balsa.client.Connection.open(config);
                    var shared = io.balsa.coordination.Coordination.of(client)) {
                var visits = shared.map("visits").as(Visit.class);
                visits.put("last", new Visit(java.time.Instant.EPOCH, java.util.Optional.of("ann")));
                System.out.println(visits.get("last").orElseThrow());
            }
            """.formatted(folder.resolve("data"), Ports.free());
    }

    private static String ofManual() throws IOException {
        return Pattern.compile("(?s)open module shop \\{.*?}")
                .matcher(SitePages.read("embedding.md"))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    private Shell.Result run(String descriptor, String statements, String modules) throws Exception {
        String main = "package shop; public class Main { public static void main(String[] a) { " + statements + " } }";
        String out = folder.resolve("classes").toString();
        List<String> sources = List.of(
                Files.writeString(folder.resolve("module-info.java"), descriptor)
                        .toString(),
                Files.writeString(folder.resolve("Main.java"), main).toString());
        int compiled = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(System.out, System.err, "-proc:none", "-p", modules, "-d", out, sources.get(0), sources.get(1));
        assertThat(compiled).isZero();
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String path = out + File.pathSeparator + modules;
        return Shell.run(java, "-XX:TieredStopAtLevel=1", "-p", path, "-cp", jars(UNNAMED), "-m", "shop/shop.Main");
    }

    private static String jars(String names) throws IOException {
        try (Stream<Path> all = Files.list(Shell.HOME.resolve("lib"))) {
            return all.filter(jar -> jar.getFileName().toString().matches(names))
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
