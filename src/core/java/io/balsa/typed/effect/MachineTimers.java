package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.model.ByteWriter;
import io.balsa.model.Bytes;
import io.balsa.model.SkipCause;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The timers of a machine, sorted by the log time or the date at which they are due. The end of a watched session is a
 * timer that is due at once, so that it waits whenever timers must.
 */
final class MachineTimers {
    private static final byte OF_SESSION = 0;
    static final byte OF_KEY = 1;
    static final int KIND_AT = 1 + Long.BYTES;
    private static final int LONGEST_SHOWN_KEY = 100;
    private static final int MIGRATED_AT_ONCE = 1000;

    /** The log time of a timer that an operator has skipped. A version with a new handler fires it. */
    static final long SET_ASIDE = NEVER;

    private final SortedPairs.Mutable pairs;
    private final EffectSummary summary;

    /**
     * A timer that has fired.
     *
     * @param session the one that has ended; 0 for a timer with a key
     */
    record Fired(long session, String key, byte[] timer) {
        static Fired in(Entry pair) {
            byte[] id = Arrays.copyOfRange(pair.key(), KIND_AT + 1, pair.key().length);
            return pair.key()[KIND_AT] == OF_SESSION
                    ? new Fired(Keys.lastNumber(id), "", pair.value())
                    : new Fired(0, Keys.textIn(id), pair.value());
        }

        /** Returns the number by which a {@link SkipCause} names it. Logs keep it, so it must not change. */
        long hashIn(String machine) {
            byte[] all = new ByteWriter().text(machine).number(session).rest(Keys.bytesOf(key));
            return UUID.nameUUIDFromBytes(all).getMostSignificantBits() | 1;
        }

        /** Says which it is, for people to read. */
        String name() {
            String shown = key.substring(0, Math.min(key.length(), LONGEST_SHOWN_KEY));
            return session == 0 ? "the timer \"" + shown.replaceAll("\\p{Cc}", " ") + "\"" : "the end of a session";
        }
    }

    MachineTimers(SortedPairs.Mutable pairs, EffectSummary summary) {
        this.pairs = pairs;
        this.summary = summary;
    }

