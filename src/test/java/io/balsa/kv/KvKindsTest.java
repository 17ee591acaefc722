package io.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KvCommand.Kind;
import io.balsa.model.FormatLevel;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Released operations keep their bytes and their format level, and no other operation gets a released level. */
final class KvKindsTest {

    private static final byte[] KEY = {0x0a};
    private static final byte[] VALUE = {0x0b};

    private static final Map<KvCommand, String> COMMANDS = Map.of(
            new KvCommand.Put(KEY, VALUE), "level 1: 0101000000010a0b",
            new KvCommand.Delete(KEY), "level 1: 01020a",
            new KvCommand.CompareAndSet(KEY, Optional.empty(), VALUE), "level 1: 0103000000010affffffff0b",
            new KvCommand.Increment(KEY, 2), "level 1: 0104000000010a0000000000000002",
            new KvCommand.Append(VALUE), "level 1: 01050b",
            new KvCommand.PutExpiring(KEY, 2, VALUE), "level 3: 0106000000010a00000000000000020b",
            new KvCommand.Transaction(
                            List.of(new KvCommand.Condition(KEY, Optional.of(VALUE))),
                            List.of(new KvCommand.Delete(KEY))),
                    "level 3: 010700000001000000010a000000010b000000010000000301020a",
            new KvCommand.PutKeepingExpiry(KEY, VALUE), "level 5: 0108000000010a0b");

    private static final Map<KvQuery, String> QUERIES = Map.of(
            new KvQuery.Get(KEY), "01100a",
            new KvQuery.Scan(KEY, Optional.empty(), 2), "0111000000010affffffff00000002",
            new KvQuery.Changes(KEY, true, 3, 2), "0112000000010a01000000000000000300000002",
            new KvQuery.ChangesInGeneration(new KvQuery.Changes(KEY, true, 3, 2), 4),
                    "0113000000010a010000000000000003000000020000000000000004",
            new KvQuery.ScanWithExpiry(new KvQuery.Scan(KEY, Optional.empty(), 2), 3),
                    "0114000000010affffffff0000000200000003");

    @Test
    void releasedOperationsKeepTheirBytesAndLevels() {
        COMMANDS.forEach((command, released) ->
                assertThat(text(firstLevelOf(command), command.encode())).isEqualTo(released));
        QUERIES.forEach((query, released) ->
                assertThat(HexFormat.of().formatHex(query.encode())).isEqualTo(released));
    }

    /** A released node would refuse a new command while a newer one applies it, and their states would differ. */
    @Test
    void everyCommandIsListedWithItsLevel() {
        assertThat(Kind.values())
                .as("list a new command, with a rule of a level that no release knows")
                .containsExactlyInAnyOrderElementsOf(
                        COMMANDS.keySet().stream().map(Kind::of).toList());
    }

    private static int firstLevelOf(KvCommand command) {
        return IntStream.rangeClosed(FormatLevel.FIRST, FormatLevel.NEWEST)
                .filter(level -> Kind.isKnown(command, new FormatLevel.Rules(level)))
                .findFirst()
                .orElseThrow();
    }

    private static String text(int level, byte[] encoded) {
        return "level " + level + ": " + HexFormat.of().formatHex(encoded);
    }
}
