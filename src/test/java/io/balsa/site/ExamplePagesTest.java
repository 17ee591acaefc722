package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages with longer examples show code that the build compiles and runs. */
final class ExamplePagesTest {
    @ParameterizedTest
    @CsvSource({
        "../../../README.md, Tickets, machine",
        "embedding.md, EmbeddingExampleTest, submit",
        "disk.md, EventLogV2, second",
        "actors.md, ActorsExampleTest, worker",
        "pekko.md, ../pekko/EventSubscribersTest, stream",
        "persistence.md, CartTest, projection",
        "persistence.md, ../persistence/JdbcImportTest, import",
        "events.md, DeadJobTable, copy",
        "testing.md, BankUpgradeTest, upgrade",
        "testing.md, WorkQueueSimulationTest, simulation",
        "testing.md, WorkQueueKitTest, unit",
        "testing.md, BankClusterTest, cluster",
        "coordination.md, CoordinationExampleTest, scheduler",
        "coordination.md, CoordinationExampleTest, values",
        "coordination.md, CoordinationExampleTest, stages"
    })
    void showsTheCodeThatRuns(String page, String file, String part) throws IOException {
        List<String> source = Files.readAllLines(Path.of("src/test/java/io/balsa/example", file + ".java"));
        int begin = index(source, "// begin " + part);
        int end = index(source, "// end " + part);
        String code = String.join("\n", source.subList(begin + 1, end)).stripIndent();
        String name = Path.of(page).getFileName() + "-" + Path.of(file).getFileName() + "-" + part;

        assertThat(SitePages.read(page))
                .as(SitePages.writeExpected(name, code))
                .contains("```java\n" + code.strip() + "\n```");
    }

    /** A page shows a whole file in the reader's package, and without the tags of this build. */
    @ParameterizedTest
    @CsvSource({
        "tutorial.md, Bank",
        "tutorial.md, BankTest",
        "tutorial.md, Teller",
        "tutorial.md, BankV2",
        "state-machines.md, Auction",
        "shards.md, Wallets",
        "shards.md, WalletApp",
        "shards.md, MovingWallets",
        "tutorial.md, WorkQueue",
        "tutorial.md, Worker",
        "tutorial.md, Counter",
        "testing.md, BankSimulationTest",
        "disk.md, EventLog",
        "events.md, DeadJobPager",
        "actors.md, Drinks",
        "actors.md, DeadJobReporter",
        "pekko.md, Starts",
        "persistence.md, Cart",
        "persistence.md, CartRecoveryTest",
        "pekko.md, ShopSystem"
    })
    void showsTheWholeFile(String page, String file) throws IOException {
        String code = Files.readString(Path.of("src/test/java/io/balsa/example", file + ".java"))
                .replace("io.balsa.example", "com.shop")
                .replaceAll("(?m)^.*(@Tag\\(|api\\.Tag;).*\n", "");

        assertThat(SitePages.read(page)).contains("```java\n" + code + "```");
    }

    /** The distribution has these files, so their pages leave out the imports. */
    @ParameterizedTest
    @CsvSource({"../../../README.md, Orders", "actors.md, OrdersTest"})
    void showsTheClassOfAShippedFile(String page, String file) throws IOException {
        String code = Files.readString(Path.of("src/test/java/io/balsa/example", file + ".java"));

        assertThat(code.lines().count()).isLessThanOrEqualTo(50);
        assertThat(SitePages.read(page)).contains("```java\n" + code.substring(code.indexOf("class " + file)) + "```");
    }

    @Test
    void theReadmeShowsRealMethodsOfARole() throws IOException {
        String role = Files.readString(Path.of("src/core/java/io/balsa/role/Candidate.java"));

        assertThat(SitePages.block("README.md", "java", 1).split("\n\n"))
                .hasSize(2)
                .allSatisfy(method -> assertThat(role).contains(method.indent(4)));
    }

    private static int index(List<String> source, String marker) {
        List<String> lines = source.stream().map(String::strip).toList();
        assertThat(lines).contains(marker);
        return lines.indexOf(marker);
    }
}
