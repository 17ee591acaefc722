package io.balsa.kv;

import io.balsa.machine.SessionMachine;
import io.balsa.model.Bytes;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The keys whose values will be removed, at a log time or when a session ends. Only the next few, and a count for each
 * session, are outside the {@link KvTables}.
 */
final class Expiries {
    /** Sorts before all keys. */
    private static final byte[] NO_KEY = {};

    private static final int MOST_EARLIEST = 256;
    private static final int MOMENT_BYTES = 2 * Long.BYTES;

    private final SortedPairs.Mutable byKey;

    /** Those with a log time, the earliest first, then those with a session, which are together for each session. */
    private final SortedPairs.Mutable inOrder;

    private final Totals totals;

    /**
     * The first of those with a log time. An engine has to step over removed keys, so the schedule is searched only
     * when these have run out, and only from where they have ended.
     */
    private final NavigableSet<Expiry> earliest =
            new TreeSet<>(Comparator.comparingLong(Expiry::time).thenComparing(Expiry::key, Arrays::compareUnsigned));

    /** The last one for which {@link #earliest} is complete; empty when it has all. */
    private Optional<Expiry> completeUpTo = Optional.empty();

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
        static Expiry at(byte[] position) {
            return of(Arrays.copyOfRange(position, MOMENT_BYTES, position.length), position);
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
        private byte[] position() {
            return Bytes.join(moment(), key);
        }
    }

    Expiries(KvTables<? extends SortedPairs.Mutable> tables, Totals totals) {
        this.byKey = tables.expiries();
        this.inOrder = tables.schedule();
        this.totals = totals;
        if (totals.sizes().count() > 0) {
            findEarliest(NO_KEY);
        }
    }

    /**
     * Returns the time to live of a key as a {@link KvReply.Listed} has it. A value that is due has 1 ms, because it
     * stays until the next entry.
     *
     * @param byKey the table {@link KvTables#expiries}
     */
    static OptionalLong ttlOf(SortedPairs byKey, byte[] key, long now) {
        byte[] moment = byKey.find(key);
        if (moment == null) {
            return OptionalLong.empty();
        }
        Expiry expiry = Expiry.of(key, moment);
        return OptionalLong.of(expiry.session() != 0 ? 0 : Math.max(1, expiry.time() - now));
    }

    Totals totals() {
        return totals;
    }

    /** Adds an expiry. It replaces that of the same key. */
    void put(Expiry expiry) {
        remove(expiry.key());
        byKey.exchange(expiry.key(), expiry.moment());
        inOrder.exchange(expiry.position(), NO_KEY);
        count(expiry, 1);
        if (expiry.session() == 0
                && completeUpTo
                        .filter(last -> earliest.comparator().compare(expiry, last) > 0)
                        .isEmpty()) {
            earliest.add(expiry);
        }
        if (earliest.size() > MOST_EARLIEST) {
            earliest.pollLast();
            completeUpTo = Optional.of(earliest.last());
        }
    }

    void remove(byte[] key) {
        byte[] moment = totals.sizes().count() == 0 ? null : byKey.exchange(key, null);
        if (moment != null) {
            Expiry removed = Expiry.of(key, moment);
            inOrder.exchange(removed.position(), null);
            count(removed, -1);
            if (earliest.remove(removed) && earliest.isEmpty()) {
                completeUpTo.ifPresent(last -> findEarliest(last.position()));
            }
        }
    }

    private void count(Expiry expiry, int sign) {
        totals.sizes().changeExpiry(expiry.key(), expiry.moment(), sign);
        if (expiry.session() != 0) {
            totals.sessions().merge(expiry.session(), (long) sign, (had, more) -> had + more == 0 ? null : had + more);
        }
    }

    private void findEarliest(byte[] from) {
        byte[] firstOfSessions = Expiry.with(Long.MIN_VALUE, NO_KEY).position();
        Iterator<StoreView.Entry> found = inOrder.iterate(new KeyRange(from, Optional.of(firstOfSessions), false));
        while (earliest.size() < MOST_EARLIEST && found.hasNext()) {
            earliest.add(Expiry.at(found.next().key()));
        }
        completeUpTo = earliest.size() < MOST_EARLIEST ? Optional.empty() : Optional.of(earliest.last());
    }

    private Optional<Expiry> firstOf(long session, byte[] fromKey) {
        KeyRange all = KeyRange.withPrefix(Expiry.with(session, NO_KEY).position());
        return hasSession(session)
                ? first(new KeyRange(Expiry.with(session, fromKey).position(), all.to(), false))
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
                        last -> firstOf(session, Bytes.join(last.get().key(), new byte[1])))
                .map(expiry -> expiry.get().key());
    }

    /** Returns the earliest log time of an expiry, or {@link SessionMachine#NEVER}. */
    long next() {
        return earliest.isEmpty() ? SessionMachine.NEVER : earliest.first().time();
    }

    boolean hasSession(long session) {
        return !totals.sessions().isEmpty() && totals.sessions().containsKey(session);
    }

    /** Removes the expiries up to log time {@code now}, and passes their keys on in the same order on every server. */
    void takeUntil(long now, Consumer<byte[]> keys) {
        while (!earliest.isEmpty() && earliest.first().time() <= now) {
            byte[] key = earliest.first().key();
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
