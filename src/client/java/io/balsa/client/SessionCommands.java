package io.balsa.client;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.model.MachineAddress;
import io.balsa.threads.Backoff;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * The commands of a {@link KeptSession}. Each gets a sequence, and is sent again until it has a final answer or the
 * session ends. The cluster applies them in the order of their sequences, so they are sent in that order. The session
 * calls this class under its lock, so this class never calls the session under its own.
 */
final class SessionCommands {
    /** The shortest pause before a repetition or a renewal. */
    static final long SHORTEST_MILLIS = 50;

    private static final Backoff RETRY = Backoff.ofMillis(SHORTEST_MILLIS, 400);

    /** A renewal without an answer is sent again this many times within the lifetime of the session. */
    private static final int RENEWAL_REPEATS = 6;

    private final KeptSession session;
    private final Transport transport;
    private final PendingFutures ofConnection;
    private final Timers timers;

    /** Commands without a final answer, by sequence. */
    private final TreeMap<Long, Sent> open = new TreeMap<>();

    /** The sequences to send now. One thread at a time sends them. */
    private final TreeSet<Long> due = new TreeSet<>();

    /** The sequences to send after the current pause. */
    private final TreeSet<Long> paused = new TreeSet<>();

    private boolean isSending;
    private long nextSequence = 1;

    /** Why the session has ended; empty while it has not. */
    private String reason = "";

    /** The attempts that have failed since the last answer. */
    private int failures;

    private String refusal = "";

    /**
     * A command and the future of its caller.
     *
     * @param insists whether the command is repeated even while the nodes refuse this client
     */
    private record Sent(byte[] command, CompletableFuture<Applied> future, boolean insists) {}

    SessionCommands(KeptSession session, ConnectionRuntime connection, Timers timers) {
        this.session = session;
        this.transport = connection.transport();
        this.ofConnection = connection.lifetime();
        this.timers = timers;
    }

    CompletionStage<Applied> submit(byte[] command, boolean insists) {
        return submit(command, insists, sequence -> {});
    }

    CompletionStage<Applied> submitRenewal() {
        return submit(MachineAddress.renewal(), true, this::repeatRenewal);
    }

    /**
     * Gives the command a sequence, sends it, and passes the sequence to {@code then}. An ordinary command waits behind
     * those that pause, because the cluster would refuse it without them.
     */
    private CompletionStage<Applied> submit(byte[] command, boolean insists, LongConsumer then) {
        CompletableFuture<Applied> future = new CompletableFuture<>();
        long sequence;
        synchronized (this) {
            if (!reason.isEmpty()) {
                future.completeExceptionally(new SessionLostException("the session has ended: " + reason));
                return future;
            }
            sequence = nextSequence++;
            open.put(sequence, new Sent(command, future, insists));
            (insists || paused.isEmpty() ? due : paused).add(sequence);
        }
        sendDue();
        then.accept(sequence);
        return future;
    }

    private void sendDue() {
        synchronized (this) {
            if (isSending) {
                return;
            }
            isSending = true;
        }
        for (Long next = takeDue(); next != null; next = takeDue()) {
            send(next);
        }
    }

    private synchronized Long takeDue() {
        isSending = !due.isEmpty();
        return due.pollFirst();
    }

    /**
     * Returns why the nodes have refused this client since the last answer, as text to append to the reason for a lost
     * session. It is usually empty.
     */
    synchronized String refusal() {
        return refusal;
    }

    synchronized void forgetFailures() {
        failures = 0;
        refusal = "";
    }

    /** Refuses all later commands, and returns the futures of those without an answer. */
    synchronized List<CompletableFuture<Applied>> end(String why) {
        reason = why;
        List<CompletableFuture<Applied>> unanswered =
                open.values().stream().map(Sent::future).toList();
        open.clear();
        return unanswered;
    }

