package io.balsa.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which writes make the condition of a waiting query run again. */
final class ReadSetTest {
    private final Space space = new Space(BufferedStore.onHeap(), "");

    private ReadSet after(Consumer<StoreView> condition) {
        ReadSet reads = new ReadSet(space);
        return StoreCall.read(reads, 1, 0, view -> {
            condition.accept(view);
            return reads;
        });
    }

    private void put(String key) {
        space.exchange(bytes(key), new byte[1]);
    }

    private static byte[] bytes(String key) {
        return key.getBytes(UTF_8);
    }

    @Test
    void onlyAWriteToAKeyOrRangeThatWasReadCounts() {
        ReadSet key = after(view -> view.get(bytes("b")));
        ReadSet range = after(view -> view.range(bytes("m"), bytes("p")));

        for (String other : List.of("a", "b0", "l", "p")) {
            put(other);
            assertThat(key.isCurrent() && range.isCurrent()).as(other).isTrue();
        }

        put("b");
        assertThat(key.isCurrent()).isFalse();
        assertThat(range.isCurrent()).isTrue();
        put("o");
        assertThat(range.isCurrent()).isFalse();
    }

    @Test
    void aRemovalCounts() {
        put("b");
        ReadSet key = after(view -> view.get(bytes("b")));

        space.exchange(bytes("b"), null);

        assertThat(key.isCurrent()).isFalse();
    }

    @Test
    void aQueryThatHasMissedACheckDoesNotMissItsWrite() {
        ReadSet late = after(view -> view.get(bytes("b")));
        put("b");
        after(view -> view.get(bytes("x")));
        put("c");

        assertThat(late.isCurrent()).isFalse();
    }

    @Test
    void aWriteCountsAfterTooManyOthersAndSoDoesARestore() {
        ReadSet flooded = after(view -> view.get(bytes("b")));
        put("b");
        IntStream.range(0, 10_000).forEach(number -> put("c" + number));
        assertThat(flooded.isCurrent()).isFalse();

        ReadSet restored = after(view -> view.get(bytes("b")));
        put("c");
        space.assume(Space.Summary.EMPTY);
        assertThat(restored.isCurrent()).isFalse();
    }

    @Test
    void everyWriteCountsForAConditionThatReadsMuchOrReadsTheHeap() {
        ReadSet many = after(view -> IntStream.range(0, 100).forEach(number -> view.get(bytes("k" + number))));
        ReadSet heap = after(ReadSet::dependOnAll);

        put("k99");

        assertThat(many.isCurrent()).isFalse();
        assertThat(heap.isCurrent()).isFalse();
    }
}
