package io.balsa.cli.bulk;

import io.balsa.client.PerShard;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.KvReply.Listed;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Compares pairs with those that the cluster has. The keys must come in ascending order, so that one page answers for
 * many of them, and the parts of the store between them are not read.
 */
final class PresentPairs {
    private static final int PADDING = 16;

    private final RemoteKeys keys;
    private final int pageSize;

    /** At first an empty page that ends before all keys. */
    private KvReply.Listing page = new KvReply.Listing(List.of(), Optional.of(new byte[0]), true);

    private int position;

    /** What the cluster has under the key of a pair. */
    enum Found {
        NOTHING,
        /** The same value, which expires in the same way. The time that is left may differ. */
        THE_SAME,
        ANOTHER
    }

    private PresentPairs(RemoteKeys keys, int pageSize) {
        this.keys = keys;
        this.pageSize = pageSize;
    }

    /** Many shards read smaller pages, because each keeps one. */
    static PerShard<PresentPairs> of(PerShard<RemoteKeys> shards) {
        return shards.map(shard -> new PresentPairs(shard, KvQuery.Scan.MAX_PAIRS / Math.max(1, shards.count() / 10)));
    }

    Found compare(Listed pair) {
        return find(pair.key())
                .map(present -> isSame(present, pair) ? Found.THE_SAME : Found.ANOTHER)
                .orElse(Found.NOTHING);
    }

    private boolean isSame(Listed present, Listed pair) {
        boolean endsAlike = !present.endsWithSession()
                && present.ttlMillis().isPresent() == pair.ttlMillis().isPresent();
        return Arrays.equals(present.value(), pair.value()) && (endsAlike || !page.knowsExpiries());
    }

    private Optional<Listed> find(byte[] key) {
        while (page.next().isPresent() && Arrays.compareUnsigned(page.next().get(), key) < 0) {
            byte[] after = later(page.next().get(), shortlyBefore(key));
            KvQuery.Scan scan = new KvQuery.Scan(new byte[0], Optional.of(after), pageSize);
            page = keys.list(new KvQuery.ScanWithExpiry(scan, KvQuery.ScanWithExpiry.WHOLE));
            position = 0;
        }
        List<Listed> pairs = page.pairs();
        while (position < pairs.size()
                && Arrays.compareUnsigned(pairs.get(position).key(), key) < 0) {
            position++;
        }
        return position < pairs.size() && Arrays.equals(pairs.get(position).key(), key)
                ? Optional.of(pairs.get(position))
                : Optional.empty();
    }

    /** Returns a smaller key, with hardly any others between the two. A scan can only begin after a key. */
    private static byte[] shortlyBefore(byte[] key) {
        int last = key.length - 1;
        if (key[last] == 0) {
            return Arrays.copyOf(key, last);
        }
        byte[] before = Arrays.copyOf(key, key.length + PADDING);
        before[last]--;
        Arrays.fill(before, key.length, before.length, (byte) -1);
        return before;
    }

    private static byte[] later(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) > 0 ? one : other;
    }
}
