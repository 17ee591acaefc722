package io.balsa.it.longrun;

import io.balsa.coordination.SharedMap;
import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.SlotCheck;
import java.util.HexFormat;
import java.util.Random;

/**
 * Goes round its slots, reads each and overwrites it. So it reads values that have been through snapshots and faults.
 * They are large, and the history has only their versions.
 */
final class SlotWorker extends Worker {
    static final String DAMAGED = "damaged";

    private static final int SLOTS = 200;
    private static final int RANDOM_BYTES = 1000;

    private final SharedMap map = shared.map(SlotCheck.MAP);
    private long steps;

    SlotWorker(Setting setting) {
        super(setting, 800);
    }

    /** Returns the version in the value of a slot, or {@link #DAMAGED}. */
    static String versionIn(String key, String value) {
        String version = value.substring(0, Math.max(0, value.indexOf(' ')));
        return value.equals(valueOf(key, version)) ? version : DAMAGED;
    }

    private static String valueOf(String key, String version) {
        byte[] filling = new byte[RANDOM_BYTES];
        new Random((key + " " + version).hashCode()).nextBytes(filling);
        return version + " " + HexFormat.of().formatHex(filling);
    }

    @Override
    void step() {
        String key = name + "-" + steps % SLOTS;
        if (read(key)) {
            String version = Long.toString(++steps);
            put(SlotCheck.MAP + "/" + key, version, () -> map.put(key, valueOf(key, version)));
        }
    }

    @Override
    void finish() throws InterruptedException {
        for (int slot = 0; slot < SLOTS; slot++) {
            while (!read(name + "-" + slot)) {
                pause();
            }
        }
    }

    private boolean read(String key) {
        return call(
                        Kind.GET,
                        SlotCheck.MAP + "/" + key,
                        () -> map.get(key).map(value -> versionIn(key, value)).orElse(""))
                .isDone();
    }
}
