package io.balsa.cli.bulk;

import io.balsa.kv.KvCommand;
import io.balsa.protocol.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Sends writes as transactions, a few at a time. The cluster may apply these in any order, so each key must have only
 * one write.
 */
final class Batches {
    /** Small enough that the commands of other clients do not wait long behind a batch. */
    private static final int MOST_BYTES = 64 * 1024;

    private static final int MOST_IN_FLIGHT = 4;

    /** A transaction has its version, its kind and the sizes of its two lists besides the parts. */
    private static final int HEAD_BYTES = 2 + 2 * Integer.BYTES;

    private final RemoteKeys keys;
    private final Progress progress;
    private final int mostBytes;
    private final Queue<InFlight> inFlight = new ArrayDeque<>();
    private final List<KvCommand.Condition> conditions = new ArrayList<>();
    private final List<KvCommand> writes = new ArrayList<>();
    private int bytes = HEAD_BYTES;

    private record InFlight(RemoteKeys.Sent sent, int writes) {}

    /** @param progress counts the writes that the cluster has confirmed */
    Batches(RemoteKeys keys, Progress progress) {
        this.keys = keys;
        this.progress = progress;
        this.mostBytes = Math.min(MOST_BYTES, keys.maxCommandBytes());
    }

    /**
     * Adds a write. The largest value under one of the longest keys leaves no room in a command for the condition, and
     * is sent without it.
     *
     * @param onlyIfAbsent whether the write must fail if the key has a value
     */
    void add(KvCommand write, boolean onlyIfAbsent) {
        int writeBytes = Integer.BYTES + write.encode().length;
        int conditionBytes = onlyIfAbsent ? 2 * Integer.BYTES + write.key().length : 0;
        if (writes.size() == KvCommand.Transaction.MAX_PARTS || bytes + writeBytes + conditionBytes > mostBytes) {
            send();
        }
        bytes += writeBytes + conditionBytes;
        writes.add(write);
        if (onlyIfAbsent && bytes <= keys.maxCommandBytes() + Request.ROOM) {
            conditions.add(new KvCommand.Condition(write.key(), Optional.empty()));
        }
    }

    /** Sends the rest, and waits until the cluster has confirmed all writes. */
    void finish() {
        send();
        while (!inFlight.isEmpty()) {
            confirmOldest();
        }
    }

    private void send() {
        if (writes.isEmpty()) {
            return;
        }
        if (inFlight.size() == MOST_IN_FLIGHT) {
            confirmOldest();
        }
        KvCommand.Transaction batch = new KvCommand.Transaction(List.copyOf(conditions), List.copyOf(writes));
        inFlight.add(new InFlight(keys.submit(batch), writes.size()));
        conditions.clear();
        writes.clear();
        bytes = HEAD_BYTES;
    }

    private void confirmOldest() {
        InFlight oldest = inFlight.remove();
        if (!oldest.sent().await()) {
            throw overtaken();
        }
        progress.add(oldest.writes());
    }

    static BulkFailure overtaken() {
        return new BulkFailure(
                BulkFailure.Kind.OVERTAKEN,
                "another client has written one of these keys meanwhile, and its value was kept",
                "--dry-run shows which keys differ");
    }
}
