package io.balsa.it.longrun;

import io.balsa.coordination.Coordination;
import io.balsa.history.HistoryLine;
import io.balsa.history.HistoryLine.Kind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A client of the long run with one operation at a time, on a thread of its own. */
abstract class Worker {
    final String name;
    final Coordination shared;
    final History history;
    final SplittableRandom random;
    private final int longestPauseMillis;

    /** What each worker is given. */
    record Setting(String name, Coordination shared, History history, SplittableRandom random) {}

    Worker(Setting setting, int longestPauseMillis) {
        this.name = setting.name();
        this.shared = setting.shared();
        this.history = setting.history();
        this.random = setting.random();
        this.longestPauseMillis = longestPauseMillis;
    }

    abstract void step() throws InterruptedException;

    /** Is called after the last step, when the faults are over. */
    void finish() throws InterruptedException {}

    final void work(BooleanSupplier over) throws InterruptedException {
        while (!over.getAsBoolean()) {
            pause();
            step();
        }
        finish();
    }

    final void pause() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(longestPauseMillis));
    }

    final HistoryLine call(Kind kind, String key, Supplier<Object> request, String... arguments) {
        return history.call(name, kind, key, List.of(arguments), request);
    }

    /** Records a write that has no answer. */
    final HistoryLine put(String key, String value, Runnable request) {
        Supplier<Object> answered = () -> {
            request.run();
            return "";
        };
        return call(Kind.PUT, key, answered, value);
    }
}
