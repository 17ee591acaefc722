package io.balsa.role.command;

import io.balsa.protocol.ClientRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The gaps in the sequences of sessions: commands that a leader has refused, and that their clients will send again.
 * The session would ignore later commands until then, so the busy leader refuses those too, and spares their entries.
 * That concerns only clients that say which sequences they still wait for.
 */
final class Gaps {
    /**
     * How long the leader waits for the first refused message of a session to come again: a client's longest pause plus
     * a slow round trip. The wait needs a limit, because the client may have given the message up, and messages that it
     * made before then do not say so.
     */
    private static final long LONGEST_ABSENCE = Duration.ofSeconds(2).toNanos();

    /** The limit for the gaps of all sessions together. */
    private static final int MOST = 20_000;

    /** The gaps by session. The first session is the one that has had gaps for the longest time. */
    private final Map<Long, Missing> sessions = new LinkedHashMap<>();

    private int count;

    /** The gaps of one session; never empty. */
    private static final class Missing {
        /** The first sequence of each refused message. */
        private final NavigableSet<Long> sequences = new TreeSet<>();

        /** When the message with the lowest of these sequences last arrived, in nanoseconds. */
        private long seenAt;
    }

    /** Forgets the gaps that this message fills, that its client has given up, or that have not come again in time. */
    void arrived(ClientRequest.Submit submit, long now) {
        Missing missing = sessions.isEmpty() ? null : sessions.get(submit.session());
        if (missing == null) {
            return;
        }
        NavigableSet<Long> sequences = missing.sequences;
        count -= sequences.size();
        sequences.headSet(submit.firstUnacknowledged()).clear();
        if (!sequences.isEmpty() && sequences.first() == submit.firstSequence()) {
            missing.seenAt = now;
        }
        sequences.remove(submit.firstSequence());
        if (sequences.isEmpty() || now - missing.seenAt > LONGEST_ABSENCE) {
            sessions.remove(submit.session());
        } else {
            count += sequences.size();
        }
    }

    /** Returns whether a message that has {@link #arrived} would overtake a refused one. */
    boolean wouldOvertake(ClientRequest.Submit submit) {
        Missing missing = sessions.isEmpty() ? null : sessions.get(submit.session());
        return missing != null && isOrdered(submit) && missing.sequences.first() < submit.firstSequence();
    }

    /**
     * Records a refused message as a gap. Only the refusal of a session's first gap restarts the wait for it. If later
     * messages, which are refused just to keep the order, restarted it too, the refusals might never end.
     */
    void refused(ClientRequest.Submit submit, long now) {
        if (!isOrdered(submit)) {
            return;
        }
        Missing missing = sessions.computeIfAbsent(submit.session(), first -> new Missing());
        count += missing.sequences.add(submit.firstSequence()) ? 1 : 0;
        if (missing.sequences.first() == submit.firstSequence()) {
            missing.seenAt = now;
        }
        if (count > MOST) {
            count -= sessions.remove(sessions.keySet().iterator().next())
                    .sequences
                    .size();
        }
    }

    private static boolean isOrdered(ClientRequest.Submit submit) {
        return submit.session() != 0
                && submit.firstUnacknowledged() > 0
                && submit.firstUnacknowledged() <= submit.firstSequence();
    }
}
