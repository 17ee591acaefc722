package io.balsa.sim.sets;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The part of a program that writes, reads, scans, watches and locks in the key-value set. */
final class KeyUser {
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);

    private final SetProgram program;
    private final KeyHistory history;
    private final Consumer<String> onServed;
    private final Coordination shared;
    private final SharedMap map;

    /** @param onServed gets the group of each acknowledged put */
    KeyUser(SetProgram program, KeyHistory history, Consumer<String> onServed) {
        this.program = program;
        this.history = history;
        this.onServed = onServed;
        this.shared = Coordination.ofSet(program.connection(), SetRun.KEYS.name(), TIME_TO_LIVE);
        this.map = shared.map(KeyHistory.MAP);
    }

    void start() {
        program.loop("put", this::put);
        program.loop("increment", this::increment);
        program.loop("read", () -> program.random.nextInt(4) == 0 ? scan(any -> {}) : get());
        program.loop("lock", this::lock);
        KeyHistory.Watcher watcher = history.watcher(program);
        program.call(
                "watch",
                map.watchAllAsync(change -> program.checked(() -> watcher.onChange(change))),
                (watch, failure) -> assertThat(failure == null || !program.isRunning())
                        .as("a watch waits through an outage, but got %s", failure)
                        .isTrue());
    }

    private CompletionStage<?> put() {
        long put = history.beginPut();
        return program.call("put", map.putAsync(Long.toString(put), Long.toString(put)), (done, failure) -> {
            history.puts.end(put, failure);
            if (failure == null) {
                onServed.accept(SetRun.KEYS.group(KeyHistory.shardOf(put)));
            }
        });
    }

    private CompletionStage<?> increment() {
        String name = "counter" + program.random.nextInt(8);
        KeyHistory.Counter counter = history.counter(name);
        long call = counter.increments().begin();
        long before = counter.newest();
        return program.call("increment", shared.counter(name).incrementAsync(), (sum, failure) -> {
            counter.increments().end(call, failure);
            if (failure == null) {
                assertThat(sum)
                        .as("%s counts each increment once", name)
                        .isBetween(before + 1, counter.increments().notRefused());
                assertThat(counter.sums().add(sum))
                        .as("%s returns %s once", name, sum)
                        .isTrue();
            }
        });
    }

    private CompletionStage<?> get() {
        String key = history.puts.acknowledged().stream()
                .reduce((first, last) -> last)
                .map(Object::toString)
                .orElse("");
        return program.call("read", map.getAsync(key), (value, failure) -> {
            if (failure == null) {
                assertThat(value)
                        .as("a read sees an acknowledged put")
                        .isEqualTo(Optional.of(key).filter(any -> !key.isEmpty()));
            }
        });
    }

    CompletionStage<?> scan(Consumer<Set<Long>> onPuts) {
        Set<Long> before = history.puts.acknowledged();
        return program.call("scan", map.entriesAsync(), (entries, failure) -> {
            if (failure == null) {
                assertThat(putsIn(entries))
                        .as("a scan sees all acknowledged puts")
                        .containsAll(before);
                onPuts.accept(putsIn(entries));
            }
        });
    }

    private static Set<Long> putsIn(Map<String, String> entries) {
        return entries.values().stream().map(Long::valueOf).collect(Collectors.toCollection(TreeSet::new));
    }

    private CompletionStage<?> lock() {
        String name = "lock" + program.random.nextInt(2);
        return program.call("lock", shared.lock(name).acquireAsync(Duration.ofSeconds(3)), (held, failure) -> {
            if (failure == null) {
                history.onGrant(name, program, held);
                program.later(
                        program.random.nextInt(400),
                        () -> program.call("release", held.closeAsync(), (no, none) -> {}));
            }
        });
    }
}
