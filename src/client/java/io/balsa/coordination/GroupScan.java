package io.balsa.coordination;

import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.coordination.ConsistentScan.Correction;
import io.balsa.coordination.ConsistentScan.Purpose;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.KvReply.Listed;
import io.balsa.kv.KvReply.Listing;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the pages of one group for a {@link ConsistentScan}, and the changes that are made meanwhile. */
final class GroupScan {
    /** So many further pages of changes may pass until one ends at a moment without {@link #vanished} keys. */
    private static final int MOST_EXTRA_PAGES = 50;

    private static final Place PRESENT = new Place(-1, KvQuery.ChangesInGeneration.ANY);

    private final ConsistentScan.Group group;
    private final byte[] prefix;
    private final Purpose purpose;
    private final LargePages size;
    private final long limit;
    private final ChangePages changes;

    /** Keys that exist at the place, but were removed before their time to live could be read. */
    private final Set<byte[]> vanished = new TreeSet<>(Arrays::compareUnsigned);

    /** The changes are read up to here. It is empty as long as one page has all pairs that count. */
    private Optional<Place> place = Optional.empty();

    /** Later pages have the keys after this one; empty after the last page. */
    private Optional<byte[]> unreadAfter = Optional.empty();

    /** An index that is later than all pages so far. It is fixed, so a scan does not chase the writers. */
    private OptionalLong target = OptionalLong.empty();

    private boolean needsExpiries = true;
    private boolean isBehind;
    private boolean isEnding;
    private int extraPages;
    private boolean isLost;

    GroupScan(ConsistentScan.Group group, byte[] prefix, Purpose purpose, LargePages size, long limit) {
        this.group = group;
        this.prefix = prefix;
        this.purpose = purpose;
        this.size = size;
        this.limit = limit;
        this.changes = new ChangePages(group);
    }

    /** A first page that does not suffice is read again, because the changes must begin before it. */
    CompletionStage<Listing> read(KvQuery.Scan scan) {
        if (place.isPresent()) {
            return page(scan);
        } else if (purpose == Purpose.WATCH) {
            return readAfterPlace(scan);
        }
        return page(scan)
                .thenCompose(first -> first.next().isEmpty() || first.pairs().size() >= limit
                        ? CompletableFuture.completedFuture(
                                new Listing(first.pairs(), Optional.empty(), first.knowsExpiries()))
                        : readAfterPlace(scan));
    }

    private CompletionStage<Listing> readAfterPlace(KvQuery.Scan scan) {
        return present().thenCompose(present -> {
            place = Optional.of(present);
            return page(scan);
        });
    }

    private CompletionStage<Place> present() {
        return group.ask(PRESENT.query(prefix, 1).encode())
                .thenApply(answer -> new Place(Watch.changes(KeyClient.checked(answer))));
    }

    private CompletionStage<Listing> page(KvQuery.Scan scan) {
        CompletionStage<Listing> asked = purpose == Purpose.EXPORT
                ? size.ask(new KvQuery.ScanWithExpiry(scan, KvQuery.ScanWithExpiry.WHOLE), group::ask)
                        .thenApply(answer -> Decoding.trusted(KeyClient.checked(answer)::listing))
                : size.ask(scan, group::ask)
                        .thenApply(answer -> MergedScan.listingOf(Decoding.trusted(KeyClient.checked(answer)::page)));
        return asked.thenApply(page -> {
            unreadAfter = page.next();
            needsExpiries &= page.knowsExpiries();
            return page;
        });
    }

    /**
     * Makes this scan {@link #isBehind} until it has read the changes up to a moment after all pages so far.
     *
     * @param isEnding whether the copy is to show that moment
     */
    void beginCatchUp(boolean isEnding) {
        this.isEnding = isEnding;
        isBehind = place.isPresent();
        target = OptionalLong.empty();
        extraPages = 0;
    }

    boolean isBehind() {
        return isBehind;
    }

    /** Reads one page of changes, which ends between two transactions. Returns the last correction of each key. */
    CompletionStage<List<Correction>> catchUp(LargePages pageSize) {
        if (!isBehind) {
            return CompletableFuture.completedFuture(List.of());
        }
        KvQuery.ChangesInGeneration query = place().query(prefix, KvQuery.ChangesWithExpiry.MAX_CHANGES);
        return changes.read(query, pageSize, key -> needsExpiries && wasRead(key))
                .thenCompose(page -> {
                    if (page.changes().gap()) {
                        isLost = true;
                        return CompletableFuture.completedFuture(List.of());
                    }
                    List<Correction> corrections = corrections(page);
                    return advance(page.changes()).thenApply(done -> corrections);
                });
    }

    private boolean wasRead(byte[] key) {
        return unreadAfter.isEmpty() || Arrays.compareUnsigned(key, unreadAfter.get()) <= 0;
    }

    /** Leaves out the keys of later pages, because those pages will show the change. */
    private List<Correction> corrections(KvReply.ExpiringChanges page) {
        Map<byte[], Correction> newest = new TreeMap<>(Arrays::compareUnsigned);
        List<KvReply.Change> all = page.changes().changes();
        for (int number = 0; number < all.size(); number++) {
            byte[] key = all.get(number).key();
            OptionalLong ttl = needsExpiries ? page.ttlMillis().get(number) : OptionalLong.empty();
            Optional<Listed> pair = all.get(number).value().map(value -> new Listed(key, value, value.length, ttl));
            if (wasRead(key)) {
                newest.put(key, new Correction(key, pair));
            }
        }
        newest.keySet().forEach(vanished::remove);
        newest.values().stream()
                .flatMap(correction -> correction.pair().stream())
                .filter(pair -> pair.ttlMillis().equals(KvReply.ExpiringChanges.GONE))
                .forEach(pair -> vanished.add(pair.key()));
        return List.copyOf(newest.values());
    }

    /** A page of changes always follows the choice of a target, and is a gap if that is of another generation. */
    private CompletionStage<Void> advance(KvReply.Changes page) {
        place = Optional.of(new Place(page));
        if (page.more() && target.isEmpty()) {
            return present().thenAccept(present -> target = OptionalLong.of(present.index()));
        }
        if (!page.more() || page.next() >= target.orElseThrow()) {
            target = OptionalLong.of(page.next());
            isBehind = isEnding && !vanished.isEmpty();
            isLost |= isBehind && ++extraPages > MOST_EXTRA_PAGES;
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Returns whether the group has forgotten changes, or times to live, that the copy needs. */
    boolean isLost() {
        return isLost;
    }

    Place place() {
        return place.orElseThrow();
    }
}
