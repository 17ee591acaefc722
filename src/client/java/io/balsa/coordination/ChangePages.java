package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.KvReply.ExpiringChanges;
import io.balsa.kv.KvReply.Listed;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/** Reads the changes of one group with their times to live, in the largest pages that its nodes allow. */
final class ChangePages {
    private static final int LOOKUPS_AT_ONCE = 32;

    private final ConsistentScan.Group group;
    private boolean hasLargePages = true;

    ChangePages(ConsistentScan.Group group) {
        this.group = group;
    }

    /** @param needsTtl the keys whose time to live is worth a query each, which it costs below format level 8 */
    CompletionStage<ExpiringChanges> read(
            KvQuery.ChangesInGeneration query, LargePages size, Predicate<byte[]> needsTtl) {
        if (!hasLargePages) {
            return group.ask(query.encode())
                    .thenCompose(answer -> withExpiries(Watch.changes(KeyClient.checked(answer)), needsTtl));
        }
        return LargePages.askIfPossible(new KvQuery.ChangesWithExpiry(query, size.maxBytes()), group::ask)
                .thenCompose(answer -> {
                    hasLargePages = answer.isPresent();
                    return hasLargePages
                            ? CompletableFuture.completedFuture(
                                    Decoding.trusted(KeyClient.checked(answer.orElseThrow())::expiringChanges))
                            : read(query, size, needsTtl);
                });
    }

    private CompletionStage<ExpiringChanges> withExpiries(KvReply.Changes page, Predicate<byte[]> needsTtl) {
        Map<byte[], Boolean> isWritten = new TreeMap<>(Arrays::compareUnsigned);
        page.changes()
                .forEach(change -> isWritten.put(change.key(), change.value().isPresent()));
        List<byte[]> keys = isWritten.keySet().stream()
                .filter(key -> !page.gap() && isWritten.get(key) && needsTtl.test(key))
                .toList();
        Map<byte[], OptionalLong> found = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
        return lookUp(keys, found)
                .thenApply(done -> new ExpiringChanges(
                        page,
                        page.changes().stream()
                                .map(change -> found.getOrDefault(change.key(), OptionalLong.empty()))
                                .toList()));
    }

    private CompletionStage<Void> lookUp(List<byte[]> keys, Map<byte[], OptionalLong> found) {
        if (keys.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<byte[]> first = keys.subList(0, Math.min(keys.size(), LOOKUPS_AT_ONCE));
        return CompletableFuture.allOf(first.stream()
                        .map(key -> group.ask(listingOf(key).encode())
                                .thenAccept(answer -> found.put(key, ttlOf(key, answer)))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> lookUp(keys.subList(first.size(), keys.size()), found));
    }

    /** A key is the first of those that begin with it. */
    private static KvQuery listingOf(byte[] key) {
        return new KvQuery.ScanWithExpiry(new KvQuery.Scan(key, Optional.empty(), 1), 0);
    }

    private static OptionalLong ttlOf(byte[] key, Applied answer) {
        return Decoding.trusted(KeyClient.checked(answer)::listing).pairs().stream()
                .filter(pair -> Arrays.equals(pair.key(), key))
                .map(Listed::ttlMillis)
                .findAny()
                .orElse(ExpiringChanges.GONE);
    }
}
