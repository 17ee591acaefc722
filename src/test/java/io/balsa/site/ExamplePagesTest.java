package io.balsa.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages with longer examples show code that the build compiles and runs. */
final class ExamplePagesTest {
    @ParameterizedTest
    @CsvSource({
        "embedding.md, EmbeddingExampleTest, submit",
        "embedding.md, EmbeddingExampleTest, subscribe",
        "embedding.md, EmbeddingExampleTest, admin",
        "disk.md, EventLog, machine",
        "disk.md, ../it/api/DiskMachineIT, start",
        "disk.md, EventLogV2, second",
        "disk.md, SeenIds, bytes",
        "disk.md, EventLogTest, unit",
        "actors.md, ../pekko/MachineActorTest, store",
        "actors.md, ActorsExampleTest, worker",
        "actors.md, DeadJobReporter, reporter",
        "actors.md, ActorsExampleTest, test",
        "pekko.md, ../pekko/EventSubscribersTest, stream",
        "pekko.md, ../it/pekko/PekkoPageIT, start",
        "pekko.md, ../it/pekko/PekkoPageIT, actors",
        "pekko.md, ../it/pekko/PekkoPageIT, streams",
        "tutorial.md, Bank, bank",
        "tutorial.md, Teller, teller",
        "tutorial.md, BankV2, second",
        "tutorial.md, Counter, counter",
        "tutorial.md, WorkQueue, queue",
        "tutorial.md, WorkQueueTest, worker",
        "tutorial.md, DeadJobReporter, reporter",
        "events.md, WorkQueueTest, reader",
        "events.md, DeadJobTable, copy",
        "testing.md, BankSimulationTest, simulation",
        "testing.md, BankSimulationTest, upgrade",
        "testing.md, WorkQueueSimulationTest, simulation",
        "testing.md, WorkQueueKitTest, unit",
        "testing.md, BankClusterTest, cluster",
        "testing.md, BankClusterTest, upgrade",
        "testing.md, SingleNodeTest, single",
        "coordination.md, CoordinationExampleTest, overview",
        "coordination.md, CoordinationExampleTest, client",
        "coordination.md, CoordinationExampleTest, scheduler",
        "coordination.md, CoordinationExampleTest, values",
        "coordination.md, CoordinationExampleTest, stages",
        "coordination.md, Invoices, storage",
        "coordination.md, CoordinationExampleTest, shedlock"
    })
    void showsTheCodeThatRuns(String page, String file, String part) throws IOException {
        List<String> source = Files.readAllLines(Path.of("src/test/java/io/balsa/example", file + ".java"));
        int begin = index(source, "// begin " + part);
        int end = index(source, "// end " + part);
        String code = String.join("\n", source.subList(begin + 1, end)).stripIndent();

        assertThat(SitePages.read(page))
                .as(SitePages.writeExpected(page + "-" + Path.of(file).getFileName() + "-" + part, code))
                .contains("```java\n" + code.strip() + "\n```");
    }

    private static int index(List<String> source, String marker) {
        List<String> lines = source.stream().map(String::strip).toList();
        assertThat(lines).contains(marker);
        return lines.indexOf(marker);
    }
}
