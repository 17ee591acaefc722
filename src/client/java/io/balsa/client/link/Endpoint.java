package io.balsa.client.link;

import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import java.time.Duration;

/**
 * One server from the view of a client. While the server answers, the client sends it requests. While it does not, the
 * client only probes it at a low rate, because Artery closes and reopens a connection only when it is idle.
 */
public abstract class Endpoint {
    /** The timeout of a request that the client never gives up. */
    public static final long NO_TIMEOUT = Long.MAX_VALUE;

    /** A server that has not answered a request for this long counts as silent. */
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

    /** Pauses between probes of a silent server. The last one is repeated. */
    private static final long[] PROBE = {
        Duration.ofMillis(100).toNanos(),
        Duration.ofMillis(150).toNanos(),
        Duration.ofMillis(450).toNanos(),
        Duration.ofMillis(700).toNanos()
    };

    /**
     * Shortest time between two restarts of the probe intervals. It is longer than all pauses together, so that the
     * longest pause takes place.
     */
    private static final long RESTART_INTERVAL = Duration.ofSeconds(3).toNanos();

    private static final long LONGEST_ALLOWANCE = Duration.ofSeconds(1).toNanos();

    private final String address;
    private boolean answering;
    private boolean foreign;
    private long heardAt = Long.MIN_VALUE;
    private boolean probed;
    private long probedAt;
    private boolean named;
    private long namedAt;
    private int unanswered;
    private int asked;
    private long allowance;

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

    public void heard(long now) {
        answering = true;
        heardAt = now;
        unanswered = 0;
    }

    /** Records how long the server has taken to carry out a request. */
    public void tookNanos(long nanos) {
        allowance = Math.min(Math.max(2 * nanos, allowance / 2), LONGEST_ALLOWANCE);
    }

    /**
     * Returns the nanoseconds after a request that do not count as silence: twice the time of its recent answers. If
     * many clients probed a server because it is busy, it would have no time left for their requests.
     */
    public long allowance() {
        return allowance;
    }

    /** Records whether the server belongs to another cluster. It then gets no requests. */
    public void foreign(boolean other) {
        foreign = other;
    }

    public boolean isForeign() {
        return foreign;
    }

    /** Records that the server has not answered in time. */
    public void fellSilent() {
        answering = false;
    }

    /**
     * Records that another server has named this one as the leader, so it is probably running again. If it was silent,
     * the client probes it at short intervals again. This happens only once in a while, because a dead connection is
     * closed only when it is idle.
     */
    void named(long now) {
        if (!answers(now) && (!named || now - namedAt >= RESTART_INTERVAL)) {
            named = true;
            namedAt = now;
            unanswered = 0;
        }
    }

    /**
     * Sends a request of about {@code bytes} bytes. Call it only for a server that answers.
     *
     * @param number what the answer repeats
     * @param timeout for how many more nanoseconds the caller waits for the answer, or {@link #NO_TIMEOUT}
     */
    public abstract void send(Target target, long number, Request request, long bytes, long timeout);

    /** Returns whether it is time for another probe. */
    public boolean mayBeProbed(long now) {
        return !probed || now - probedAt >= pause(now);
    }

    /** Records that the server is probed. */
    void probed(long now) {
        asked = probed && now - probedAt < RESET_AFTER ? asked + 1 : 0;
        probed = true;
        probedAt = now;
        unanswered++;
    }

    private long pause(long now) {
        boolean responsive = answers(now) || unanswered == 0;
        return responsive
                ? ASK << Math.min(Math.max(asked - SHORT_INTERVALS, 0), MOST_DOUBLINGS)
                : PROBE[Math.min(unanswered, PROBE.length) - 1];
    }

    @Override
    public String toString() {
        return address;
    }
}
