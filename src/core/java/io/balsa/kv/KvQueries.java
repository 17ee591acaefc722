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

/** Answers queries from the state of the key-value machine. */
final class KvQueries {
    /**
     * Largest size of the changes of one entry in a reply. They are never divided, and a reply must fit into a message.
     * A transaction is limited by {@code raft.max-command-size}, but any number of values may expire at one entry.
     */
    private static final int MAX_ENTRY_BYTES = 2 * 1024 * 1024;

    private final SortedPairs pairs;
    private final ChangeLog changeLog;

    /** @param changeLog is not used for a query that {@link #readsOnlyPairs}, so another thread may answer that */
    KvQueries(SortedPairs pairs, ChangeLog changeLog) {
        this.pairs = pairs;
        this.changeLog = changeLog;
    }

    static boolean readsOnlyPairs(KvQuery query) {
        return query instanceof KvQuery.Get || query instanceof KvQuery.Scan;
    }

    /** Returns the encoded reply. */
    byte[] answer(KvQuery query) {
        return switch (KvQuery.Kind.of(query)) {
            case GET -> get(((KvQuery.Get) query).key());
            case SCAN -> KvReply.ofPage(scan((KvQuery.Scan) query)).encode();
            case CHANGES -> changes((KvQuery.Changes) query, 0);
            case CHANGES_IN_GENERATION -> {
                KvQuery.ChangesInGeneration asked = (KvQuery.ChangesInGeneration) query;
                yield changes(asked.changes(), asked.generation());
            }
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

    private Page scan(KvQuery.Scan scan) {
        int limit = limit(scan.limit());
        List<Pair> page = new ArrayList<>();
        long bytes = 0;
        KeyRange keys =
                new KeyRange(scan.firstKey(), KeyRange.withPrefix(scan.prefix()).to(), false);
        Iterator<StoreView.Entry> rest = pairs.iterate(keys);
        while (rest.hasNext()) {
            StoreView.Entry entry = rest.next();
            Pair pair = new Pair(entry.key(), entry.value());
            bytes += pair.bytes();
            boolean full = page.size() == limit || bytes > KvQuery.Scan.MAX_BYTES;
            if (full && !page.isEmpty()) {
                return new Page(page, Optional.of(page.get(page.size() - 1).key()));
            }
            page.add(pair);
        }
        return new Page(page, Optional.empty());
    }

    private byte[] changes(KvQuery.Changes query, long generation) {
        Status fault = query.fault();
        if (fault != Status.OK) {
            return KvReply.bytes(fault);
        }
        KvReply.Changes page = changeLog
                .find(query)
                .flatMap(changes -> firstPage(changes, query))
                .orElseGet(() -> presentPairs(query));
        return KvReply.ofChanges(new KvReply.Changes(page.changes(), page.next(), page.gap(), page.more(), generation))
                .encode();
    }

    /** Returns as many changes as fit into a reply; empty if those of the first entry do not fit. */
    private Optional<KvReply.Changes> firstPage(List<Change> changes, KvQuery.Changes query) {
        int limit = limit(query.limit());
        int count = 0;
        long bytes = 0;
        while (count < changes.size()) {
            int end = endOfEntry(changes, count);
            for (Change change : changes.subList(count, end)) {
                bytes += change.bytes();
            }
            if (count > 0 && (end > limit || bytes > KvQuery.Scan.MAX_BYTES)) {
                long next = changes.get(count - 1).index();
                return Optional.of(new KvReply.Changes(changes.subList(0, count), next, false, true));
            }
            if (end > KvCommand.Transaction.MAX_PARTS || bytes > MAX_ENTRY_BYTES) {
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
