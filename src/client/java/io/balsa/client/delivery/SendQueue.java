package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.protocol.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Calls that wait to be sent, by kind and in order. Calls that are waiting at the same time go into one message; none
 * waits for others to come.
 */
@InternalApi
public final class SendQueue {
    /**
     * Limit for the calls in one message, in bytes. A single call may be larger. With the overhead of encoding, a
     * message stays below 64 KiB.
     */
    static final int BATCH_BYTES = 60 * 1024;

    /** Largest overhead of one call in a message, in bytes. */
    static final int ENCODING = 8;

    /**
     * Overhead of a command as an entry of the log, in bytes. It is counted so that the commands of a full message fit
     * into one batch for the followers.
     */
    private static final int ENTRY = 48;

    private final Map<Call.Kind, Deque<Call>> waiting = new EnumMap<>(Call.Kind.class);
    private int added;

    public SendQueue() {
        for (Call.Kind kind : Call.Kind.values()) {
            waiting.put(kind, new ArrayDeque<>());
        }
    }

    public void add(Call call) {
        call.setPosition(added++);
        waiting.get(call.kind()).addLast(call);
    }

    /** Puts the calls of one message, which were not carried out, back into their places. */
    void putBack(List<Call> calls) {
        Deque<Call> queue = waiting.get(calls.get(0).kind());
        List<Call> front = new ArrayList<>();
        while (!queue.isEmpty() && queue.peekFirst().wasQueuedBefore(calls.get(0))) {
            front.add(queue.removeFirst());
        }
        front.addAll(calls);
        for (int i = front.size() - 1; i >= 0; i--) {
            queue.addFirst(front.get(i));
        }
    }

    /** Returns whether the next message of this kind is too large for the usual connection. */
    boolean isNextLarge(Call.Kind kind) {
        return waiting.get(kind).getFirst().bytes().length + ENCODING > Request.SMALL;
    }

    public boolean has(Call.Kind kind) {
        return !waiting.get(kind).isEmpty();
    }

    boolean isEmpty() {
        for (Deque<Call> calls : waiting.values()) {
            if (!calls.isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Removes and returns the calls for one message: at least one if any is waiting, and no more than {@code most}. */
    public List<Call> take(Call.Kind kind, long most) {
        Deque<Call> queue = waiting.get(kind);
        List<Call> batch = new ArrayList<>(Math.min(queue.size(), 256));
        int overhead = kind == Call.Kind.COMMAND ? ENTRY : ENCODING;
        long bytes = 0;
        while (!queue.isEmpty() && batch.size() < most) {
            bytes += queue.peekFirst().bytes().length + overhead;
            if (bytes > BATCH_BYTES && !batch.isEmpty()) {
                break;
            }
            batch.add(queue.removeFirst());
        }
        return batch;
    }

    /** Removes and returns the calls whose deadline has passed. */
    List<Call> takeExpired(long now) {
        List<Call> expired = new ArrayList<>();
        waiting.keySet().forEach(kind -> expired.addAll(takeEndingBy(kind, now)));
        return expired;
    }

    /** Removes and returns the calls of one kind whose deadline is not after this time. */
    List<Call> takeEndingBy(Call.Kind kind, long time) {
        Deque<Call> queue = waiting.get(kind);
        List<Call> ending = new ArrayList<>(0);
        while (!queue.isEmpty() && queue.peekFirst().deadline() <= time) {
            ending.add(queue.removeFirst());
        }
        return ending;
    }

    public List<Call> takeAll() {
        return takeExpired(Long.MAX_VALUE);
    }
}
