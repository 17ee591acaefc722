package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.coordination.Coordination;
import io.balsa.example.Teller;
import io.balsa.it.fixture.FirstAnswer;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.it.fixture.Shell;
import io.balsa.kv.KeyValueMachine;
import io.balsa.site.ShownOutput;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first programs that a user meets, in the README and in the tutorial, print what the pages say. */
final class ReadmeIT {
    @TempDir
    private Path folder;

    @Test
    void theProgramOfTheReadmeRunsAsItIsPrinted() throws Exception {
        int port = Ports.free();
        String program = block("README.md", "java", 0);
        Files.writeString(folder.resolve("Hello.java"), program.replace("8051", Integer.toString(port)));
        Files.createSymbolicLink(folder.resolve("conf"), Shell.HOME.resolve("conf"));
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("target")).resolve(Shell.HOME.getFileName()), Shell.HOME);

        try (Raft raft = Raft.start(node(port), new KeyValueMachine());
                Coordination shared = Coordination.of(raft)) {
            FirstAnswer.await(raft);
            shared.counter("visits").increment();
            Shell.Result result = Shell.run(
                    Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1"),
                    "sh",
                    "-c",
                    "cd \"$0\" && " + block("README.md", "sh", 1),
                    folder.toString());

            assertThat(result.text()).as(result.err()).isEqualToIgnoringNewLines("visit 2");
        }
        assertThat(program).hasLineCount(10);
    }

    @Test
    @Tag("long")
    void theBankOfTheTutorialSurvivesAKill() throws Exception {
        String printed = Pattern.compile("705\\d")
                .matcher(block("src/site/markdown/tutorial.md", "hocon", 0))
                .replaceAll(port -> Integer.toString(Ports.free()));
        String settings = printed + "raft.warmup = off\n";
        List<String> nodes = List.of("node-1", "node-2", "node-3");
        try (JavaPrograms programs = new JavaPrograms(folder)) {
            for (String node : nodes) {
                programs.start(node, Teller.class, ConfigFactory.parseString(settings + "raft.node-id = " + node));
            }
            for (String node : nodes) {
                programs.await(node, "paid true, ann has 59[789]");
            }

            programs.kill("node-2");
            programs.start("again", Teller.class, ConfigFactory.parseString(settings + "raft.node-id = node-2"));

            programs.await("again", "paid true, ann has 596");
            ShownOutput.check("tutorial.md", "node-3 com.shop.Teller", payment(programs, "node-1"));
            assertThat(SitePages.read("tutorial.md")).contains("`" + payment(programs, "again") + "`");
        }
    }

    private static String payment(JavaPrograms programs, String name) throws IOException {
        return programs.said(name).stream()
                .filter(line -> line.startsWith("paid"))
                .findFirst()
                .orElseThrow();
    }

    private Config node(int httpPort) {
        return ConfigFactory.parseMap(Map.of(
                "raft.cluster-id", "readme",
                "raft.warmup", "off",
                "raft.node-id", "node-1",
                "raft.data-dir", folder.toString(),
                "raft.http.embedded", "on",
                "raft.http.port", httpPort,
                "raft.peers.node-1", "127.0.0.1:" + Ports.free()));
    }

    private static String block(String page, String language, int number) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of(page)))
                .results()
                .toList()
                .get(number)
                .group(1);
    }
}
