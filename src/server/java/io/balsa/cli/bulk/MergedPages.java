package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import io.balsa.cli.failure.Blocking;
import io.balsa.cli.failure.Failure;
import io.balsa.client.PerShard;
import io.balsa.coordination.MergedScan;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Advice;
import io.balsa.show.Output;
import io.balsa.threads.Waits;
import java.util.Iterator;

/** The pages of a {@link MergedScan}, for a thread that waits. After the last one it warns of misplaced keys. */
@InternalApi
public final class MergedPages implements Iterator<KvReply.Listing> {
    private final MergedScan scan;
    private final Output output;
    private boolean hasNext = true;

    public MergedPages(PerShard<MergedScan.Pages> shards, byte[] prefix, Output output) {
        this.scan = new MergedScan(shards, KvQuery.Scan.of(prefix));
        this.output = output;
    }

    @Override
    public boolean hasNext() {
        return hasNext;
    }

    @Override
    public KvReply.Listing next() {
        KvReply.Listing page = Blocking.await(scan.next().exceptionally(failure -> {
            Failure known = Failure.of(Waits.causeOf(failure));
            throw scan.hasMetKeyTwice()
                    ? known.withHint(Advice.of("--group reads, exports and deletes in one shard"))
                    : known;
        }));
        hasNext = page.next().isPresent();
        scan.misplaced()
                .filter(key -> !hasNext)
                .ifPresent(key -> output.remark("warning: " + Progress.quoted(key)
                        + ", and perhaps more keys, were written to a chosen shard, where --set get does not"
                        + " look; see shards-operations.md#move-keys"));
        return page;
    }
}
