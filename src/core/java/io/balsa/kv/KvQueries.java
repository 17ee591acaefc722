package io.balsa.kv;

import io.balsa.kv.KvReply.Change;
import io.balsa.kv.KvReply.Page;
import io.balsa.kv.KvReply.Pair;
import io.balsa.kv.KvReply.Status;
import io.balsa.store.KeyRange;
import io.balsa.store.SortedPairs;
import io.balsa.store.StoreView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** Answers queries from the state of the key-value machine. */
final class KvQueries {
    /**
     * Largest size of the changes of one entry in a reply. They are never divided, and a reply must fit into a message.
     * A transaction is limited by {@code raft.max-command-size}, but any number of values may expire at one entry.
     */
    private static final int MAX_ENTRY_BYTES = 2 * 1024 * 1024;

    /**
     * Largest number of changes of one entry in a reply. A watch learns of an entry with more changes as a gap, so this
     * must not be less than the number of writes that a transaction may have.
     */
    private static final int MAX_ENTRY_CHANGES = 1000;

    /** A page ends when it has read this much, also if its values are cut. */
    private static final int MAX_READ_BYTES = 8 * 1024 * 1024;

    private final SortedPairs pairs;
    private final SortedPairs expiries;
    private final ChangeLog changeLog;
    private final long now;

    /**
     * @param changeLog is not used for a query that {@link #readsOnlyTables}, so another thread may answer that
     * @param now the log time from which times to live are counted
     */
    KvQueries(KvTables<? extends SortedPairs> tables, ChangeLog changeLog, long now) {
        this.pairs = tables.pairs();
        this.expiries = tables.expiries();
        this.now = now;
        this.changeLog = changeLog;
    }

    static boolean readsOnlyTables(KvQuery query) {
        return query instanceof KvQuery.Get
                || query instanceof KvQuery.Scan
                || query instanceof KvQuery.ScanWithExpiry
                || query instanceof KvQuery.Sized;
    }

    /** Returns the encoded reply. */
    byte[] answer(KvQuery query) {
        return switch (KvQuery.Kind.of(query)) {
            case GET -> get(((KvQuery.Get) query).key());
            case SCAN, SCAN_WITH_EXPIRY -> page(query, KvQuery.Scan.MAX_BYTES);
            case SIZED -> {
                KvQuery.Sized sized = (KvQuery.Sized) query;
                yield page(sized.scan(), Math.min(sized.maxBytes(), KvQuery.Sized.MAX_BYTES));
            }
            case CHANGES -> changes(new KvQuery.ChangesInGeneration((KvQuery.Changes) query, 0));
            case CHANGES_IN_GENERATION -> changes((KvQuery.ChangesInGeneration) query);
            case CHANGES_WITH_EXPIRY -> changesWithExpiry((KvQuery.ChangesWithExpiry) query);
        };
    }

    private byte[] get(byte[] key) {
        Status fault = Status.ofKey(key);
        if (fault != Status.OK) {
            return KvReply.bytes(fault);
        }
        return Optional.ofNullable(pairs.find(key))
                .map(value -> new KvReply(Status.OK, value).encode())
                .orElse(KvReply.bytes(Status.NOT_FOUND));
    }

    private byte[] page(KvQuery scan, int maxBytes) {
        KvReply reply = scan instanceof KvQuery.ScanWithExpiry query
                ? KvReply.ofListing(listing(query, maxBytes))
                : KvReply.ofPage(scan((KvQuery.Scan) scan, KvQuery.ScanWithExpiry.WHOLE, maxBytes));
        return reply.encode();
    }

    private KvReply.Listing listing(KvQuery.ScanWithExpiry query, int maxBytes) {
        Page page = scan(query.scan(), query.maxValueBytes(), maxBytes);
        List<KvReply.Listed> listed = page.pairs().stream()
                .map(pair -> KvReply.Listed.of(pair, query.maxValueBytes(), Expiries.ttlOf(expiries, pair.key(), now)))
                .toList();
        return new KvReply.Listing(listed, page.next(), true);
    }

    private Page scan(KvQuery.Scan scan) {
        return scan(scan, KvQuery.ScanWithExpiry.WHOLE, KvQuery.Scan.MAX_BYTES);
    }

