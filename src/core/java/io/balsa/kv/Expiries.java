package io.balsa.kv;

import io.balsa.machine.SessionMachine;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The keys whose values will be removed, at a log time or when a session ends. Only the next one, and a count for each
 * session, are outside the {@link KvTables}.
 */
final class Expiries {
    /** Sorts before all keys. */
    private static final byte[] NO_KEY = {};

    private static final int MOMENT_BYTES = 2 * Long.BYTES;

    private final SortedPairs.Mutable byKey;

    /** Those with a log time, the earliest first, then those with a session, which are together for each session. */
    private final SortedPairs.Mutable inOrder;

    private final Totals totals;

    /** The first of those with a log time. */
    private Optional<Expiry> next;

    /**
     * What is known of the expiries without reading them.
     *
     * @param sessions the number of keys of each session that has one
     */
    record Totals(KvSizes sizes, Map<Long, Long> sessions) {
        Totals() {
            this(new KvSizes(), new HashMap<>());
        }
    }

    /**
     * Says when the value of a key will be removed.
     *
     * @param time log time in milliseconds; {@link SessionMachine#NEVER} when it depends on a session
     * @param session the session whose end removes the value; 0 when it depends on the time
     */
    record Expiry(byte[] key, long time, long session) {

        static Expiry after(long ttlMillis, long now, byte[] key) {
            long latest = SessionMachine.NEVER - 1;
            return new Expiry(key, now + Math.min(ttlMillis, latest - now), 0);
        }

        static Expiry with(long session, byte[] key) {
            return new Expiry(key, SessionMachine.NEVER, session);
        }

        /** Reads a key of the schedule. */
        static Expiry at(byte[] place) {
            return of(Arrays.copyOfRange(place, MOMENT_BYTES, place.length), place);
        }

        private static Expiry of(byte[] key, byte[] moment) {
            ByteBuffer in = ByteBuffer.wrap(moment);
            return new Expiry(key, in.getLong() ^ Long.MIN_VALUE, in.getLong() ^ Long.MIN_VALUE);
        }

        /** Returns the time and the session as bytes that sort like these signed numbers. */
        private byte[] moment() {
            return ByteBuffer.allocate(MOMENT_BYTES)
                    .putLong(time ^ Long.MIN_VALUE)
                    .putLong(session ^ Long.MIN_VALUE)
                    .array();
        }

        /** Returns its key in the schedule. */
        private byte[] place() {
            return KeyRange.join(moment(), key);
        }
    }

    Expiries(KvTables<? extends SortedPairs.Mutable> tables, Totals totals) {
        this.byKey = tables.expiries();
        this.inOrder = tables.schedule();
        this.totals = totals;
        this.next = totals.sizes().count() == 0 ? Optional.empty() : firstTimed(NO_KEY);
    }

    Totals totals() {
        return totals;
    }

    /** Adds an expiry. It replaces that of the same key. */
    void put(Expiry expiry) {
        remove(expiry.key());
        byKey.exchange(expiry.key(), expiry.moment());
        inOrder.exchange(expiry.place(), NO_KEY);
        count(expiry, 1);
        if (expiry.session() == 0 && (next.isEmpty() || isBefore(expiry, next.get()))) {
            next = Optional.of(expiry);
        }
    }

    private static boolean isBefore(Expiry one, Expiry other) {
        return one.time() < other.time()
                || (one.time() == other.time() && Arrays.compareUnsigned(one.key(), other.key()) < 0);
    }

    void remove(byte[] key) {
        byte[] moment = totals.sizes().count() == 0 ? null : byKey.exchange(key, null);
        if (moment != null) {
            Expiry removed = Expiry.of(key, moment);
            inOrder.exchange(removed.place(), null);
            count(removed, -1);
            if (next.isPresent() && Arrays.equals(next.get().key(), key)) {
                next = firstTimed(removed.place());
            }
        }
    }

    private void count(Expiry expiry, int sign) {
        totals.sizes().changeExpiry(expiry.key(), expiry.moment(), sign);
        if (expiry.session() != 0) {
            totals.sessions().merge(expiry.session(), (long) sign, (had, more) -> had + more == 0 ? null : had + more);
        }
    }

    /** A search begins where the last one has ended, because an engine has to step over removed keys. */
    private Optional<Expiry> firstTimed(byte[] from) {
        return first(new KeyRange(
                from, Optional.of(Expiry.with(Long.MIN_VALUE, NO_KEY).place()), false));
    }

    private Optional<Expiry> firstOf(long session, byte[] fromKey) {
        KeyRange all = KeyRange.withPrefix(Expiry.with(session, NO_KEY).place());
        return hasSession(session)
                ? first(new KeyRange(Expiry.with(session, fromKey).place(), all.to(), false))
                : Optional.empty();
    }

    private Optional<Expiry> first(KeyRange range) {
        Iterator<StoreView.Entry> found = inOrder.iterate(range);
        return found.hasNext() ? Optional.of(Expiry.at(found.next().key())) : Optional.empty();
    }

    boolean has(byte[] key) {
        return totals.sizes().count() > 0 && byKey.find(key) != null;
    }

    /** Returns a view of the sessions that have a key. */
    Set<Long> sessions() {
        return totals.sessions().keySet();
    }

    /** Returns the keys of a session, sorted. */
    Stream<byte[]> keysOf(long session) {
        return Stream.iterate(
                        firstOf(session, NO_KEY),
                        Optional::isPresent,
                        last -> firstOf(session, KeyRange.join(last.get().key(), new byte[1])))
                .map(expiry -> expiry.get().key());
    }

    /** Returns the earliest log time of an expiry, or {@link SessionMachine#NEVER}. */
    long next() {
        return next.isEmpty() ? SessionMachine.NEVER : next.get().time();
    }

    boolean hasSession(long session) {
        return !totals.sessions().isEmpty() && totals.sessions().containsKey(session);
    }

    /** Removes the expiries up to log time {@code now}, and passes their keys on in the same order on every server. */
    void takeUntil(long now, Consumer<byte[]> keys) {
        while (next.isPresent() && next.get().time() <= now) {
            byte[] key = next.get().key();
            remove(key);
            keys.accept(key);
        }
    }

    /** Removes the expiries of a session, and passes their keys on in the same order on every server. */
    void takeOf(long session, Consumer<byte[]> keys) {
        Optional<Expiry> first = firstOf(session, NO_KEY);
        while (first.isPresent()) {
            byte[] key = first.get().key();
            remove(key);
            keys.accept(key);
            first = firstOf(session, key);
        }
    }
}
