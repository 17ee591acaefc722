package io.balsa.typed.effect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Describes the records that the effects of a machine hold, so that a failed test can say which one differs. */
@InternalApi
public final class EffectText {

    private EffectText() {}

    /** Returns each timer, each event that is kept, and each answer to a stashed command, under a name. */
    public static Map<String, String> of(SortedPairs pairs) {
        Map<String, String> texts = new TreeMap<>();
        pairs.iterate(KeyRange.ALL).forEachRemaining(pair -> add(pair.key(), pair.value(), texts));
        return texts;
    }

    private static void add(byte[] key, byte[] value, Map<String, String> texts) {
        if (key[0] == Keys.EVENT) {
            texts.put("event " + Keys.firstNumber(key), from(KeptEvents.recordIn(value), value));
        } else if (key[0] == Keys.ANSWER) {
            texts.put("answer to index " + Keys.firstNumber(key), from(Stash.REPLY_AT, value));
        } else if ((key[0] == Keys.TIMER || key[0] == Keys.DATED_TIMER)
                && key[MachineTimers.KIND_AT] == MachineTimers.OF_KEY) {
            String name = Keys.textIn(Arrays.copyOfRange(key, MachineTimers.KIND_AT + 1, key.length));
            long due = Keys.firstNumber(key);
            String when = key[0] == Keys.TIMER
                    ? "log time " + due
                    : Instant.ofEpochMilli(due).toString();
            texts.put("timer \"" + name + "\"", from(0, value) + " at " + when);
        }
    }

    private static String from(int start, byte[] value) {
        return new String(value, start, value.length - start, UTF_8);
    }
}
