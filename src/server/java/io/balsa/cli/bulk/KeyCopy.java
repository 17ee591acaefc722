package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import io.balsa.cli.failure.Blocking;
import io.balsa.cli.failure.Failure;
import io.balsa.coordination.ConsistentScan;
import io.balsa.kv.KvReply.Listed;
import io.balsa.model.Advice;
import io.balsa.show.Output;
import io.balsa.threads.Waits;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The result of a {@link ConsistentScan}, for a thread that waits. A large one is kept in a temporary file. */
@InternalApi
public final class KeyCopy implements AutoCloseable {
    /** No pair has this time to live, so it marks a removed key. */
    private static final OptionalLong REMOVED = OptionalLong.of(Long.MIN_VALUE);

    private SortedFile pairs = new SortedFile(SortedFile.BUFFER_BYTES);
    private SortedFile corrections = new SortedFile(SortedFile.BUFFER_BYTES);

    private KeyCopy() {}

    /** Reads all parts, and then warns of misplaced keys. */
    public static KeyCopy read(ConsistentScan scan, Output output) {
        return read(scan, output, part -> {});
    }

    static KeyCopy read(ConsistentScan scan, Output output, Consumer<ConsistentScan.Part> onPart) {
        KeyCopy copy = new KeyCopy();
        try {
            copy.fill(scan, onPart);
        } catch (RuntimeException failure) {
            copy.close();
            throw failure;
        }
        scan.misplaced()
                .ifPresent(key -> output.remark("warning: " + ProgressLine.quoted(key)
                        + ", and perhaps more keys, were written to a chosen shard, where --set get does not"
                        + " look; see shards-operations.md#move-keys"));
        return copy;
    }

    private void fill(ConsistentScan scan, Consumer<ConsistentScan.Part> onPart) {
        ConsistentScan.Part part;
        do {
            part = next(scan);
            onPart.accept(part);
            if (part.startsOver()) {
                close();
                pairs = new SortedFile(SortedFile.BUFFER_BYTES);
                corrections = new SortedFile(SortedFile.BUFFER_BYTES);
            }
            part.pairs().forEach(pairs::add);
            for (ConsistentScan.Correction correction : part.corrections()) {
                corrections.add(
                        correction.pair().orElseGet(() -> new Listed(correction.key(), new byte[0], 0, REMOVED)));
            }
        } while (!part.isLast());
        corrections.forEach(pairs::add);
    }

    private static ConsistentScan.Part next(ConsistentScan scan) {
        return Blocking.await(scan.next().exceptionally(failure -> {
            Failure known = Failure.of(Waits.causeOf(failure));
            throw scan.hasMetKeyTwice()
                    ? known.withHint(Advice.of("--group reads, exports and deletes in one shard"))
                    : known;
        }));
    }

    /** Passes all pairs to the action, in the order of their keys. */
    public void forEach(Consumer<Listed> action) {
        pairs.forEach(pair -> {
            if (!pair.ttlMillis().equals(REMOVED)) {
                action.accept(pair);
            }
        });
    }

    @Override
    public void close() {
        try {
            pairs.close();
        } finally {
            corrections.close();
        }
    }
}
