package io.balsa.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.Allotment;
import io.balsa.model.Configuration;
import io.balsa.model.DateStamp;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.RemovedSet;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.model.SkipCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An entry has the same encoding on the network and on every disk, as long as there are logs with such entries. The
 * number of its kind is the version.
 */
final class EntryFormatsTest {
    private static final int KIND_AT = 32;

    /** Payloads that a cluster writes only from a newer format level on, by that level. */
    private static final Map<Integer, List<Payload>> LATER = Map.of(
            Levels.SECOND,
            List.of(new Payload.Reconfigure(
                    Configuration.of(Map.of(NodeId.of("node-1"), "a1")).atFormatLevel(Levels.SECOND))),
            Levels.FOURTH,
            List.of(
                    new Payload.Verify(),
                    new Payload.Reconfigure(Configuration.of(Map.of(NodeId.of("node-1"), "a1"))
                            .atFormatLevel(Levels.FOURTH)
                            .with(new Decisions(1L << 33, 1L << 50, true, List.of(7L, 1L << 40))))),
            Levels.SIXTH,
            List.of(
                    new Payload.NoOp(Optional.of(new DateStamp(1L << 41, (1L << 41) + 5, 3_600_000, -7))),
                    new Payload.Reconfigure(Configuration.of(Map.of(NodeId.of("node-1"), "a1"))
                            .atFormatLevel(Levels.SIXTH)
                            .with(Decisions.NONE.skipping(7).with(new SkipCause(7, -3))))));

    /** All examples of one kind of entry at one level. */
    private record Kind(int level, int number, Entries entries) {
        String format() {
            return level == FormatLevel.FIRST ? "entry" : "level-" + level + "-entry";
        }
    }

    static List<Kind> kinds() {
        Map<Integer, List<Payload>> all = new TreeMap<>(LATER);
        List<LogEntry> first = FixedFolder.entries(new EntryId(1, 3));
        all.put(FormatLevel.FIRST, first.stream().map(LogEntry::payload).toList());
        List<Kind> kinds = new ArrayList<>();
        all.forEach((level, payloads) -> payloads.stream()
                .collect(Collectors.groupingBy(EntryFormatsTest::kind))
                .forEach((number, some) -> kinds.add(new Kind(level, number, block(some)))));
        return kinds;
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void isWrittenInOneWay(Kind kind) throws IOException {
        String advice = "write another encoding only from a new FormatLevel on, and go on reading this one";

        FormatExamples.check(kind.format(), kind.number(), kind.entries().toByteArray(), advice);
    }

    @Test
    void theLaterPayloadsComeBackFromTheirBytes() {
        LATER.values()
                .forEach(payloads -> assertThat(Entries.decode(block(payloads).toByteArray()))
                        .extracting(LogEntry::payload)
                        .isEqualTo(payloads));
    }

    /** The versions of state machines follow all other fields, and only when there are some. */
    @Test
    void aConfigurationNamesVersionsInOneWay() {
        Configuration plain =
                Configuration.of(Map.of(NodeId.of("node-1"), "a1")).atFormatLevel(Levels.FOURTH);
        Payload versioned = new Payload.Reconfigure(
                plain.with(Decisions.NONE.playing("b", 300).playing("a", 2)));
        Entries entries = block(List.of(versioned));
        byte[] bytes = entries.toByteArray();
        int without = block(List.of(new Payload.Reconfigure(plain))).toByteArray().length;

        assertThat(Arrays.copyOfRange(bytes, without, bytes.length)).containsExactly(2, 1, 'a', 2, 1, 'b', 0xAC, 2);
        assertThat(entries).extracting(LogEntry::payload).containsExactly(versioned);
    }

    @Test
    void anAllotmentAndRemovedSetsFollowAllThatOlderClientsRead() {
        Configuration plain = Configuration.NONE.atFormatLevel(Levels.SIXTH);
        Decisions decisions = Decisions.NONE
                .allotting(Optional.of(new Allotment(300, 5)))
                .with(Sharding.NONE.removing(List.of(new RemovedSet(new ShardSet("a", 2, 3), true))));

        byte[] bytes =
                block(List.of(new Payload.Reconfigure(plain.with(decisions)))).toByteArray();

        int without = block(List.of(new Payload.Reconfigure(plain))).toByteArray().length;
        assertThat(Arrays.copyOfRange(bytes, without, bytes.length))
                .containsExactly(0, 0, 0, 0, 0, 0, 0, 1, 0xAC, 2, 5, 1, 1, 'a', 2, 3, 1);
    }

    /** A client of 1.1.0 would fail on the count. */
    @Test
    void aSetOfMoreThanAHundredShardsFollowsAllThatOlderClientsRead() {
        Configuration plain = Configuration.of(Map.of(NodeId.of("n"), "h")).atFormatLevel(Levels.SIXTH);
        ShardLayout large = ShardLayout.founding(
                new ShardSet("a", 256, 3), Collections.nCopies(256, List.of(NodeId.of("n"))), new TreeMap<>());
        Payload placed = new Payload.Reconfigure(plain.with(Decisions.NONE.with(Sharding.NONE.placing(large))));

        byte[] bytes = block(List.of(placed)).toByteArray();

        int without = block(List.of(new Payload.Reconfigure(plain))).toByteArray().length;
        assertThat(Arrays.copyOfRange(bytes, without, bytes.length))
                .startsWith(0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 'a', 0x80, 2, 3);
        assertThat(Entries.decode(bytes).entry(1).payload()).isEqualTo(placed);
    }

    @Test
    void everyKindIsReadAndTried() throws IOException {
        List<Path> examples = FormatExamples.of(".*entry");

        assertThat(examples).hasSizeGreaterThanOrEqualTo(kinds().size());
        List<Class<?>> read = new ArrayList<>();
        for (Path example : examples) {
            Entries.decode(Files.readAllBytes(example))
                    .forEach(entry -> read.add(entry.payload().getClass()));
        }
        assertThat(read)
                .as("a new kind of entry needs an example: add one to LATER")
                .contains(Payload.class.getPermittedSubclasses());
    }

    private static int kind(Payload payload) {
        return block(List.of(payload)).toByteArray()[KIND_AT];
    }

    private static Entries block(List<Payload> payloads) {
        return Entries.of(IntStream.rangeClosed(1, payloads.size())
                .mapToObj(index -> new LogEntry(new EntryId(index, 3), 1_000_000 + index, payloads.get(index - 1)))
                .toList());
    }
}
