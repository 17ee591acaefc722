package io.balsa.schedule;

import io.balsa.coordination.SharedMap;
import io.balsa.coordination.Watch;

/**
 * Two watches of one program share their queries, while a value counts up and one of them is closed. Each sees the
 * changes in order and without a gap, one at a time, and none after its close.
 */
final class WatchScenario {
    private static final int LAST = 4;

    private final Run run;
    private final FakeLeader leader = new FakeLeader();
    private final Program program = Program.of(leader);
    private final SharedMap map = program.shared().map("map");

    private final class Watcher {
        private volatile int seen = -1;
        private volatile boolean inListener;
        private volatile boolean closed;

        void onChange(SharedMap.Change change) {
            run.check(!inListener, "a listener is called by one thread at a time");
            inListener = true;
            int value = Integer.parseInt(change.value().orElseThrow());
            run.check(seen < 0 || value == seen + 1, "a watch has each change once and in order");
            seen = value;
            run.check(!closed, "no listener runs after the close");
            inListener = false;
        }

        void close(Watch watch) {
            run.promptly("close", watch::close);
            closed = true;
        }
    }

    WatchScenario(Run run) {
        this.run = run;
    }

    void play() throws Exception {
        map.put("key", "0");
        run.start("writer", () -> {
            for (int value = 1; value <= LAST; value++) {
                map.put("key", Integer.toString(value));
            }
        });
        run.start("brief watcher", this::watchBriefly);
        Watcher watcher = new Watcher();
        Watch watch = map.watch("key", watcher::onChange);
        run.joinAll();
        run.eventually(() -> watcher.seen == LAST, "a watch gets the last change");
        watcher.close(watch);
        program.close();
        leader.close();
    }

    private void watchBriefly() {
        Watcher watcher = new Watcher();
        Watch watch = map.watch("key", watcher::onChange);
        run.pause(20);
        watcher.close(watch);
        run.saw(watcher.seen == LAST ? "closed late" : "closed early");
    }
}
