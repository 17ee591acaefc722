package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.show.ChangeLine;
import io.balsa.show.machine.SetChanges;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Does {@code watch} for a prefix in all shards of a set. A line after each batch has the position to go on from. */
final class SetWatch {
    private final ClientMain client;
    private final byte[] prefix;
    private final SetChanges changes;

    SetWatch(ClientMain client, byte[] prefix) {
        this.client = client;
        this.prefix = prefix.clone();
        this.changes = new SetChanges(client.groups().map(shard -> new SetChanges.Shard(shard::await)), prefix);
    }

    void run(Optional<String> saved) {
        client.groups().ofPrefix(prefix).get(0).requireKeyValues();
        String position = saved.orElseGet(this::showValues);
        while (true) {
            String after = position;
            position = Verb.throughOutages(client, () -> showChanges(after));
        }
    }

    /** Each of these methods returns the position after what it has printed. */
    private String showChanges(String after) {
        SetChanges.Poll poll = changes.poll(after, KvQuery.Scan.MAX_PAIRS);
        SetChanges.Page page = await(poll.next(WatchVerb.WAIT)
                .thenCompose(
                        first -> first.isNews() ? CompletableFuture.completedFuture(first) : poll.next(Duration.ZERO)));
        if (page.gap()) {
            client.print(ChangeLine.gap(0));
            return showValues();
        } else if (page.changes().isEmpty()) {
            Verb.pause();
            return page.position();
        }
        page.changes().forEach(change -> client.print(ChangeLine.of(change)));
        return show(page.position());
    }

    private String showValues() {
        String position = await(changes.position());
        ScanVerb.pages(client, prefix, Freshness.of(Consistency.LINEARIZABLE)).forEachRemaining(page -> page.pairs()
                .forEach(pair ->
                        client.print(ChangeLine.of(new KvReply.Change(0, pair.key(), Optional.of(pair.value()))))));
        return show(position);
    }

    private String show(String position) {
        client.print(ChangeLine.position(position));
        return position;
    }
}
