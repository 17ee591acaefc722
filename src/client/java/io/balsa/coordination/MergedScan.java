package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.KvReply.Listed;
import io.balsa.kv.KvReply.Listing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the pairs of all shards in the order of their keys. It holds at most a page and a half of each shard, and fails
 * if one does not answer. One call may be under way at a time.
 */
@InternalApi
public final class MergedScan {
    private static final int FEWEST_PAIRS = 32;

    private final PerShard<Cursor> cursors;
    private final KvQuery.Scan scan;
    private volatile boolean knowsExpiries = true;
    private boolean hasMetKeyTwice;
    private Optional<byte[]> misplaced = Optional.empty();

    /** Reads one page of one shard. */
    @FunctionalInterface
    public interface Pages {
        CompletionStage<Listing> read(KvQuery.Scan scan);
    }

    private final class Cursor {
        private final int shard;
        private final Pages pages;
        private final Deque<Listed> pairs = new ArrayDeque<>();
        private Optional<byte[]> after;
        private boolean hasMore = true;
        private int lastPage;

        Cursor(int shard, Pages pages, Optional<byte[]> after) {
            this.shard = shard;
            this.pages = pages;
            this.after = after;
        }

        boolean isStarved() {
            return hasMore && pairs.isEmpty();
        }

        /** Reads ahead when half of its page is used, so that the shards are asked at the same time. */
        CompletionStage<Void> refill() {
            if (!hasMore || pairs.size() > lastPage / 2) {
                return CompletableFuture.completedFuture(null);
            }
            int limit = Math.min(scan.limit(), Math.max(FEWEST_PAIRS, 4 * scan.limit() / cursors.count()));
            return pages.read(new KvQuery.Scan(scan.prefix(), after, limit)).thenAccept(page -> {
                pairs.addAll(page.pairs());
                lastPage = page.pairs().size();
                if (!page.knowsExpiries()) {
                    knowsExpiries = false;
                }
                after = page.next();
                hasMore = after.isPresent();
            });
        }
    }

    /** @param first names the keys, and the most pairs of each page */
    public MergedScan(PerShard<Pages> shards, KvQuery.Scan first) {
        this.scan = new KvQuery.Scan(first.prefix(), first.after(), Math.min(first.limit(), KvQuery.Scan.MAX_PAIRS));
        this.cursors = shards.ofPrefix(first.prefix()).map((shard, pages) -> new Cursor(shard, pages, first.after()));
    }

    /** Returns the next page. As that of a single store, it may be short without being the last. */
    public CompletionStage<Listing> next() {
        return cursors.all().stream().anyMatch(Cursor::isStarved)
                ? cursors.askAll(Cursor::refill).thenCompose(filled -> next())
                : CompletableFuture.completedFuture(this).thenApply(MergedScan::merge);
    }

    /** Stops when a shard has run out of pairs, because its next key may be the smallest. */
    private Listing merge() {
        Queue<Cursor> heads = new PriorityQueue<>(
                Comparator.comparing(cursor -> cursor.pairs.getFirst().key(), Arrays::compareUnsigned));
        cursors.all().stream().filter(cursor -> !cursor.pairs.isEmpty()).forEach(heads::add);
        List<Listed> page = new ArrayList<>();
        long bytes = 0;
        while (!heads.isEmpty()) {
            Cursor first = heads.remove();
            Listed pair = first.pairs.removeFirst();
            check(pair.key(), first, heads.peek());
            page.add(pair);
            bytes += pair.key().length + pair.value().length;
            if (!first.pairs.isEmpty()) {
                heads.add(first);
            }
            boolean isFull = page.size() >= scan.limit() || bytes >= KvQuery.Sized.MAX_BYTES;
            if (first.isStarved() || (isFull && !heads.isEmpty())) {
                return new Listing(page, Optional.of(pair.key()), knowsExpiries);
            }
        }
        return new Listing(page, Optional.empty(), knowsExpiries);
    }

    /** @param second null if no other shard has pairs left */
    private void check(byte[] key, Cursor first, Cursor second) {
        if (second != null && Arrays.equals(key, second.pairs.getFirst().key())) {
            hasMetKeyTwice = true;
            throw new RefusedException(
                    Refusal.FOREIGN,
                    "the key \"" + new String(key, UTF_8) + "\" is in both " + cursors.group(first.shard)
                            + " and " + cursors.group(second.shard)
                            + ", so it was written past the set. Read each shard by itself, or keep it only in "
                            + cursors.group(cursors.shardOfName(key)));
        } else if (misplaced.isEmpty() && cursors.shardOfName(key) != first.shard) {
            misplaced = Optional.of(key);
        }
    }

    /** Whether it has failed because two shards have the same key. */
    public boolean hasMetKeyTwice() {
        return hasMetKeyTwice;
    }

    /** Returns the first key so far that was written to another shard than its own, where a read does not find it. */
    public Optional<byte[]> misplaced() {
        return misplaced;
    }

    /** Returns a page without expiries in the form that this class merges. */
    public static Listing listingOf(KvReply.Page page) {
        return new Listing(
                page.pairs().stream()
                        .map(pair -> new Listed(pair.key(), pair.value(), pair.value().length, OptionalLong.empty()))
                        .toList(),
                page.next(),
                false);
    }
}
