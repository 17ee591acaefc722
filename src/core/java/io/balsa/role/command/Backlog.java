package io.balsa.role.command;

import io.balsa.model.Entries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Urgency;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The requests that a leader has appended and not yet applied. The leader asks this class whether to accept another.
 *
 * <p>An entry cannot be taken back, so this is the last place where work can be dropped. The leader accepts only what
 * it can finish soon. So it works only for clients that still wait, and the renewal of a session finds a short queue.
 */
final class Backlog {
    /** The leader is busy if a new request would wait longer than this for its commit, or for the state machine. */
    private static final long LONGEST_WAIT = Duration.ofMillis(500).toNanos();

    /**
     * This many bytes can travel to the followers at the same time. Up to that amount, a slow commit is due to the
     * network and not to a queue, so the leader does not count as busy.
     */
    private static final long PIPELINE = 512 * 1024;

    /**
     * From this size in bytes on, the leader refuses a second copy of a message whose first copy it has not applied
     * yet. For a smaller message, appending the copy costs less than refusing it and receiving it again.
     */
    private static final long LARGE = 1024;

    /** The measured speed of the state machine is an average over about this many nanoseconds. */
    private static final double MEMORY = 2e9;

    private final Deque<Accepted> uncommitted = new ArrayDeque<>();
    private final Deque<Accepted> unapplied = new ArrayDeque<>();
    private final Set<Commands> large = new HashSet<>();
    private final Gaps gaps = new Gaps();
    private final Urgency urgency;

    private long uncommittedBytes;
    private long reservedBytes;

    /**
     * The index of the last accepted entry, that of the last applied one, and when the latter was seen, in nanoseconds.
     */
    private long acceptedIndex;

    private long appliedIndex;
    private long appliedAt;

    /**
     * For how many nanoseconds the state machine has recently had a queue, and how many entries it has applied in that
     * time. Both values decay, so that their ratio is the recent time for one entry.
     */
    private double busyNanos;

    private double entriesApplied;

    /** Identifies the commands of a message. */
    private record Commands(long session, long firstSequence, int count) {
        static Optional<Commands> of(ClientRequest request) {
            return request instanceof ClientRequest.Submit submit && submit.session() != 0
                    ? Optional.of(new Commands(submit.session(), submit.firstSequence(), submit.commands().length))
                    : Optional.empty();
        }
    }

    /** What the leader does with a request. */
    enum Verdict {
        ACCEPT,
        /** Accept it although the leader is busy, because it is urgent. */
        ACCEPT_IN_RESERVE,
        BUSY
    }

    /**
     * A request that the leader has appended.
     *
     * @param since when its entries were appended, or were seen to be committed, in nanoseconds
     * @param ahead the bytes that were not committed when it was appended, including its own
     * @param commands present only for a large message
     */
    private record Accepted(
            long last, long bytes, long since, long ahead, boolean inReserve, Optional<Commands> commands) {}

    Backlog(Urgency urgency) {
        this.urgency = urgency;
    }

    /** Moves the committed requests to the queue for the state machine, and forgets the applied ones. */
    void advance(long commitIndex, long applied, long now) {
        while (!uncommitted.isEmpty() && uncommitted.peekFirst().last() <= commitIndex) {
            Accepted first = uncommitted.removeFirst();
            uncommittedBytes -= first.bytes();
            unapplied.addLast(new Accepted(first.last(), first.bytes(), now, 0, first.inReserve(), first.commands()));
        }
        while (!unapplied.isEmpty() && unapplied.peekFirst().last() <= applied) {
            Accepted first = unapplied.removeFirst();
            reservedBytes -= first.inReserve() ? first.bytes() : 0;
            first.commands().ifPresent(large::remove);
        }
        measureMachine(applied, now);
    }

    /**
     * Updates the measured speed of the state machine. Only the time for which the oldest request has waited counts,
     * because only then was the machine certainly busy.
     */
    private void measureMachine(long applied, long now) {
        if (applied > appliedIndex) {
            long waited = unapplied.isEmpty() ? 0 : now - unapplied.peekFirst().since();
            double kept = MEMORY / (MEMORY + Math.abs(now - appliedAt));
            busyNanos = busyNanos * kept + (appliedIndex > 0 ? Math.min(waited, now - appliedAt) : 0);
            entriesApplied = entriesApplied * kept + (appliedIndex > 0 ? applied - appliedIndex : 1);
            appliedIndex = applied;
            appliedAt = now;
        }
    }

