package io.balsa.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.InMemoryMachines.Asked;
import io.balsa.client.delivery.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A watch that reads a state of several parts, because its leader has lost the changes. */
final class WatchAfterGapTest extends TwoPrograms {
    private final SharedMap map = one.map("m");
    private final List<String> valuesOfFirst = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> lastKey = new CompletableFuture<>();
    private final AtomicReference<Asked> forPresent = new AtomicReference<>();
    private final CompletableFuture<Asked> forChanges = new CompletableFuture<>();

    /** The next leader has the changes that the first one lacked, and they are older than the first part. */
    @Test
    void aFailureBetweenThePartsBringsNoOlderValues() {
        cluster.intercept(this::holdQueryForChanges);
        Watch watch = map.watchAll(this::note);
        assertThat(forChanges).succeedsWithin(LONG);
        map.put("a", "old");
        map.put("a", "new");
        IntStream.range(0, 1000).forEach(number -> map.put("k" + number, "v"));
        map.put("z", "v");

        failNextQuery();
        forChanges.join().answer().accept(cluster.answer(forPresent.get().query()));

        assertThat(lastKey).succeedsWithin(LONG);
        assertThat(valuesOfFirst).containsExactly("new");
        watch.close();
    }

    /** The listener's first call would change the parts that are not read yet. */
    @Test
    void theCurrentValuesAreOfOneMoment() {
        IntStream.range(0, 1000).forEach(number -> map.put("k" + number, "v"));
        List.of("a", "z").forEach(key -> map.put(key, "old"));
        List<String> values = new CopyOnWriteArrayList<>();

        Watch watch = map.watchAll(change -> {
            if (values.isEmpty()) {
                List.of("a", "z").forEach(key -> map.put(key, "new"));
            }
            values.add(change.key() + "=" + change.value().orElseThrow());
        });

        assertThat(List.copyOf(values).subList(0, 1002)).contains("a=old", "z=old");
        watch.close();
    }

    private boolean holdQueryForChanges(Asked request) {
        if (request.atMost().isZero()) {
            forPresent.set(request);
            return false;
        }
        return forChanges.complete(request);
    }

    private void failNextQuery() {
        AtomicBoolean failed = new AtomicBoolean();
        cluster.intercept(request -> {
            boolean fails = !failed.getAndSet(true);
            if (fails) {
                request.answer().accept(new Outcome.Unavailable<>("the leader has failed"));
            }
            return fails;
        });
    }

    private void note(SharedMap.Change change) {
        if (change.key().equals("a")) {
            valuesOfFirst.add(change.value().orElseThrow());
        } else if (change.key().equals("z")) {
            lastKey.complete(null);
        }
    }
}
