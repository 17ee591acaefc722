package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.PerShard;
import io.balsa.client.UnavailableException;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.ShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The pages over many shards have the keys of one store, in its order. */
final class MergedScanTest {
    private static PerShard<NavigableSet<String>> shards(int count) {
        return PerShard.of(new ShardSet("a", count, 3), group -> new TreeSet<>());
    }

    /** A store may return fewer pairs than the query allows. */
    private static MergedScan.Pages pagesOf(NavigableSet<String> keys, int most) {
        return scan -> {
            NavigableSet<String> rest = keys.tailSet(new String(scan.after().orElse(new byte[0]), UTF_8), false);
            List<KvReply.Pair> page = rest.stream()
                    .limit(Math.min(most, scan.limit()))
                    .map(key -> new KvReply.Pair(key.getBytes(UTF_8), new byte[0]))
                    .toList();
            Optional<byte[]> next = page.size() < rest.size()
                    ? Optional.of(page.get(page.size() - 1).key())
                    : Optional.empty();
            return CompletableFuture.completedFuture(MergedScan.listingOf(new KvReply.Page(page, next)));
        };
    }

    private static List<String> read(PerShard<MergedScan.Pages> pages, int limit, BooleanSupplier beginsAnew) {
        KvQuery.Scan first = new KvQuery.Scan(new byte[0], Optional.empty(), limit);
        MergedScan scan = new MergedScan(pages, first);
        List<String> keys = new ArrayList<>();
        while (true) {
            KvReply.Listing page = scan.next().toCompletableFuture().join();
            assertThat(page.pairs()).hasSizeLessThanOrEqualTo(limit);
            page.pairs().forEach(pair -> keys.add(new String(pair.key(), UTF_8)));
            if (page.next().isEmpty()) {
                return keys;
            }
            scan = beginsAnew.getAsBoolean()
                    ? new MergedScan(pages, first.after(page.next().get()))
                    : scan;
        }
    }

    @Test
    void eachKeyComesOnceAndInOrderWhereverAPageEnds() {
        for (long seed = 1; seed <= 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            PerShard<NavigableSet<String>> shards = shards(random.nextInt(1, 13));
            List<String> all = random.ints(random.nextInt(200), 0, 999)
                    .mapToObj(number -> (number % 3 == 0 ? "{t}" : "") + number)
                    .distinct()
                    .sorted()
                    .toList();
            all.forEach(key -> shards.ofName(key.getBytes(UTF_8)).add(key));

            assertThat(read(
                            shards.map(keys -> pagesOf(keys, random.nextInt(1, 40))),
                            random.nextInt(1, 60),
                            random::nextBoolean))
                    .as("seed %d", seed)
                    .isEqualTo(all);
        }
    }

    @Test
    void aShardThatIsDownFailsTheScan() {
        MergedScan.Pages down = scan -> CompletableFuture.failedFuture(new UnavailableException("no leader"));

        assertThatThrownBy(() ->
                        read(shards(3).map((number, keys) -> number == 1 ? down : pagesOf(keys, 9)), 9, () -> false))
                .cause()
                .isInstanceOf(UnavailableException.class)
                .hasMessage("the shard a-1: no leader");
    }

    @Test
    void aKeyInTwoShardsIsRefused() {
        PerShard<NavigableSet<String>> shards = shards(2);
        shards.all().forEach(keys -> keys.add("twice"));

        assertThatThrownBy(() -> read(shards.map(keys -> pagesOf(keys, 9)), 1, () -> true))
                .hasMessageContaining("\"twice\" is in both");
    }
}
