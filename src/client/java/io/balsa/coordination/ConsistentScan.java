package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply.Listed;
import io.balsa.kv.KvReply.Listing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Copies the pairs with a prefix as each group has had them at one moment, so the copy has whole transactions.
 *
 * <p>Each page is a separate read. The last {@link Part} therefore corrects the earlier ones with the changes that the
 * group has made since before the first page. A key that has not changed has the same value on every page. If the
 * group no longer has those changes, the scan starts over. One call may be under way at a time.
 */
@InternalApi
public final class ConsistentScan {
    private static final int ATTEMPTS = 3;

    private final PerShard<Group> groups;
    private final byte[] prefix;
    private final Purpose purpose;
    private final long limit;

    private PerShard<GroupScan> scans;
    private MergedScan merged;
    private boolean hasMorePages;
    private long read;
    private int attempts;
    private boolean hasGivenUp;

    /** Sends an encoded query to the key-value store of one group. */
    @FunctionalInterface
    public interface Group {
        CompletionStage<Applied> ask(byte[] query);
    }

    /** What the caller needs besides keys and values. */
    public enum Purpose {
        /** Nothing else. */
        LIST,
        /** When each key expires. */
        EXPORT,
        /** The {@link #places} from which to follow the changes. */
        WATCH
    }

    /**
     * A step towards the copy.
     *
     * @param startsOver whether the caller must discard all earlier parts
     * @param pairs they replace earlier pairs with the same keys
     * @param removed keys that the copy does not have; only the last part has some
     * @param knowsExpiries false if the cluster is too old to say when these pairs expire
     */
    public record Part(
            boolean startsOver, List<Listed> pairs, List<byte[]> removed, boolean knowsExpiries, boolean isLast) {}

    public ConsistentScan(PerShard<Group> groups, byte[] prefix, Purpose purpose) {
        this(groups, prefix, purpose, Long.MAX_VALUE);
    }

    /** @param limit only so many of the copy's smallest keys count; the caller ignores the others */
    public ConsistentScan(PerShard<Group> groups, byte[] prefix, Purpose purpose, long limit) {
        this.groups = groups.ofPrefix(prefix);
        this.prefix = prefix.clone();
        this.purpose = purpose;
        this.limit = limit;
        begin();
    }

    private void begin() {
        LargePages size = LargePages.among(groups);
        scans = groups.map(group -> new GroupScan(group, prefix, purpose, size));
        merged = new MergedScan(scans.map(scan -> scan::read), KvQuery.Scan.of(prefix));
        hasMorePages = true;
        read = 0;
        attempts++;
    }

    /** Fails with an {@link UnavailableException} when a group does not answer, or has lost the changes three times. */
    public CompletionStage<Part> next() {
        if (needsPage()) {
            return merged.next().thenApply(page -> isLost() ? startOver() : onPage(page));
        }
        return scans.askAll(GroupScan::catchUp).thenCompose(done -> {
            if (isLost() || removesMisplacedKey()) {
                return CompletableFuture.completedFuture(startOver());
            }
            return needsPage() ? next() : CompletableFuture.completedFuture(corrections());
        });
    }

    private boolean needsPage() {
        return hasMorePages && (read < limit || read - removed().size() < limit);
    }

    private boolean isLost() {
        return scans.all().stream().anyMatch(GroupScan::isLost);
    }

    /** Another shard may have listed the same key, which must then stay. */
    private boolean removesMisplacedKey() {
        return IntStream.range(0, scans.count())
                .anyMatch(shard -> scans.get(shard).removed().anyMatch(key -> scans.shardOfName(key) != shard));
    }

    private Part onPage(Listing page) {
        hasMorePages = page.next().isPresent();
        read += page.pairs().size();
        return new Part(false, page.pairs(), List.of(), page.knowsExpiries(), false);
    }

    private Part corrections() {
        List<Listed> written = scans.all().stream().flatMap(GroupScan::written).toList();
        return new Part(false, written, removed(), scans.all().stream().allMatch(GroupScan::knowsExpiries), true);
    }

    private List<byte[]> removed() {
        return scans.all().stream().flatMap(GroupScan::removed).toList();
    }

    private Part startOver() {
        if (attempts == ATTEMPTS) {
            hasGivenUp = true;
            throw new UnavailableException("the keys change faster than they can be read as of one moment; this was"
                    + " tried " + ATTEMPTS + " times. Read a longer prefix, or try again when fewer are written");
        }
        begin();
        return new Part(true, List.of(), List.of(), true, false);
    }

    /** Returns the moment of each group, after the last part of a scan for a {@link Purpose#WATCH}. */
    public List<Place> places() {
        return scans.map(GroupScan::place).all();
    }

    /** Returns whether it has failed because the keys change too fast. */
    boolean hasGivenUp() {
        return hasGivenUp;
    }

    /** See {@link MergedScan#hasMetKeyTwice}. */
    public boolean hasMetKeyTwice() {
        return merged.hasMetKeyTwice();
    }

    /** See {@link MergedScan#misplaced}. */
    public Optional<byte[]> misplaced() {
        return merged.misplaced();
    }
}
