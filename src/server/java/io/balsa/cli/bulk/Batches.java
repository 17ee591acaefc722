package io.balsa.cli.bulk;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.client.PerShard;
import io.balsa.kv.KvCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Sends writes as transactions, a few at a time. The cluster may apply these in any order, so each key must have only
 * one write. A batch that is refused for its size is sent again in halves, and the later ones are smaller.
 */
final class Batches {
    /** Small enough that the commands of other clients do not wait long behind a batch. */
    private static final int MOST_BYTES = 64 * 1024;

    /** The batches that are being filled for all shards have at most so many bytes together. */
    private static final int MOST_UNSENT = 1024 * 1024;

    private static final int MOST_IN_FLIGHT = 4;
    private static final int MOST_IN_FLIGHT_OF_SET = 16;

    /** A transaction has its version, its kind and the sizes of its two lists besides the parts. */
    private static final int HEAD_BYTES = 2 + 2 * Integer.BYTES;

    private final PerShard<RemoteKeys> shards;
    private final PerShard<Unsent> unsent;
    private final ProgressLine progress;
    private final Queue<InFlight> inFlight = new ArrayDeque<>();

    private int mostBytes;

    /** The next batch of one shard. */
    private static final class Unsent {
        private final List<Part> parts = new ArrayList<>();
        private int bytes = HEAD_BYTES;
    }

    private record Part(KvCommand write, boolean onlyIfAbsent) {
        int bytes() {
            return Integer.BYTES + write.encode().length + (onlyIfAbsent ? 2 * Integer.BYTES + write.key().length : 0);
        }
    }

    private record InFlight(RemoteKeys.Sent sent, List<Part> parts) {}

    /** @param progress counts the writes that the cluster has confirmed */
    Batches(RemoteKeys keys, ProgressLine progress) {
        this.shards = keys.shards();
        this.unsent = shards.map(any -> new Unsent());
        this.progress = progress;
        this.mostBytes = Math.min(Math.min(MOST_BYTES, MOST_UNSENT / shards.count()), keys.maxCommandBytes());
    }

    /** Returns how many bytes this write needs at most when it is sent alone, by {@link #command}. */
    static int bytesAlone(KvCommand write, boolean onlyIfAbsent) {
        return HEAD_BYTES + new Part(write, onlyIfAbsent && !(write instanceof KvCommand.Put)).bytes();
    }

    /** @param onlyIfAbsent whether the write must fail if the key has a value */
    void add(KvCommand write, boolean onlyIfAbsent) {
        Part part = new Part(write, onlyIfAbsent);
        int partBytes = part.bytes();
        Unsent next = unsent.ofName(write.key());
        if (next.parts.size() == KvCommand.Transaction.MAX_PARTS || next.bytes + partBytes > mostBytes) {
            send(next);
        }
        next.bytes += partBytes;
        next.parts.add(part);
        if (next.bytes > mostBytes) {
            send(next);
        }
    }

    /** Sends the rest, and waits until the cluster has confirmed all writes. */
    void finish() {
        unsent.all().forEach(this::send);
        while (!inFlight.isEmpty()) {
            confirm(inFlight.remove());
        }
    }

    private void send(Unsent next) {
        if (next.parts.isEmpty()) {
            return;
        }
        // The client of a shard may have room for only two large commands.
        int most = shards.count() == 1 ? MOST_IN_FLIGHT : next.bytes <= MOST_BYTES ? MOST_IN_FLIGHT_OF_SET : 1;
        while (inFlight.size() >= most) {
            confirm(inFlight.remove());
        }
        inFlight.add(submit(List.copyOf(next.parts)));
        next.parts.clear();
        next.bytes = HEAD_BYTES;
    }

    private InFlight submit(List<Part> batch) {
        return new InFlight(shards.ofName(batch.get(0).write().key()).submit(command(batch), batch.size()), batch);
    }

    /** A transaction has the key of a condition twice, so the largest pairs fit only into a compare-and-set. */
    private static KvCommand command(List<Part> batch) {
        Part first = batch.get(0);
        if (batch.size() == 1 && first.onlyIfAbsent() && first.write() instanceof KvCommand.Put put) {
            return new KvCommand.CompareAndSet(put.key(), Optional.empty(), put.value());
        }
        List<KvCommand.Condition> conditions = batch.stream()
                .filter(Part::onlyIfAbsent)
                .map(part -> new KvCommand.Condition(part.write().key(), Optional.empty()))
                .toList();
        List<KvCommand> writes = batch.stream().map(Part::write).toList();
        return new KvCommand.Transaction(conditions, writes);
    }

    private void confirm(InFlight batch) {
        switch (batch.sent().await()) {
            case DONE -> progress.add(batch.parts().size());
            case MISMATCH -> throw overtaken();
            case TOO_LARGE -> sendSmaller(batch.parts());
        }
    }

    private void sendSmaller(List<Part> batch) {
        Part first = batch.get(0);
        if (batch.size() > 1) {
            mostBytes = Math.min(mostBytes, batch.stream().mapToInt(Part::bytes).sum() / 2);
            confirm(submit(batch.subList(0, batch.size() / 2)));
            confirm(submit(batch.subList(batch.size() / 2, batch.size())));
        } else {
            throw Failure.usage(
                    "the key " + ProgressLine.quoted(first.write().key()) + " and its value need "
                            + command(batch).encode().length + " bytes, more than raft.max-command-size of the nodes",
                    "leave it out, or raise that setting on all nodes");
        }
    }

    static Failure overtaken() {
        return new Failure(
                ClientExitCode.REFUSED,
                "another client has written one of these keys meanwhile, and its value was kept",
                "--dry-run shows which keys differ");
    }
}
