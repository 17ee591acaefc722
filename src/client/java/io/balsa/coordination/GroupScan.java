package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.RefusedException;
import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.coordination.ConsistentScan.Purpose;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.KvReply.Listed;
import io.balsa.kv.KvReply.Listing;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Reads the pages of one group for a {@link ConsistentScan}, and collects the changes that are made meanwhile. */
final class GroupScan {
    /** A node keeps only its newest changes, so a long scan fetches them on its way. */
    private static final int PAGES_BETWEEN_CHANGES = 8;

    private static final Place PRESENT = new Place(-1, KvQuery.ChangesInGeneration.ANY);

    private final ConsistentScan.Group group;
    private final byte[] prefix;
    private final Purpose purpose;
    private final LargePages size;

    /** The newest pair of each key that has changed; empty if it was removed. */
    private final Map<byte[], Optional<Listed>> changed = new TreeMap<>(Arrays::compareUnsigned);

    /** The changes are collected up to here. It is empty as long as one page has all pairs. */
    private Optional<Place> place = Optional.empty();

    private int pages;
    private boolean isLost;
    private boolean knowsExpiries = true;

    GroupScan(ConsistentScan.Group group, byte[] prefix, Purpose purpose, LargePages size) {
        this.group = group;
        this.prefix = prefix;
        this.purpose = purpose;
        this.size = size;
    }

    /** A first page that is not the only one is read again, because the changes must begin before it. */
    CompletionStage<Listing> read(KvQuery.Scan scan) {
        if (place.isPresent()) {
            return ++pages % PAGES_BETWEEN_CHANGES == 0 ? catchUp().thenCompose(done -> page(scan)) : page(scan);
        } else if (purpose == Purpose.WATCH) {
            return readAfterPlace(scan);
        }
        return page(scan)
                .thenCompose(first ->
                        first.next().isEmpty() ? CompletableFuture.completedFuture(first) : readAfterPlace(scan));
    }

    private CompletionStage<Listing> readAfterPlace(KvQuery.Scan scan) {
        return PRESENT.query(prefix, 1).ask(group::ask).thenCompose(answer -> {
            if (isUnknown(answer)) {
                throw RefusedException.tooOld();
            }
            place = Optional.of(new Place(Watch.changes(KeyClient.checked(answer))));
            return page(scan);
        });
    }

    private CompletionStage<Listing> page(KvQuery.Scan scan) {
        if (purpose == Purpose.EXPORT) {
            return size.ask(new KvQuery.ScanWithExpiry(scan, KvQuery.ScanWithExpiry.WHOLE), group::ask)
                    .thenApply(answer -> Decoding.trusted(KeyClient.checked(answer)::listing));
        }
        return size.ask(scan, group::ask)
                .thenApply(answer -> MergedScan.listingOf(Decoding.trusted(KeyClient.checked(answer)::page)));
    }

    /** Collects the changes up to a moment that is later than all pages so far. */
    CompletionStage<Void> catchUp() {
        if (place.isEmpty() || isLost) {
            return CompletableFuture.completedFuture(null);
        }
        return collectNext(place.get().query(prefix, KvQuery.Scan.MAX_PAIRS))
                .thenCompose(hasMore -> hasMore ? catchUp() : CompletableFuture.completedFuture(null));
    }

    private CompletionStage<Boolean> collectNext(KvQuery.ChangesInGeneration query) {
        if (purpose != Purpose.EXPORT) {
            return collectWithoutExpiries(query);
        }
        return group.ask(new KvQuery.ChangesWithExpiry(query).encode()).thenCompose(answer -> {
            if (isUnknown(answer)) {
                return collectWithoutExpiries(query);
            }
            KvReply.ExpiringChanges page = Decoding.trusted(KeyClient.checked(answer)::expiringChanges);
            return CompletableFuture.completedFuture(collect(page.changes(), page.ttlMillis()::get));
        });
    }

    private CompletionStage<Boolean> collectWithoutExpiries(KvQuery.ChangesInGeneration query) {
        return query.ask(group::ask).thenApply(answer -> {
            boolean hasMore = collect(Watch.changes(KeyClient.checked(answer)), any -> OptionalLong.empty());
            knowsExpiries &= written().findAny().isEmpty();
            return hasMore;
        });
    }

    /** Returns whether the group has further changes. */
    private boolean collect(KvReply.Changes page, IntFunction<OptionalLong> ttlMillis) {
        if (page.gap()) {
            isLost = true;
            return false;
        }
        for (int number = 0; number < page.changes().size(); number++) {
            KvReply.Change change = page.changes().get(number);
            OptionalLong ttl = ttlMillis.apply(number);
            changed.put(change.key(), change.value().map(value -> new Listed(change.key(), value, value.length, ttl)));
        }
        place = Optional.of(new Place(page));
        return page.more();
    }

    private static boolean isUnknown(Applied answer) {
        return Decoding.trusted(() -> KvReply.decode(answer.reply())).status() == KvReply.Status.MALFORMED;
    }

    /** Returns whether the group has forgotten changes that were made during the scan. */
    boolean isLost() {
        return isLost;
    }

    /** Returns false if the cluster is too old to say when the {@link #written} pairs expire. */
    boolean knowsExpiries() {
        return knowsExpiries;
    }

    Place place() {
        return place.orElseThrow();
    }

    Stream<Listed> written() {
        return changed.values().stream().flatMap(Optional::stream);
    }

    Stream<byte[]> removed() {
        return changed.entrySet().stream()
                .filter(change -> change.getValue().isEmpty())
                .map(Map.Entry::getKey);
    }
}
