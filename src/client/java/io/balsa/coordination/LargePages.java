package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.threads.Waits;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Asks for the pages of a scan in a size that saves round trips. */
@InternalApi
public record LargePages(int maxBytes) {
    /** For a scan of one group. */
    public static final LargePages WHOLE = new LargePages(KvQuery.Sized.MAX_BYTES);

    private static final byte[] UNKNOWN_QUERY = new KvReply(KvReply.Status.MALFORMED, new byte[0]).encode();

    /** Returns the size for a scan that holds a page of each of these shards. They divide one large page. */
    public static LargePages among(PerShard<?> shards) {
        return among(shards.count());
    }

    static LargePages among(long shards) {
        return new LargePages((int) Math.max(KvQuery.Scan.MAX_BYTES, WHOLE.maxBytes / shards));
    }

    /**
     * Reads one page. It has the usual size if the messages of the cluster are too small.
     *
     * @param scan a {@link KvQuery.Scan} or a {@link KvQuery.ScanWithExpiry}
     * @param send sends an encoded query to the key-value machine
     */
    public CompletionStage<Applied> ask(KvQuery scan, Function<byte[], CompletionStage<Applied>> send) {
        if (maxBytes == KvQuery.Scan.MAX_BYTES) {
            return send.apply(scan.encode());
        }
        return askIfPossible(new KvQuery.Sized(scan, maxBytes), send)
                .thenCompose(answer -> answer.isPresent()
                        ? CompletableFuture.completedFuture(answer.get())
                        : send.apply(scan.encode()));
    }

    /** Returns no answer if the cluster does not know the query, or its messages are too small for the reply. */
    static CompletionStage<Optional<Applied>> askIfPossible(
            KvQuery query, Function<byte[], CompletionStage<Applied>> send) {
        return send.apply(query.encode())
                .thenApply(answer -> Optional.of(answer).filter(LargePages::isUnderstood))
                .exceptionallyCompose(failure -> isTooLarge(Waits.causeOf(failure))
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isUnderstood(Applied answer) {
        return !Arrays.equals(answer.reply(), UNKNOWN_QUERY);
    }

    private static boolean isTooLarge(Throwable failure) {
        return failure instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.TOO_LARGE;
    }
}
