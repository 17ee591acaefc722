package io.balsa.client.link;

import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.threads.Backoff;
import java.time.Duration;

/**
 * One server from the view of a client. While the server answers, the client sends it requests. While it does not, the
 * client only probes it, less and less often.
 */
@InternalApi
public abstract class Endpoint {
    /** The timeout of a request that the client never gives up. */
    public static final long NO_TIMEOUT = Long.MAX_VALUE;

    /** A server that has not answered a request for this long, beyond its {@link #patience}, counts as silent. */
    public static final long SILENCE = Duration.ofMillis(500).toNanos();

    /**
     * After this time without a message a server may have been restarted, so it must answer a probe before it gets
     * requests.
     */
    static final long IDLE = Duration.ofSeconds(10).toNanos();

    /** Interval at which a server that answers is asked for the leader. It becomes longer with time. */
    static final long ASK = Duration.ofMillis(20).toNanos();

    /** Number of questions before the interval becomes longer. Most elections take less time. */
    private static final int SHORT_INTERVALS = 10;

    private static final int MOST_DOUBLINGS = 3;

    /** After this time without a question the interval is short again. */
    private static final long RESET_AFTER = Duration.ofSeconds(1).toNanos();

    /** During a long search for the leader, the interval is the duration of the search divided by this number. */
    private static final int PARTS_OF_SEARCH = 8;

    private static final long LONGEST_ASK = Duration.ofSeconds(1).toNanos();

    /** A search counts as interrupted, and begins anew, when a question comes this much later than its interval. */
    private static final long BREAK = Duration.ofMillis(400).toNanos();

    /** Pauses between probes of a silent server. */
    private static final Backoff PROBE = Backoff.ofMillis(125, 1000);

    /** The shortest time between two resets of those pauses to their shortest length. */
    private static final long RESTART_INTERVAL = Duration.ofSeconds(3).toNanos();

    private static final long LONGEST_ALLOWANCE = Duration.ofSeconds(1).toNanos();

    /** After this time without a command, faster queries shorten the {@link #roundTrip}. */
    private static final long ROUND_TRIP_KEPT = Duration.ofSeconds(5).toNanos();

    private final String address;
    private boolean answering;
    private boolean foreign;
    private boolean absent;
    private long heardAt = Long.MIN_VALUE;
    private boolean probed;
    private long probedAt;
    private boolean named;
    private long namedAt;
    private int unanswered;
    private long unansweredSince;
    private int asked;
    private long askingSince;
    private long allowance;
    private long roundTrip;
    private long loggedAt;
    private long probeTook;

    protected Endpoint(String address) {
        this.address = address;
    }

    public String address() {
        return address;
    }

    /** Returns whether the client need not probe the server: it is in this process, or its transport watches it. */
    public abstract boolean isLocal();

    /** Returns whether a request or its answer may be lost without notice. */
    public boolean losesMessages() {
        return true;
    }

    /** Names this server in messages for which it is the leader. */
    public String asLeader() {
        return "the leader at " + this;
    }

    /** Returns whether a message sent now will probably arrive. */
    public boolean answers(long now) {
        return !foreign && (isLocal() || (answering && now - heardAt < IDLE));
    }

    /** Returns when the client last received a message from it; {@link Long#MIN_VALUE} if never. */
    public long heardAt() {
        return heardAt;
    }

    public void onHeard(long now) {
        answering = true;
        heardAt = now;
        unanswered = 0;
    }

    /**
     * Records how long the server has taken to carry out a request.
     *
     * @param logged whether the request went through the log. Only those lengthen the round trip, because a query may
     *     be slow through its own work
     */
    public void tookNanos(long nanos, boolean logged, long now) {
        allowance = Math.min(Math.max(2 * nanos, allowance / 2), LONGEST_ALLOWANCE);
        probeTook = Math.min(probeTook, nanos);
        if (logged) {
            roundTrip = Math.max(nanos, roundTrip - roundTrip / 4);
            loggedAt = now;
        } else if (now - loggedAt > ROUND_TRIP_KEPT + roundTrip) {
            roundTrip = Math.max(Math.min(nanos, roundTrip), roundTrip - roundTrip / 4);
        }
    }

