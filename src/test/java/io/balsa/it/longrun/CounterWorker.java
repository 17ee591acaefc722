package io.balsa.it.longrun;

import io.balsa.history.HistoryLine;
import io.balsa.history.HistoryLine.Kind;

/** Increments a counter of its own. */
final class CounterWorker extends Worker {
    private volatile long acknowledged;

    CounterWorker(Setting setting) {
        super(setting, 400);
    }

    String key() {
        return "counter/" + name;
    }

    /** Returns the newest sum. Any thread may call it. */
    long acknowledged() {
        return acknowledged;
    }

    @Override
    void step() {
        HistoryLine line = call(Kind.INCREMENT, key(), shared.counter(key())::increment);
        if (line.isDone()) {
            acknowledged = Long.parseLong(line.value());
        }
    }
}
