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
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Copies the pairs with a prefix as each group has had them at one moment, so the copy has whole transactions.
 *
 * <p>Each page is a separate read. So the scan also reads the changes that the group has made since before the first
 * page, and passes them on as corrections. A key that has not changed has the same value on every page. If the
 * group no longer has those changes, the scan starts over. One call may be under way at a time.
 */
@InternalApi
public final class ConsistentScan {
    private static final int ATTEMPTS = 3;

    /** A node keeps only its newest changes, so a long scan fetches them on its way, from waiting shards too. */
    private static final int PAGES_BETWEEN_CHANGES = 8;

    private final PerShard<Group> groups;
    private final byte[] prefix;
    private final Purpose purpose;
    private final long limit;

    private PerShard<GroupScan> scans;
    private MergedScan merged;
    private boolean hasMorePages;
    private long pages;
    private long read;
    private long removals;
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
     * @param corrections they replace earlier corrections of their keys, and the pairs of all parts, even later ones
     * @param knowsExpiries false unless the scan has asked when these pairs expire
     */
    public record Part(
            boolean startsOver,
            List<Listed> pairs,
            List<Correction> corrections,
            boolean knowsExpiries,
            boolean isLast) {}

    /**
     * A key that has changed during the scan.
     *
     * @param pair empty if the key was removed
     */
    public record Correction(byte[] key, Optional<Listed> pair) {}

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
        scans = groups.map(group -> new GroupScan(group, prefix, purpose, size, limit));
        merged = new MergedScan(scans.map(scan -> scan::read), KvQuery.Scan.of(prefix));
        hasMorePages = true;
        pages = 0;
        read = 0;
        removals = 0;
        attempts++;
    }

    /** Fails with an {@link UnavailableException} when a group does not answer, or has lost the changes three times. */
    public CompletionStage<Part> next() {
        long behind = countBehind();
        if (behind == 0 && needsPage()) {
            return merged.next().thenApply(this::onPage);
        }
        LargePages size = LargePages.among(Math.max(1, behind));
        return scans.askAll(scan -> scan.catchUp(size)).thenApply(this::onCorrections);
    }

    private long countBehind() {
        return scans.all().stream().filter(GroupScan::isBehind).count();
    }

    private boolean needsPage() {
        return hasMorePages && read - removals < limit;
    }

    private boolean isDone() {
        return !needsPage() && countBehind() == 0;
    }

    private Part onPage(Listing page) {
        hasMorePages = page.next().isPresent();
        read += page.pairs().size();
        boolean isEnding = !needsPage();
        if (++pages % PAGES_BETWEEN_CHANGES == 0 || isEnding) {
            scans.all().forEach(scan -> scan.beginCatchUp(isEnding));
        }
        return new Part(false, page.pairs(), List.of(), page.knowsExpiries(), isDone());
    }

    private Part onCorrections(List<List<Correction>> ofShards) {
        if (scans.all().stream().anyMatch(GroupScan::isLost) || removesMisplacedKey(ofShards)) {
            return startOver();
        }
        List<Correction> all = ofShards.stream().flatMap(List::stream).toList();
        removals += removed(all).count();
        return new Part(false, List.of(), all, true, isDone());
    }

    /** Another shard may have listed the same key, which must then stay. */
    private boolean removesMisplacedKey(List<List<Correction>> ofShards) {
        return IntStream.range(0, scans.count())
                .anyMatch(shard -> removed(ofShards.get(shard)).anyMatch(key -> scans.shardOfName(key) != shard));
    }

    private static Stream<byte[]> removed(List<Correction> corrections) {
        return corrections.stream().filter(one -> one.pair().isEmpty()).map(Correction::key);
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
