package io.balsa.peers.interfaces;

import static io.balsa.peers.interfaces.Way.ACTORS;
import static io.balsa.peers.interfaces.Way.CLI;
import static io.balsa.peers.interfaces.Way.PLAIN_HTTP;

import java.util.List;
import java.util.Locale;

/** A feature, with its operation and the size of its small input. */
public enum Row {
    KEYS("put and get a value", 256, "B"),
    TRANSACTIONS("check one key and put some", 2, "keys"),
    SCANS("read all keys with a prefix", 10, "keys"),
    WATCHES("put a value, until a watcher has it", 256, "B"),
    LOCKS("acquire and release a lock with such a name", 20, "B"),
    TYPED("send a command, which replies with its text", 256, "B"),
    TIMERS("start timers of 1 ms, until a waiting query sees that they have fired", 1, "timers"),
    READERS("emit events, until a reader has them", 1, "events"),
    SUBSCRIBERS("put a value, until a subscriber has the command", 256, "B"),
    SETS("send the typed command to a set of four shards", 256, "B"),
    BACKUP("save a single node with 100 such values", 256, "B"),
    RESTORE("make a data folder of that backup", 256, "B"),
    IMPORT("overwrite keys from a file", 10, "keys"),
    JOURNAL("persist events of one entity", 1, "events");

    private final String operation;
    private final int small;
    private final String unit;

    Row(String operation, int small, String unit) {
        this.operation = operation;
        this.small = small;
        this.unit = unit;
    }

    /** Whether the interface offers the feature. */
    boolean has(Way way) {
        return switch (this) {
            case KEYS, LOCKS, TYPED, TIMERS, READERS, SETS -> true;
            case TRANSACTIONS, SCANS, WATCHES -> way != ACTORS;
            case SUBSCRIBERS -> way != PLAIN_HTTP;
            case BACKUP -> way == PLAIN_HTTP || way == CLI;
            case RESTORE, IMPORT -> way == CLI;
            case JOURNAL -> way == ACTORS;
        };
    }

    /** Whether the row needs a node of its own. A backup has the whole state, and over HTTP it allows no shards. */
    boolean needsOwnNode() {
        return this == BACKUP || this == RESTORE;
    }

    List<Integer> sizes() {
        return List.of(small, 100 * small);
    }

    String operation() {
        return operation;
    }

    String unit() {
        return unit;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
