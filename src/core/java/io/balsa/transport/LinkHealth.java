package io.balsa.transport;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Judges the link to one other process by the handshakes that Artery repeats among its messages, and that every living
 * process answers.
 *
 * <p>It counts ticks and not time, so a pause of this process counts against no other. A link that is unanswered for
 * some ticks is dialled again. If that turns out to be needless, or does not help, the number of ticks before the next
 * attempt doubles. That number is the link's patience.
 */
final class LinkHealth {
    static final int FIRST_PATIENCE = 3;
    static final int MOST_PATIENCE = 60;
    static final int PING_EVERY = 40;
    static final int FORGET_AFTER = 150;

    /**
     * The ticks after which a link whose handshake never completes is dialled again. Artery itself gives up a handshake
     * after as many seconds.
     */
    static final int LONGEST_HANDSHAKE = 20;

    /** The patience falls by one in this many ticks. */
    private static final int CALM = 10;

    /** A process that accepts a new connection within this many ticks was reachable, and only slow. */
    private static final int AT_ONCE = 2;

    /**
     * Artery marks an association as used shortly after the bytes of a response have arrived. A use within this time is
     * therefore no new request that awaits an answer.
     */
    private static final long READING = Duration.ofMillis(250).toNanos();

    private OptionalLong answeredAt = OptionalLong.empty();
    private long usedAt;
    private int patience = FIRST_PATIENCE;
    private int unanswered;
    private int askedInVain;
    private int unused;
    private long ticks;
    private boolean answeredSinceConnected;

    /** The tick at which connections that had worked were closed, until the next one is open. */
    private long redialledAt = Integer.MIN_VALUE;

    /** What to do with a link. */
    enum Verdict {
        KEEP,
        /** Close the connections to the process, so that Artery opens new ones. */
        REDIAL,
        /** Ask whether the process still lives. */
        PING,
        /** The process is dead, or not needed. */
        FORGET
    }

    /** A connection to the process has been opened. */
    void connected() {
        if (ticks - redialledAt < AT_ONCE) {
            growPatience(2 * patience);
        }
        redialledAt = Integer.MIN_VALUE;
        answeredSinceConnected = false;
        unanswered = 0;
        askedInVain = 0;
    }

    /** The connections to the process have been closed, as {@link Verdict#REDIAL} says. */
    void redialled() {
        if (answeredSinceConnected) {
            redialledAt = ticks;
        } else {
            growPatience(2 * patience);
        }
    }

    /** Returns whether answers are overdue, even if the patience is not used up. */
    boolean isUnanswered() {
        return unanswered >= FIRST_PATIENCE;
    }

    /**
     * Raises the patience toward this number of ticks. It at most doubles, because a long wait for an answer may have
     * been an outage and not slowness.
     */
    private void growPatience(int wanted) {
        patience = Math.max(patience, Math.min(wanted, Math.min(2 * patience, MOST_PATIENCE)));
    }

    /**
     * @param used see {@link io.balsa.platform.PekkoInternals.Peer#usedAt}
     * @param answered when bytes last arrived on the process's control connection, ns; empty if none is open
     * @param onlyAsks see {@link InboundConnection#onlyAsks}; such bytes show that the process lives, but not that the
     *     connections lead to it
     */
    Verdict tick(long used, OptionalLong answered, boolean onlyAsks) {
        ticks++;
        unused = used == usedAt ? unused + 1 : 0;
        usedAt = used;
        if (answered.isPresent() && !answered.equals(answeredAt)) {
            answeredAt = answered;
            answeredSinceConnected = true;
            askedInVain = onlyAsks ? askedInVain + 1 : 0;
            growPatience(2 * unanswered);
            unanswered = 0;
        } else if (answeredAt.isPresent() && used - answeredAt.getAsLong() > READING) {
            unanswered = Math.min(unanswered + 1, MOST_PATIENCE);
        }
        if (answered.isEmpty() && askedInVain > 0) {
            askedInVain++; // Artery ends its control connection when it gives up, and asks on another one
        }
        if (unanswered == 0 && ticks % CALM == 0) {
            patience = Math.max(patience - 1, FIRST_PATIENCE);
        }
        return verdict();
    }

    private Verdict verdict() {
        if (unused >= FORGET_AFTER) {
            return Verdict.FORGET;
        } else if (unused > 0 && unused % PING_EVERY == 0) {
            return Verdict.PING;
        }
        return unanswered >= patience || askedInVain >= LONGEST_HANDSHAKE ? Verdict.REDIAL : Verdict.KEEP;
    }
}