    /** Returns whole values, but counts at most {@code maxValueBytes} of each towards the size of the page. */
    private Page scan(KvQuery.Scan scan, int maxValueBytes, int maxBytes) {
        int limit = limit(scan.limit());
        List<Pair> page = new ArrayList<>();
        long read = 0;
        long cut = 0;
        KeyRange keys =
                new KeyRange(scan.firstKey(), KeyRange.withPrefix(scan.prefix()).to(), false);
        Iterator<StoreView.Entry> rest = pairs.iterate(keys);
        while (rest.hasNext()) {
            StoreView.Entry entry = rest.next();
            Pair pair = new Pair(entry.key(), entry.value());
            read += pair.bytes();
            cut += Math.max(0, pair.value().length - maxValueBytes);
            boolean full = page.size() == limit || read - cut > maxBytes || read > MAX_READ_BYTES;
            if (full && !page.isEmpty()) {
                return new Page(page, Optional.of(page.get(page.size() - 1).key()));
            }
            page.add(pair);
        }
        return new Page(page, Optional.empty());
    }

    private byte[] changes(KvQuery.ChangesInGeneration asked) {
        return changes(asked, limit(asked.changes().limit()), KvQuery.Scan.MAX_BYTES, KvReply::ofChanges);
    }

    private byte[] changesWithExpiry(KvQuery.ChangesWithExpiry query) {
        int limit = Math.min(query.changes().changes().limit(), KvQuery.ChangesWithExpiry.MAX_CHANGES);
        return changes(query.changes(), limit, Math.min(query.maxBytes(), KvQuery.Sized.MAX_BYTES), this::withExpiries);
    }

    private byte[] changes(
            KvQuery.ChangesInGeneration asked, int limit, int maxBytes, Function<KvReply.Changes, KvReply> reply) {
        KvQuery.Changes query = asked.changes();
        Status fault = query.fault();
        if (fault != Status.OK) {
            return KvReply.bytes(fault);
        }
        KvReply.Changes page = changeLog
                .find(query)
                .flatMap(changes -> firstPage(changes, query, limit, maxBytes))
                .orElseGet(() -> presentPairs(query));
        return reply.apply(
                        new KvReply.Changes(page.changes(), page.next(), page.gap(), page.more(), asked.generation()))
                .encode();
    }

    private KvReply withExpiries(KvReply.Changes page) {
        List<OptionalLong> ttlMillis = page.changes().stream()
                .map(change -> page.more() && pairs.find(change.key()) == null
                        ? KvReply.ExpiringChanges.GONE
                        : Expiries.ttlOf(expiries, change.key(), now))
                .toList();
        return KvReply.ofExpiringChanges(new KvReply.ExpiringChanges(page, ttlMillis));
    }

    /** Returns as many changes as fit into a reply; empty if those of the first entry do not fit. */
    private Optional<KvReply.Changes> firstPage(List<Change> changes, KvQuery.Changes query, int limit, int maxBytes) {
        int count = 0;
        long bytes = 0;
        while (count < changes.size()) {
            int end = endOfEntry(changes, count);
            for (Change change : changes.subList(count, end)) {
                bytes += change.bytes();
            }
            if (count > 0 && (end > limit || bytes > maxBytes)) {
                long next = changes.get(count - 1).index();
                return Optional.of(new KvReply.Changes(changes.subList(0, count), next, false, true));
            }
            if (end > Math.max(limit, MAX_ENTRY_CHANGES) || bytes > MAX_ENTRY_BYTES) {
                return Optional.empty();
            }
            count = end;
        }
        long next = Math.max(query.after(), changeLog.last());
        return Optional.of(new KvReply.Changes(changes, next, false, false));
    }

    /** Returns the position after the last change with the same index as that at {@code start}. */
    private static int endOfEntry(List<Change> changes, int start) {
        int end = start + 1;
        while (end < changes.size()
                && changes.get(end).index() == changes.get(start).index()) {
            end++;
        }
        return end;
    }

    /** Returns the reply to a query whose changes cannot all be returned. */
    private KvReply.Changes presentPairs(KvQuery.Changes query) {
        Page page = query.prefix()
                ? scan(new KvQuery.Scan(query.key(), Optional.empty(), query.limit()))
                : new Page(presentPair(query.key()), Optional.empty());
        long last = changeLog.last();
        List<Change> changes = page.pairs().stream()
                .map(pair -> new Change(last, pair.key(), Optional.of(pair.value())))
                .toList();
        return new KvReply.Changes(changes, last, true, page.next().isPresent());
    }

    private List<Pair> presentPair(byte[] key) {
        return Optional.ofNullable(pairs.find(key)).map(value -> new Pair(key, value)).stream()
                .toList();
    }

    private static int limit(int requested) {
        return Math.max(1, Math.min(requested, KvQuery.Scan.MAX_PAIRS));
    }
}
