package io.balsa.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which writes make the condition of a waiting query run again. */
final class ReadSetTest {
    private final Space space = new Space(BufferedStore.onHeap(), "");

    /** Returns whether a write has woken the condition. */
    private AtomicBoolean after(Consumer<StoreView> condition) {
        AtomicBoolean woken = new AtomicBoolean();
        read(condition)
                .onWrite(() ->
                        assertThat(woken.getAndSet(true)).as("woken before").isFalse());
        return woken;
    }

    private ReadSet read(Consumer<StoreView> condition) {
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
    void aWriteWakesExactlyTheConditionsThatHaveReadItsKey() {
        Random random = new Random(1);
        Supplier<String> anyKey = () -> Integer.toString(random.nextInt(81), 3);
        IdentityHashMap<AtomicBoolean, Predicate<String>> asleep = new IdentityHashMap<>();
        for (int round = 0; round < 2000; round++) {
            if (asleep.size() > 60) {
                space.wakeQueries();
                asleep.clear();
            }
            String key = anyKey.get();
            String from = anyKey.get();
            String to = from + anyKey.get();
            asleep.put(after(view -> view.get(bytes(key))), key::equals);
            asleep.put(
                    after(view -> view.range(bytes(from), bytes(to))),
                    other -> from.compareTo(other) <= 0 && other.compareTo(to) < 0);
            asleep.put(after(view -> view.withPrefix(bytes(key))), other -> other.startsWith(key));

            String written = anyKey.get();
            put(written);

            asleep.forEach((woken, hasRead) -> assertThat(woken.get()).isEqualTo(hasRead.test(written)));
            asleep.keySet().removeIf(AtomicBoolean::get);
        }
    }

    @Test
    void aRemovalCountsAndSoDoesARestore() {
        put("b");
        AtomicBoolean removed = after(view -> view.get(bytes("b")));
        AtomicBoolean restored = after(view -> List.of("c", "d").forEach(key -> view.get(bytes(key))));

        space.exchange(bytes("b"), null);
        assertThat(removed).isTrue();
        assertThat(restored).isFalse();

        space.assume(Space.Summary.EMPTY);
        assertThat(restored).isTrue();
    }

    @Test
    void aCrowdOfRangesWithoutACommonPrefixIsWokenAtOnceInsteadOfComparedWithEachWrite() {
        List<AtomicBoolean> crowd = Stream.generate(() -> after(view -> view.startingAt(bytes("x"))))
                .limit(1000)
                .toList();

        put("a");

        assertThat(crowd).allMatch(AtomicBoolean::get);
    }

    @Test
    void aCancelledWaitIsForgotten() {
        AtomicBoolean woken = new AtomicBoolean();
        read(view -> view.get(bytes("b"))).onWrite(() -> woken.set(true)).run();

        put("b");

        assertThat(woken).isFalse();
    }

    @Test
    void everyWriteCountsForAConditionThatReadsMuchOrReadsTheHeap() {
        AtomicBoolean many = after(view -> IntStream.range(0, 100).forEach(number -> view.get(bytes("k" + number))));
        AtomicBoolean heap = after(ReadSet::dependOnAll);

        put("k99");

        assertThat(many).isTrue();
        assertThat(heap).isTrue();
    }
}
