package io.balsa.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.example.Teller;
import io.balsa.it.fixture.JavaPrograms;
import io.balsa.it.fixture.Ports;
import io.balsa.site.ShownOutput;
import io.balsa.site.SitePages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program of the tutorial prints what the page says. */
@Tag("slow-4")
final class TutorialIT {
    @TempDir
    private Path folder;

    @Test
    void theBankOfTheTutorialSurvivesAKill() throws Exception {
        String printed = Pattern.compile("705\\d")
                .matcher(SitePages.block("src/site/markdown/tutorial.md", "hocon", 0))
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
}
