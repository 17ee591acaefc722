package io.balsa.cli;

import io.balsa.Consistency;
import io.balsa.client.delivery.Freshness;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.show.ChangeLine;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code watch}: prints the changes of keys as they happen, also while the leader changes. */
@Command(
        name = "watch",
        description = {
            "Prints the changes of a key as they happen, until interrupted.",
            "Each line has the index of the change, put or del, the key, and the new value. The first line is the"
                    + " present value. The nodes remember the newest changes only: after a long interruption or a"
                    + " restore, a line with gap says that changes are missing, and the present values follow."
        })
final class WatchVerb extends Verb {
    /** How long a node waits for a change before the client asks again. */
    static final Duration WAIT = Duration.ofSeconds(30);

    /** Gets the present pairs instead of changes. */
    private static final long PRESENT = -1;

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "Default: all keys.")
    private String key;

    @Option(names = "--prefix", description = "Watches all keys that begin with KEY.")
    private boolean prefix;

    @Option(
            names = "--from",
            paramLabel = "INDEX",
            description = "Begins with the changes from this index on, instead of the present value.")
    private Optional<Long> from = Optional.empty();

    @Override
    void run(ClientMain client) {
        if (from.isPresent() && from.get() < 1) {
            throw Failure.usage("--from must be 1 or more", "the log begins at index 1");
        }
        KvQuery.Changes first = query(from.map(index -> index - 1).orElse(PRESENT));
        KvReply.Changes page =
                changes(client, await(client.cluster().query(first.encode(), Freshness.of(Consistency.LINEARIZABLE))));
        if (from.isPresent()) {
            showChanges(client, page);
        } else {
            showValues(client, page);
        }
        untilInterrupted(() -> follow(client, page.next()));
    }

    private KvQuery.Changes query(long after) {
        boolean all = key == null;
        return new KvQuery.Changes(
                all || prefix ? bytes(all ? "" : key) : key(key), all || prefix, after, KvQuery.Scan.MAX_PAIRS);
    }

    private void follow(ClientMain client, long last) {
        long after = last;
        while (true) {
            byte[] query = query(after).encode();
            byte[] answer = throughOutages(
                    client, () -> await(client.cluster().await(query, WAIT)).reply());
            KvReply.Changes page = changes(client, answer);
            showChanges(client, page);
            after = page.next();
            if (page.changes().isEmpty()) {
                pause();
            }
        }
    }

    private void showChanges(ClientMain client, KvReply.Changes page) {
        if (page.gap()) {
            print(client, ChangeLine.gap(page.next()));
        }
        showValues(client, page);
    }

    private void showValues(ClientMain client, KvReply.Changes page) {
        page.changes().forEach(change -> print(client, ChangeLine.of(change)));
        if (page.gap() && page.more()) {
            showRest(client, page);
        }
    }

    /** Prints the present pairs that did not fit into the answer. */
    private void showRest(ClientMain client, KvReply.Changes page) {
        List<KvReply.Change> shown = page.changes();
        Optional<byte[]> last = Optional.of(shown.get(shown.size() - 1).key());
        KvQuery.Scan scan = KvQuery.Scan.of(bytes(key == null ? "" : key));
        while (last.isPresent()) {
            byte[] query = scan.after(last.get()).encode();
            KvReply reply = KeyValueVerbs.reply(throughOutages(
                    client, () -> await(client.cluster().query(query, Freshness.of(Consistency.LINEARIZABLE)))));
            KvReply.Page rest = KeyValueVerbs.decoded(reply::page);
            for (KvReply.Pair pair : rest.pairs()) {
                print(client, ChangeLine.of(new KvReply.Change(page.next(), pair.key(), Optional.of(pair.value()))));
            }
            last = rest.next();
        }
    }

    private static KvReply.Changes changes(ClientMain client, byte[] answer) {
        KvReply reply = KeyValueVerbs.reply(answer);
        KeyValueVerbs.check(client, new LinkedHashMap<>(), reply.status());
        return KeyValueVerbs.decoded(reply::changes);
    }
}
