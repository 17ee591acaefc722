package io.balsa.client.delivery;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/** One command or query, and the function that receives its outcome. */
@InternalApi
public final class Call {
    /** Bytes that a call takes besides its content: its objects in memory, and its overhead in a message. */
    public static final int OVERHEAD = 128;

    private final Kind kind;
    private final long maxAgeMillis;
    private final byte[] bytes;
    private final long deadline;
    private final Consumer<? super Outcome<Applied>> answer;

    /**
     * The previous call in the {@link io.balsa.client.RequestQueue}. Calls are linked directly, so that the queue needs
     * no nodes of its own.
     */
    private Call before;

    /** The position of this call in its {@link SendQueue}. The numbers wrap around. */
    private int position;

    /** The kinds of calls. */
    public enum Kind {
        COMMAND,
        /** A command that releases a lock for another session. It is urgent, and overtakes other commands. */
        RELEASE,
        LINEARIZABLE_QUERY,
        /** A linearizable query that any server may answer. */
        SHARED_QUERY,
        LEASE_QUERY,
        STALE_QUERY,
        /** A stale query with a maximum age. */
        RECENT_QUERY;

        /** Kinds that only the leader answers. */
        static final Set<Kind> FOR_LEADER = EnumSet.of(COMMAND, RELEASE, LINEARIZABLE_QUERY, LEASE_QUERY);

        /** Kinds that any server may answer. */
        static final Set<Kind> FOR_ANY_SERVER = EnumSet.complementOf(EnumSet.copyOf(FOR_LEADER));
    }

    /**
     * @param deadline deadline in nanoseconds of the client's clock
     * @param answer called once, on the client's thread; for a query, {@link Applied#index} is the last index that was
     *     applied to the queried state
     */
    public Call(Kind kind, byte[] bytes, long deadline, Consumer<? super Outcome<Applied>> answer) {
        this(kind, Request.Query.ANY_AGE, bytes, deadline, answer);
    }

    /** Creates a query; see the other constructor. */
    public Call(Freshness freshness, byte[] query, long deadline, Consumer<? super Outcome<Applied>> answer) {
        this(freshness.kind(), freshness.maxAgeMillis(), query, deadline, answer);
    }

    private Call(Kind kind, long maxAgeMillis, byte[] bytes, long deadline, Consumer<? super Outcome<Applied>> answer) {
        this.kind = kind;
        this.maxAgeMillis = maxAgeMillis;
        this.bytes = bytes;
        this.deadline = deadline;
        this.answer = answer;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the maximum age of the answer. */
    long maxAgeMillis() {
        return maxAgeMillis;
    }

    public byte[] bytes() {
        return bytes;
    }

    long deadline() {
        return deadline;
    }

    /** Returns the bytes that count towards {@code raft.client.max-pending}. */
    public long cost() {
        return bytes.length + (long) OVERHEAD;
    }

    public void answer(Outcome<Applied> outcome) {
        answer.accept(outcome);
    }

    void setPosition(int inQueue) {
        position = inQueue;
    }

    boolean wasQueuedBefore(Call other) {
        return position - other.position < 0;
    }

    public Call before() {
        return before;
    }

    public void setBefore(Call call) {
        before = call;
    }
}
