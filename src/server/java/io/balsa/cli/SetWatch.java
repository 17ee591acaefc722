package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.cli.bulk.KeyCopy;
import io.balsa.cli.failure.Failure;
import io.balsa.coordination.ConsistentScan;
import io.balsa.kv.KvCommand;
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
        if (prefix.length > KvCommand.MAX_KEY_BYTES) {
            throw Failure.usage("a prefix has at most " + KvCommand.MAX_KEY_BYTES + " bytes", "give a shorter one");
        }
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
        ConsistentScan scan = new ConsistentScan(ScanVerb.stores(client, prefix), prefix, ConsistentScan.Purpose.WATCH);
        try (KeyCopy copy = KeyCopy.read(scan, client.output())) {
            copy.forEach(
                    pair -> client.print(ChangeLine.of(new KvReply.Change(0, pair.key(), Optional.of(pair.value())))));
        }
        return show(SetChanges.text(scan.places()));
    }

    private String show(String position) {
        client.print(ChangeLine.position(position));
        return position;
    }
}
