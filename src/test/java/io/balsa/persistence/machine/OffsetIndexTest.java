package io.balsa.persistence.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Inspection.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class OffsetIndexTest {
    private final JournalMachine machine = new JournalMachine();

    private void write(String id, long number, String... tags) {
        Optional<Payload> value = Optional.of(new Payload(20, "", new byte[1]));
        Entry event = new Entry(id, number, 7, "w", "", List.of(tags), value, Optional.empty());
        machine.applyInTest(new Append(0, List.of(event)));
    }

    private List<Long> red(long after, long through) {
        ReadIndex read = new ReadIndex(Kind.EVENTS, Index.TAG, "red", 0, Entry.SLICES - 1, after, through);
        return machine.queryInTest(read).items().stream().map(Stored::offset).toList();
    }

    @Test
    void aRangeMayBeginAndEndAnywhereInABlock() {
        LongStream.rangeClosed(1, 600).forEach(number -> write("ann", number, "red"));
        List<Long> limits = List.of(0L, 127L, 128L, 255L, 256L, 257L, 511L, 512L, 600L);

        for (long after : limits) {
            for (long through : limits) {
                assertThat(red(after, through))
                        .isEqualTo(LongStream.rangeClosed(after + 1, through)
                                .boxed()
                                .toList());
            }
        }
    }

    @Test
    void aDeletionKeepsTheOtherEntriesOfItsBlocks() {
        for (long number = 1; number <= 300; number++) {
            write("ann", number, "red");
            write("bob", number, "red");
        }

        machine.applyInTest(new DeleteEvents("ann", Long.MAX_VALUE));

        assertThat(red(0, Long.MAX_VALUE))
                .isEqualTo(LongStream.rangeClosed(1, 300).mapToObj(at -> 2 * at).toList());
    }

    @Test
    void anEventWithOneTagTwiceIsFoundOnce() {
        write("ann", 1, "red", "red");

        assertThat(red(0, Long.MAX_VALUE)).containsExactly(1L);
    }
}
