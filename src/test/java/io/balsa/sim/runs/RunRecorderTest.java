package io.balsa.sim.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.sim.plan.FaultKind;
import io.balsa.sim.plan.FaultProfile;
import io.balsa.sim.plan.RunPlan;
import io.balsa.sim.plan.RunReduction;
import io.balsa.sim.plan.RunResult;
import io.balsa.sim.runtime.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recording does not change a run, and a recording shows what happened. */
@Tag("slow-4")
final class RunRecorderTest {
    private static final RunReduction SHORT = new RunReduction(Set.of(), Set.of(), Duration.ofSeconds(4));

    /** A plan with slow disks, crashes and partitions. */
    private static final RunPlan PLAN = LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> RunPlan.of(seed, FaultProfile.ALL, SHORT))
            .filter(RunRecorderTest::isRich)
            .findFirst()
            .orElseThrow();

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final long SAME = -1;

    private static Path recorded;
    private static List<JsonNode> lines;

    @TempDir
    private Path folder;

    @BeforeAll
    static void record(@TempDir Path place) throws IOException {
        recorded = place.resolve("seed.jsonl");
        assertThat(RunRecorder.of(PLAN, recorded)).isEmpty();
        lines = read(recorded);
    }

    private static boolean isRich(RunPlan plan) {
        return plan.runConditions().slowestSync().toMillis() >= 8
                && plan.plannedFaults().stream()
                        .map(RunPlan.PlannedFault::fault)
                        .toList()
                        .containsAll(List.of(FaultKind.CRASH, FaultKind.PARTITION));
    }

    @Test
    void recordingChangesNothing() throws IOException {
        RunResult plain = FaultRun.run(PLAN);
        RunResult[] same = new RunResult[1];
        Path file = folder.resolve("seed.jsonl");
        try (RunRecorder runRecorder = new RunRecorder(PLAN, file)) {
            runRecorder.run(() -> same[0] = FaultRun.run(PLAN, runRecorder::listenTo));
        }
        assertThat(same[0].hash()).isEqualTo(plain.hash());
        assertThat(same[0].counts()).hasToString(plain.counts().toString());
        assertThat(file).isNotEmptyFile();
    }

    @Test
    void aRecordingIsTheSameEachTime() throws IOException {
        Path again = folder.resolve("again.jsonl");
        assertThat(RunRecorder.of(PLAN, again)).isEmpty();
        assertThat(Files.mismatch(again, recorded)).isEqualTo(SAME);
        assertThat(Files.mismatch(RunRecorder.textFile(again), RunRecorder.textFile(recorded)))
                .isEqualTo(SAME);
    }

    @Test
    void everyLineIsAnEventInTheOrderOfTime() {
        JsonNode header = lines.get(0);
        assertThat(header.get("balsa-trace").asInt()).isEqualTo(1);
        assertThat(header.get("seed").asLong()).isEqualTo(PLAN.seed());
        long last = 0;
        Set<String> kinds = new HashSet<>();
        for (JsonNode line : lines.subList(1, lines.size())) {
            assertThat(line.get("t").asLong()).as("%s", line).isGreaterThanOrEqualTo(last);
            last = line.get("t").asLong();
            kinds.add(line.get("event").asText());
        }
        assertThat(kinds)
                .contains("started", "role", "send", "receive", "lost", "ballot", "append", "persisted", "commit")
                .contains("applied", "execute", "invoke", "answer", "fault", "crashed");
    }

    @Test
    void everythingRecordedIsDescribed() throws IOException {
        String page = Files.readString(Path.of("src/site/markdown/trace.md"));
        Set<String> words = new TreeSet<>();
        lines.forEach(line -> collect(line, words));

        assertThat(words)
                .hasSizeGreaterThan(50)
                .allSatisfy(word -> assertThat(page).contains("`" + word + "`"));
    }

    /** Collects the names of all fields, events and kinds of messages. */
    private static void collect(JsonNode node, Set<String> words) {
        node.properties().forEach(field -> {
            words.add(field.getKey());
            if (Set.of("event", "kind").contains(field.getKey())) {
                words.add(field.getValue().asText());
            }
        });
        node.forEach(inner -> collect(inner, words));
    }

    /**
     * A task that waits for its disk is ahead of virtual time: when a crash ends its process before, the rest of the
     * task has never happened.
     */
    @Test
    void aDeadServerRecordsNothing() {
        Map<String, Boolean> alive = new HashMap<>();
        Map<String, Long> commits = new HashMap<>();
        for (JsonNode line : lines) {
            String event = line.path("event").asText();
            String node = line.path("node").asText();
            if (event.equals("started") || event.equals("crashed")) {
                alive.put(node, event.equals("started"));
                commits.put(node, 0L);
            } else if (line.has("role")) {
                assertThat(alive).as("%s", line).containsEntry(node, true);
            }
            if (event.equals("commit")) {
                long index = line.get("last").get("index").asLong();
                assertThat(index).as("%s", line).isGreaterThan(commits.put(node, index));
            }
        }
        assertThat(commits).hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    void aFailedSeedEndsWithItsViolation() throws IOException {
        Path file = folder.resolve("failed.jsonl");
        Optional<Violation> failure;
        try (RunRecorder runRecorder = new RunRecorder(PLAN, file)) {
            failure = runRecorder.run(() -> FaultRun.run(PLAN, environment -> {
                runRecorder.listenTo(environment);
                environment.runtime().after(Duration.ofSeconds(3).toNanos(), () -> {
                    throw new Violation("Planted", "two leaders");
                });
            }));
        }
        List<JsonNode> lines = read(file);
        assertThat(lines.get(lines.size() - 1).get("what").asText()).contains("Planted: two leaders");
        List<String> text = Files.readAllLines(RunRecorder.textFile(file));
        assertThat(text).hasSize(lines.size() - 1);
        assertThat(text.get(text.size() - 1)).isEqualTo("    3000.000 ms  ══ Planted: two leaders");
        assertThat(failure.orElseThrow().getMessage()).contains(text.get(text.size() - 2));
    }

    private static List<JsonNode> read(Path file) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(JSON.readTree(line));
        }
        return lines;
    }
}
