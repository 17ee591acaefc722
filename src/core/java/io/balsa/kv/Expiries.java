package io.balsa.kv;

import io.balsa.machine.SessionMachine;
import io.balsa.machine.Sized;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The keys whose values will be removed, at a log time or when a session ends. Other keys take no memory here. */
final class Expiries {
    private static final Comparator<Expiry> ORDER = Comparator.comparingLong(Expiry::time)
            .thenComparingLong(Expiry::session)
            .thenComparing(Expiry::key, Arrays::compareUnsigned);

    /** Sorts before all keys. */
    private static final byte[] NO_KEY = {};

    /** The heap of an expiry and its places in the collections, in bytes. */
    private static final int EXPIRY_BYTES = 240;

    private final Map<ByteBuffer, Expiry> byKey = new HashMap<>();

    /** Those with a log time, the earliest first, then those with a session, which are together for each session. */
    private final NavigableSet<Expiry> inOrder = new TreeSet<>(ORDER);

    private final Set<Long> sessions = new HashSet<>();
    private long bytes;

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
    }

    /** Adds an expiry. It replaces that of the same key. */
    void put(Expiry expiry) {
        remove(expiry.key());
        byKey.put(ByteBuffer.wrap(expiry.key()), expiry);
        inOrder.add(expiry);
        bytes += bytesOf(expiry.key());
        if (expiry.session() != 0) {
            sessions.add(expiry.session());
        }
    }

    void remove(byte[] key) {
        Expiry removed = byKey.isEmpty() ? null : byKey.remove(ByteBuffer.wrap(key));
        if (removed != null) {
            inOrder.remove(removed);
            bytes -= bytesOf(key);
            if (removed.session() != 0 && !hasSession(removed.session())) {
                sessions.remove(removed.session());
            }
        }
    }

    boolean has(byte[] key) {
        return byKey.containsKey(ByteBuffer.wrap(key));
    }

    /** Returns the sum of {@link #bytesOf} for all expiries. */
    long usedBytes() {
        return bytes;
    }

    /**
     * Returns an upper estimate of the heap of an expiry, which may have its own copy of the key. Replicas decide by
     * it, so it must not change.
     */
    static long bytesOf(byte[] key) {
        return EXPIRY_BYTES + Sized.ofArray(key.length);
    }

    /** Returns a view of the sessions that have a key. */
    Set<Long> sessions() {
        return sessions;
    }

    /** Returns the keys of a session, sorted. */
    Stream<byte[]> keysOf(long session) {
        return Stream.iterate(
                        inOrder.ceiling(Expiry.with(session, NO_KEY)),
                        expiry -> expiry != null && expiry.session() == session,
                        inOrder::higher)
                .map(Expiry::key);
    }

    /** Returns the earliest log time of an expiry, or {@link SessionMachine#NEVER}. */
    long next() {
        return inOrder.isEmpty() ? SessionMachine.NEVER : inOrder.first().time();
    }

    boolean hasSession(long session) {
        Expiry next = inOrder.isEmpty() ? null : inOrder.ceiling(Expiry.with(session, NO_KEY));
        return next != null && next.session() == session;
    }

    /** Removes the expiries up to log time {@code now}. Returns their keys, in the same order on every server. */
    List<byte[]> takeUntil(long now) {
        List<byte[]> keys = new ArrayList<>();
        while (next() <= now && next() < SessionMachine.NEVER) {
            keys.add(inOrder.first().key());
            remove(inOrder.first().key());
        }
        return keys;
    }

    /** Removes the expiries of a session. Returns their keys, in the same order on every server. */
    List<byte[]> takeOf(long session) {
        List<byte[]> keys = new ArrayList<>();
        while (hasSession(session)) {
            byte[] key = inOrder.ceiling(Expiry.with(session, NO_KEY)).key();
            keys.add(key);
            remove(key);
        }
        return keys;
    }

    /** Returns a copy of all expiries, in the same order on every server. */
    List<Expiry> all() {
        return List.copyOf(inOrder);
    }
}
