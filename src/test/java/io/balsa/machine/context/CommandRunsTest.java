package io.balsa.machine.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandRunsTest {
    private static final int ENTRIES = 20_000;

    private final List<Long> bases = new ArrayList<>(List.of(0L));
    private final NavigableSet<Long> commands = new TreeSet<>(List.of(0L));
    private long written;

    /** The log is written up to 50 entries behind the applier, so a segment may begin among applied entries. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 10, 1000})
    void theLastCommandBeforeEachSegmentIsExactInLittleRoom(int oneCommandIn) {
        SplittableRandom random = new SplittableRandom(oneCommandIn);
        CommandRuns runs = new CommandRuns(this::bounds);
        for (long index = 1; index <= ENTRIES; index++) {
            if (random.nextInt(oneCommandIn) == 0) {
                commands.add(index);
                runs.add(index, index);
            }
            written = Math.max(0, index - 50);
            if (written > 0 && random.nextInt(1000) == 0) {
                bases.add(written);
            }
        }
        ByteWriter out = new ByteWriter();
        runs.write(out);
        byte[] saved = out.end();
        CommandRuns restored = new CommandRuns(this::bounds);
        restored.read(new ByteReader<>(saved, IllegalStateException::new), ENTRIES / 2);

        assertThat(saved).hasSizeLessThan(4096);
        assertThat(bases).hasSizeGreaterThan(10).allSatisfy(base -> {
            assertThat(runs.lastUpTo(base)).isEqualTo(commands.floor(base));
            assertThat(restored.lastUpTo(base))
                    .isBetween(commands.floor(Math.min(base, ENTRIES / 2)), commands.floor(base));
        });
    }

    private long[] bounds() {
        return LongStream.concat(bases.stream().mapToLong(Long::longValue), LongStream.of(written))
                .toArray();
    }
}