    /**
     * Estimates how long a new request would wait for the state machine: the age of the oldest waiting request, or the
     * length of the queue times the time for one entry, whichever is more. The age alone would let a whole burst in
     * whenever the queue has just run empty.
     */
    private long waitForMachine(long now) {
        long age = unapplied.isEmpty() ? 0 : now - unapplied.peekFirst().since();
        return Math.max(age, (long) ((acceptedIndex - appliedIndex) * busyNanos / Math.max(1, entriesApplied)));
    }

    /** @param full whether the leader has reached {@code raft.max-pending} */
    Verdict judge(ClientRequest request, boolean full, long now) {
        long forCommit = waitForCommit(now);
        long forMachine = waitForMachine(now);
        boolean busy = full
                || (uncommittedBytes > PIPELINE && forCommit > LONGEST_WAIT)
                || forMachine > LONGEST_WAIT
                || forCommit + forMachine >= timeout(request);
        if (request instanceof ClientRequest.Submit submit) {
            gaps.arrived(submit, now);
        }
        if (isUrgent(request)) {
            return !busy ? Verdict.ACCEPT : reservedBytes < Urgency.RESERVE ? Verdict.ACCEPT_IN_RESERVE : Verdict.BUSY;
        }
        if (!large.isEmpty() && Commands.of(request).filter(large::contains).isPresent()) {
            return Verdict.BUSY; // the client will get the answer to the first copy
        }
        return request instanceof ClientRequest.Submit submit
                ? inOrder(submit, busy, now)
                : busy ? Verdict.BUSY : Verdict.ACCEPT;
    }

    void add(ClientRequest request, Verdict verdict, Entries block, long now) {
        boolean inReserve = verdict == Verdict.ACCEPT_IN_RESERVE;
        Optional<Commands> commands = block.bytes() < LARGE ? Optional.empty() : Commands.of(request);
        commands.ifPresent(large::add);
        acceptedIndex = block.last().index();
        uncommittedBytes += block.bytes();
        reservedBytes += inReserve ? block.bytes() : 0;
        uncommitted.addLast(
                new Accepted(block.last().index(), block.bytes(), now, uncommittedBytes, inReserve, commands));
    }

    /**
     * Estimates how long a new request would wait for its commit. The estimate is the wait of the oldest request so
     * far, scaled by how many more bytes are ahead of a new request than were ahead of that one.
     */
    private long waitForCommit(long now) {
        Accepted oldest = uncommitted.peekFirst();
        if (oldest == null) {
            return 0;
        }
        double growth = (double) Math.max(uncommittedBytes, PIPELINE) / Math.max(oldest.ahead(), PIPELINE);
        return (long) ((now - oldest.since()) * growth);
    }

    /** Refuses the commands that would overtake refused ones of their session, which the client will send again. */
    private Verdict inOrder(ClientRequest.Submit submit, boolean busy, long now) {
        if (busy || gaps.wouldOvertake(submit)) {
            gaps.refused(submit, now);
            return Verdict.BUSY;
        }
        return Verdict.ACCEPT;
    }

    private boolean isUrgent(ClientRequest request) {
        return request instanceof ClientRequest.Submit submit
                ? urgency.isUrgent(submit.commands())
                : request instanceof ClientRequest.CloseSession;
    }

    /** Returns for how many nanoseconds the client will wait for the answer. */
    private static long timeout(ClientRequest request) {
        Optional<Long> millis = Optional.empty();
        if (request instanceof ClientRequest.Submit submit) {
            millis = submit.timeoutMillis();
        } else if (request instanceof ClientRequest.OpenSession open) {
            millis = open.timeoutMillis();
        }
        return millis.isPresent() ? TimeUnit.MILLISECONDS.toNanos(millis.get()) : Long.MAX_VALUE;
    }
}