    /**
     * Sends a renewal again and again until it is answered. The client's own repetitions would come too late for a
     * short session. Also, an answer extends the session from the time at which its copy was sent, so after an outage
     * only a recent copy leaves enough time for the next renewal.
     */
    private void repeatRenewal(long sequence) {
        session.after(TimeUnit.NANOSECONDS.toMillis(session.lifetime().toNanos() / RENEWAL_REPEATS), () -> {
            if (send(sequence)) {
                repeatRenewal(sequence);
            }
        });
    }

    /** Sends a command. Returns false, and sends nothing, if the command already has its final answer. */
    private boolean send(long sequence) {
        long sentAt = timers.nanos();
        Sent sent;
        long first;
        synchronized (this) {
            sent = open.get(sequence);
            if (sent == null) {
                return false;
            }
            first = open.firstKey();
        }
        transport.submitKept(
                session.id(),
                sequence,
                first,
                sent.command(),
                ofConnection.<Outcome<Applied>>tracked(outcome -> onOutcome(sequence, sentAt, outcome)));
        return true;
    }

    private void onOutcome(long sequence, long sentAt, Outcome<Applied> outcome) {
        if (outcome instanceof Outcome.Refused<Applied> refused) {
            onRefused(sequence, refused);
        } else if (outcome instanceof Outcome.Done<Applied> done) {
            if (session.renew(sentAt)) {
                settle(sequence).complete(done.value());
            }
        } else if (outcome instanceof Outcome.Unknown<Applied> unknown
                && unknown.appliedAt().isPresent()) {
            long index = unknown.appliedAt().getAsLong();
            if (session.renew(sentAt)) {
                settle(sequence).completeExceptionally(new AnswerTooLargeException(index, unknown.reason()));
            }
        } else {
            if (outcome instanceof Outcome.Unknown<Applied>) {
                markDoubtful(sequence);
            }
            sendAfterPause(sequence);
        }
    }

    /**
     * Notes that the command may have been applied. It is then repeated even while the nodes refuse this client,
     * because failing with that refusal would tell the caller that the command was not applied.
     */
    private synchronized void markDoubtful(long sequence) {
        open.computeIfPresent(sequence, (same, sent) -> new Sent(sent.command(), sent.future(), true));
    }

    private void sendAfterPause(long sequence) {
        long pause;
        synchronized (this) {
            failures = Math.min(failures + 1, Short.MAX_VALUE);
            pause = Math.min(
                    RETRY.nanos(failures, timers.nanos() ^ session.id()),
                    session.lifetime().toNanos() / 12);
            boolean isPausing = !paused.isEmpty();
            if (!open.containsKey(sequence) || !paused.add(sequence) || isPausing) {
                return;
            }
        }
        session.after(TimeUnit.NANOSECONDS.toMillis(pause), this::endPause);
    }

    private void endPause() {
        synchronized (this) {
            due.addAll(paused);
            paused.clear();
        }
        sendDue();
    }

    private void onRefused(long sequence, Outcome.Refused<Applied> refused) {
        if (refused.refusal().isOfClient() && outlasts(sequence, refused.reason())) {
            sendAfterPause(sequence);
            return;
        }
        switch (refused.refusal()) {
            case SESSION_EXPIRED -> session.abandon("the cluster has ended it");
            case SET_REMOVED -> session.abandon(refused.reason());
            case BEYOND_WINDOW -> sendAfterPause(sequence);
            case SETTLED -> settle(sequence).completeExceptionally(new OutcomeUnknownException(refused.reason()));
            default ->
                settle(sequence).completeExceptionally(new RefusedException(refused.refusal(), refused.reason()));
        }
    }

    /** Notes a refusal of the client, and returns whether the command is repeated all the same. */
    private synchronized boolean outlasts(long sequence, String why) {
        refusal = ": " + why;
        return open.containsKey(sequence) && open.get(sequence).insists();
    }

    /** Removes a command that has a final answer. */
    private synchronized CompletableFuture<Applied> settle(long sequence) {
        Sent sent = open.remove(sequence);
        return sent == null ? new CompletableFuture<>() : sent.future();
    }
}