    /** Records how long the server has taken to answer a probe. */
    public void probeTookNanos(long nanos) {
        probeTook = nanos;
    }

    /** Returns the nanoseconds that the slowest of the recent commands has taken. */
    public long roundTrip() {
        return roundTrip;
    }

    /** Returns the nanoseconds for which a missing answer is no sign of a failure, because this server is slow. */
    public long patience() {
        return 2 * Math.max(roundTrip, probeTook);
    }

    /**
     * Returns by how many nanoseconds a probe is put off: twice the time of its recent answers, at most a second. If
     * many clients probed a server because it is busy, it would have no time left for their requests.
     */
    public long allowance() {
        return allowance;
    }

    /**
     * Returns the part of the {@link #allowance} that delay alone explains: twice the time of the last probe, and at
     * most {@link #SILENCE}. It is close to 0 for a server that is only busy with large requests.
     */
    public long allowanceForDelay() {
        return Math.min(allowance, Math.min(2 * probeTook, SILENCE));
    }

    /** Records whether the server belongs to another cluster. It then gets no requests. */
    public void setForeign(boolean other) {
        foreign = other;
    }

    /** Records whether the node lacks the shard of this client. It then only tells where the shard is. */
    public void setAbsent(boolean lacksShard) {
        absent = lacksShard;
    }

    public boolean isAbsent() {
        return absent;
    }

    public boolean isForeign() {
        return foreign;
    }

    /**
     * Returns whether a probe has had no answer for half of {@link #SILENCE}. Only then may the client give up a silent
     * server.
     */
    public boolean ignoresProbes(long now) {
        return unanswered > 0 && now - unansweredSince >= SILENCE / 2;
    }

    /** Records that the server has not answered in time. */
    public void fellSilent() {
        answering = false;
    }

    /**
     * Records that another server has named this one as the leader, so it is probably running again. If it was silent,
     * the client probes it at short intervals again. This happens only once in a while, because the client may be
     * the only one that cannot reach it.
     */
    public void onNamedAsLeader(long now) {
        if (!answers(now) && (!named || now - namedAt >= RESTART_INTERVAL)) {
            named = true;
            namedAt = now;
            askingSince = probedAt;
            unanswered = 0;
        }
    }

    /**
     * Sends a request of about {@code bytes} bytes. Call it only for a server that answers.
     *
     * @param number the request number, which the answer repeats
     * @param timeout for how many more nanoseconds the caller waits for the answer, or {@link #NO_TIMEOUT}
     */
    public abstract void send(Target target, long number, Request request, long bytes, long timeout);

    /** Returns whether it is time for another probe. */
    public boolean mayBeProbed(long now) {
        return !probed || now - probedAt >= pause(now);
    }

    /** Records that the server is probed. */
    public void probed(long now) {
        asked = probed && now - probedAt < RESET_AFTER ? asked + 1 : 0;
        askingSince = probed && now - probedAt < pause(now) + BREAK ? askingSince : now;
        probed = true;
        probedAt = now;
        owesAnswer(now);
    }

    /** Records a question that the server should answer at once. It does not delay the next probe. */
    public void owesAnswer(long now) {
        unansweredSince = unanswered == 0 ? now : unansweredSince;
        unanswered++;
    }

    private long pause(long now) {
        if (!answers(now) && unanswered > 0) {
            return PROBE.nanos(unanswered, probedAt);
        }
        long byCount = ASK << Math.min(Math.max(asked - SHORT_INTERVALS, 0), MOST_DOUBLINGS);
        long byTime = Math.min((probedAt - askingSince) / PARTS_OF_SEARCH, LONGEST_ASK);
        return Backoff.jittered(Math.max(byCount, byTime), probedAt);
    }

    @Override
    public String toString() {
        return address;
    }
}
