package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.show.Answer;
import io.balsa.show.Output;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Removes the keys that begin with a prefix, at most a thousand with one entry of the log. A key that is written
 * meanwhile may stay.
 */
@InternalApi
public record PrefixDeletion(RemoteKeys keys, Output output, byte[] prefix) {
    /** Removes the keys, and says how many there were. */
    public Answer run() {
        ProgressLine progress = ProgressLine.of(output, "deleting", 0);
        // Each key is deleted where it was found, even if that is not its own shard.
        for (RemoteKeys shard : keys.shards().ofPrefix(prefix).all()) {
            Batches batches = new Batches(shard, progress);
            forEach(shard, page -> page.pairs().forEach(pair -> batches.add(new KvCommand.Delete(pair.key()), false)));
            batches.finish();
        }
        return answer(progress.done(), false);
    }

    /** Says how many keys {@link #run} would remove. */
    public Answer count() {
        ProgressLine progress = ProgressLine.of(output, "counting", 0);
        keys.shards()
                .ofPrefix(prefix)
                .all()
                .forEach(shard ->
                        forEach(shard, page -> progress.add(page.pairs().size())));
        return answer(progress.done(), true);
    }

    private void forEach(RemoteKeys shard, Consumer<KvReply.Listing> action) {
        Optional<KvQuery.Scan> next = Optional.of(KvQuery.Scan.of(prefix));
        while (next.isPresent()) {
            KvReply.Listing page = shard.list(new KvQuery.ScanWithExpiry(next.get(), 0));
            action.accept(page);
            next = page.next().map(next.get()::after);
        }
    }

    private Answer answer(long count, boolean dryRun) {
        if (count == 0 && prefix.length > 0 && prefix[prefix.length - 1] == '*') {
            output.remark(
                    "no key begins with " + ProgressLine.quoted(prefix) + "; leave out the *, which is no wildcard");
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("ok", true);
        json.put("dryRun", dryRun);
        json.put("deleted", count);
        return Answer.of(
                json, Long.toString(count), (dryRun ? "would delete " : "deleted ") + ProgressLine.keys(count));
    }
}