    void start(String key, byte[] timer, long due) {
        cancel(key);
        byte[] id = Keys.bytesOf(key);
        pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, id), Keys.bytesOf(due));
        add(due, OF_KEY, id, timer);
    }

    /** A date that has passed is due at the next entry, because a timer could otherwise start itself for ever. */
    void startAt(String key, byte[] timer, long date, long now) {
        if (summary.date.timeOf(date) <= now) {
            start(key, timer, now + 1);
            return;
        }
        cancel(key);
        byte[] id = Keys.bytesOf(key);
        pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, id), Keys.of(Keys.DATED_TIMER, date));
        pairs.exchange(keyOf(Keys.DATED_TIMER, date, OF_KEY, id), timer);
        summary.nextDatedTimer = Math.min(summary.nextDatedTimer, date);
    }

    void sessionEnded(long session, long due) {
        add(due, OF_SESSION, Keys.bytesOf(session), Keys.NO_VALUE);
    }

    private void add(long due, byte kind, byte[] id, byte[] timer) {
        pairs.exchange(keyOf(Keys.TIMER, due, kind, id), timer);
        summary.nextTimer = Math.min(summary.nextTimer, due);
    }

    void cancel(String key) {
        byte[] id = Keys.bytesOf(key);
        byte[] due = pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, id), null);
        if (due != null) {
            remove(keyOf(due.length == Long.BYTES ? Keys.TIMER : Keys.DATED_TIMER, Keys.lastNumber(due), OF_KEY, id));
        }
    }

    /** Removes the timer that is due first. There must be one. */
    Fired takeFirst() {
        return take(first());
    }

    private Entry first() {
        return all(summary.firstTimer() == summary.nextTimer ? Keys.TIMER : Keys.DATED_TIMER)
                .next();
    }

    private Iterator<Entry> all(byte clock) {
        return Keys.from(pairs, clock, clock == Keys.TIMER ? summary.nextTimer : summary.nextDatedTimer);
    }

    private Fired take(Entry pair) {
        Fired timer = Fired.in(pair);
        remove(pair.key());
        if (timer.session() == 0) {
            pairs.exchange(Keys.of(Keys.TIMER_BY_KEY, Keys.bytesOf(timer.key())), null);
        }
        return timer;
    }

    /** Makes the timer that is due first due at a later time, and returns it. There must be one. */
    Fired postponeFirst(long due) {
        return move(first(), due);
    }

    private Fired move(Entry pair, long due) {
        Fired timer = take(pair);
        if (timer.session() == 0) {
            start(timer.key(), timer.timer(), due);
        } else {
            sessionEnded(timer.session(), due);
        }
        return timer;
    }

    /** Sets aside one of the timers that are due, if it is among them. */
    void setAside(Predicate<Fired> isMeant, long now) {
        find(Keys.TIMER, now, isMeant)
                .or(() -> find(Keys.DATED_TIMER, summary.date.at(now), isMeant))
                .ifPresent(pair -> move(pair, SET_ASIDE));
    }

    private Optional<Entry> find(byte clock, long upTo, Predicate<Fired> isMeant) {
        return Keys.stream(all(clock))
                .takeWhile(pair -> Keys.firstNumber(pair.key()) <= upTo)
                .filter(pair -> isMeant.test(Fired.in(pair)))
                .findFirst();
    }

    static List<Entry> setAsideIn(SortedPairs pairs) {
        return Keys.stream(Keys.from(pairs, Keys.TIMER, SET_ASIDE)).toList();
    }

    /** Makes those timers due that were set aside, and would not fail in the same way again. */
    void resume(Predicate<byte[]> hasNewHandler) {
        setAsideIn(pairs).stream()
                .filter(pair -> hasNewHandler.test(pair.value()))
                .forEach(pair -> move(pair, summary.date.since()));
    }

    private void remove(byte[] key) {
        pairs.exchange(key, null);
        if (key[0] == Keys.TIMER && Keys.firstNumber(key) == summary.nextTimer) {
            summary.nextTimer = firstDue(Keys.TIMER);
        } else if (key[0] == Keys.DATED_TIMER && Keys.firstNumber(key) == summary.nextDatedTimer) {
            summary.nextDatedTimer = firstDue(Keys.DATED_TIMER);
        }
    }

    private long firstDue(byte clock) {
        return Keys.first(all(clock)).map(next -> Keys.firstNumber(next.key())).orElse(NEVER);
    }

    /** Replaces the record of each timer, a page at a time, because all of them may not fit into memory. */
    void migrate(UnaryOperator<byte[]> migration) {
        for (byte clock : new byte[] {Keys.TIMER, Keys.DATED_TIMER}) {
            Optional<KeyRange> rest = Optional.of(KeyRange.withPrefix(Keys.of(clock)));
            while (rest.isPresent()) {
                rest = migratePage(rest.get(), migration);
            }
        }
    }

    /** Returns the rest of the range. */
    private Optional<KeyRange> migratePage(KeyRange range, UnaryOperator<byte[]> migration) {
        List<Entry> page = new ArrayList<>();
        Iterator<Entry> rest = pairs.iterate(range);
        while (rest.hasNext() && page.size() < MIGRATED_AT_ONCE) {
            page.add(rest.next());
        }
        Optional<KeyRange> next = Keys.first(rest).map(pair -> new KeyRange(pair.key(), range.to(), false));
        page.stream()
                .filter(timer -> timer.key()[KIND_AT] == OF_KEY)
                .forEach(timer -> pairs.exchange(timer.key(), migration.apply(timer.value())));
        return next;
    }

    private static byte[] keyOf(byte clock, long due, byte kind, byte[] id) {
        return Bytes.join(Keys.of(clock, due), Keys.of(kind, id));
    }
}
