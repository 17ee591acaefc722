package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The timers of a machine, sorted by the log time at which they are due. The end of a watched session is a timer that
 * is due at once, so that it waits whenever timers must.
 */
final class Timers {
    private static final byte OF_SESSION = 0;
    static final byte OF_KEY = 1;
    static final int KIND_AT = 1 + Long.BYTES;
    private static final int LONGEST_SHOWN_KEY = 100;
    private static final int MIGRATED_AT_ONCE = 1000;

    private final SortedPairs.Mutable pairs;
    private final EffectSummary summary;

    /**
     * A timer that has fired.
     *
     * @param session the one that has ended; 0 for a timer with a key
     */
    record Fired(long session, String key, byte[] timer) {
        /** Says which it is, for people to read. */
        String name() {
            String shown = key.substring(0, Math.min(key.length(), LONGEST_SHOWN_KEY));
            return session == 0 ? "the timer \"" + shown.replaceAll("\\p{Cc}", " ") + "\"" : "the end of a session";
        }
    }

    Timers(SortedPairs.Mutable pairs, EffectSummary summary) {
        this.pairs = pairs;
        this.summary = summary;
    }

    void start(String key, byte[] timer, long due) {
        cancel(key);
        byte[] id = Keys.bytesOf(key);
        pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, id), Keys.bytesOf(due));
        add(due, OF_KEY, id, timer);
    }

    void sessionEnded(long session, long now) {
        add(now, OF_SESSION, Keys.bytesOf(session), Keys.NO_VALUE);
    }

    private void add(long due, byte kind, byte[] id, byte[] timer) {
        pairs.exchange(keyOf(due, kind, id), timer);
        summary.nextTimer = Math.min(summary.nextTimer, due);
    }

    void cancel(String key) {
        byte[] id = Keys.bytesOf(key);
        byte[] due = pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, id), null);
        if (due != null) {
            remove(keyOf(Keys.lastNumber(due), OF_KEY, id));
        }
    }

    /** Removes the timer that is due first. There must be one. */
    Fired takeFirst() {
        Entry first = Keys.from(pairs, Keys.TIMER, summary.nextTimer).next();
        byte[] id = Arrays.copyOfRange(first.key(), KIND_AT + 1, first.key().length);
        remove(first.key());
        if (first.key()[KIND_AT] == OF_SESSION) {
            return new Fired(Keys.lastNumber(id), "", first.value());
        }
        pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, id), null);
        return new Fired(0, Keys.textIn(id), first.value());
    }

    /** Makes the timer that is due first due at a later time, and returns it. There must be one. */
    Fired postponeFirst(long due) {
        Fired first = takeFirst();
        if (first.session() == 0) {
            start(first.key(), first.timer(), due);
        } else {
            sessionEnded(first.session(), due);
        }
        return first;
    }

    private void remove(byte[] key) {
        pairs.exchange(key, null);
        if (Keys.firstNumber(key) == summary.nextTimer) {
            summary.nextTimer = Keys.first(Keys.from(pairs, Keys.TIMER, summary.nextTimer))
                    .map(next -> Keys.firstNumber(next.key()))
                    .orElse(NEVER);
        }
    }

    /**
     * Replaces the records of some timers. All of them may not fit into memory.
     *
     * @param from the key of the first pair, as the last call has returned it; empty to begin
     * @return the key to go on with; empty at the end
     */
    byte[] migrate(byte[] from, UnaryOperator<byte[]> migration) {
        KeyRange all = KeyRange.withPrefix(Keys.of(Keys.TIMER));
        List<Entry> page = new ArrayList<>();
        var rest = pairs.iterate(from.length == 0 ? all : new KeyRange(from, all.to(), false));
        while (rest.hasNext() && page.size() < MIGRATED_AT_ONCE) {
            page.add(rest.next());
        }
        byte[] next = Keys.first(rest).map(Entry::key).orElse(Keys.NO_VALUE);
        page.stream()
                .filter(timer -> timer.key()[KIND_AT] == OF_KEY)
                .forEach(timer -> pairs.exchange(timer.key(), migration.apply(timer.value())));
        return next;
    }

    private static byte[] keyOf(long due, byte kind, byte[] id) {
        return KeyRange.join(Keys.of(Keys.TIMER, due), Keys.of(kind, id));
    }
}
