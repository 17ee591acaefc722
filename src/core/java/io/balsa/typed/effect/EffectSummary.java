package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;

import io.balsa.model.Bytes;
import io.balsa.store.SortedPairs;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** What is known of the effects without a search. It is one pair. Times are log times in milliseconds. */
final class EffectSummary {
    private static final byte[] KEY = Keys.of(Keys.SUMMARY);
    private static final byte[] EMPTY = new EffectSummary().encode();

    /** What the events, the answers, and all other pairs count towards the quota on the heap. */
    long eventBytes;

    long answerBytes;
    long otherBytes;

    /** When the first timer is due. */
    long nextTimer = NEVER;

    /** No timer fires before this time. */
    long timersWaitUntil;

    /** The timers that are due up to this time fire one at each entry, because an operator looks for one that fails. */
    long singlyUntil = -1;

    /** When the first stashed command or answer expires. */
    long nextExpiry = NEVER;

    long stashed;

    /** The position of the newest event, and how many have been emitted. */
    long newest;

    long emitted;

    /** The same for the newest event that no reader needs. */
    long releasedUpTo;

    long released;

    /** The position of the newest event whose pair is deleted, and when more are deleted. */
    long deletedUpTo;

    long nextDeletion = NEVER;

    /** -1 until the first reader is added. */
    long readers = -1;

    /** The date of the first timer that has one. It is stored with the next two, and only if one of them is in use. */
    long nextDatedTimer = NEVER;

    /** The parts of {@link #answerBytes} whose commands have found the stash full, and that were handed over. */
    long overflowBytes;

    long handedOverBytes;

    /** It is a pair of its own, because it seldom changes. */
    LogDate date = LogDate.UNKNOWN;

    static EffectSummary in(SortedPairs pairs) {
        byte[] stored = pairs.find(KEY);
        EffectSummary summary = new EffectSummary();
        if (stored != null) {
            summary.read(ByteBuffer.wrap(stored));
        }
        summary.date = LogDate.in(pairs);
        return summary;
    }

    /** Equal states must have equal pairs, so a summary of nothing is no pair. */
    void save(SortedPairs.Mutable pairs) {
        byte[] bytes = encode();
        pairs.exchange(KEY, Arrays.equals(bytes, EMPTY) ? null : bytes);
    }

    EffectSummary copy() {
        EffectSummary copy = new EffectSummary();
        copy.read(ByteBuffer.wrap(encode()));
        copy.date = date;
        return copy;
    }

    boolean isSame(EffectSummary other) {
        return Arrays.equals(encode(), other.encode());
    }

    boolean isEmpty() {
        return Arrays.equals(encode(), EMPTY);
    }

    long bytes() {
        return eventBytes + answerBytes + otherBytes;
    }

    /** Returns when the first timer of either kind is due. */
    long firstTimer() {
        return Math.min(nextTimer, date.timeOf(nextDatedTimer));
    }

    long nextDue() {
        return Math.min(Math.max(firstTimer(), timersWaitUntil), Math.min(nextExpiry, nextDeletion));
    }

    private byte[] encode() {
        byte[] always = Keys.bytesOf(
                eventBytes,
                answerBytes,
                otherBytes,
                nextTimer,
                timersWaitUntil,
                singlyUntil,
                nextExpiry,
                stashed,
                newest,
                emitted,
                releasedUpTo,
                released,
                deletedUpTo,
                nextDeletion,
                readers);
        return nextDatedTimer == NEVER && overflowBytes == 0 && handedOverBytes == 0
                ? always
                : Bytes.join(always, Keys.bytesOf(nextDatedTimer, overflowBytes, handedOverBytes));
    }

    private void read(ByteBuffer in) {
        eventBytes = in.getLong();
        answerBytes = in.getLong();
        otherBytes = in.getLong();
        nextTimer = in.getLong();
        timersWaitUntil = in.getLong();
        singlyUntil = in.getLong();
        nextExpiry = in.getLong();
        stashed = in.getLong();
        newest = in.getLong();
        emitted = in.getLong();
        releasedUpTo = in.getLong();
        released = in.getLong();
        deletedUpTo = in.getLong();
        nextDeletion = in.getLong();
        readers = in.getLong();
        if (in.hasRemaining()) {
            nextDatedTimer = in.getLong();
            overflowBytes = in.getLong();
            handedOverBytes = in.getLong();
        }
    }
}
