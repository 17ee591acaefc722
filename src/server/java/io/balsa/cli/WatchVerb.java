package io.balsa.cli;

import static io.balsa.cli.failure.Blocking.await;

import io.balsa.Consistency;
import io.balsa.cli.bulk.KeyCopy;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.Failure;
import io.balsa.client.PerShard;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.ChangeFeeds;
import io.balsa.coordination.ConsistentScan;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.model.Scope;
import io.balsa.show.ChangeLine;
import io.balsa.show.Covers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code watch}: prints the changes of keys as they happen, also while the leader changes. */
@Command(
        name = "watch",
        description = {
            "Prints the changes of a key as they happen, until interrupted.",
            "Each line shows the index of the change, put or del, the key, and the new value. The first"
                    + " line is the current value. The nodes keep only recent changes: after a long interruption or a"
                    + " restore, a gap line reports that changes are missing, and the current values follow."
        })
@Covers(value = Scope.SET, sets = true)
final class WatchVerb extends Verb {
    /** How long a node waits for a change before the client asks again. */
    static final Duration WAIT = Duration.ofSeconds(30);

    /** Gets the present pairs instead of changes. */
    private static final long PRESENT = -1;

    @Parameters(paramLabel = "KEY", arity = "0..1", description = "The key to watch; default: all keys.")
    private String key;

    @Option(names = "--prefix", description = "Watches all keys that begin with KEY.")
    private boolean prefix;

    @Option(
            names = "--from",
            paramLabel = "INDEX",
            description = "Starts with the changes from this index, instead of the current value.")
    private Optional<Long> from = Optional.empty();

    @Option(
            names = "--generation",
            paramLabel = "NUMBER",
            description = "The generation that INDEX belongs to: 0, or the last one that watch printed. If the"
                    + " cluster has been restored since, the first line is a gap.")
    private Optional<Long> saved = Optional.empty();

    @Option(
            names = "--after",
            paramLabel = "POSITION",
            description = "With --set, instead of --from: resumes after a \"position\" line of an earlier watch.")
    private Optional<String> position = Optional.empty();

    private long generation = KvQuery.ChangesInGeneration.ANY;

    @Override
    void run(ClientMain client) {
        boolean coversSet = client.namedSet().isPresent() && (key == null || prefix);
        if (coversSet ? from.isPresent() || saved.isPresent() : position.isPresent()) {
            throw Failure.usage(
                    "each shard has its own indexes",
                    "use --after for a prefix in a set, and --from for one key or one group");
        } else if (coversSet) {
            untilInterrupted(() -> new SetWatch(client, bytes(key == null ? "" : key)).run(position));
        } else {
            client.namedSet().ifPresent(any -> client.routeBy(key(key)));
            watchGroup(client);
        }
    }

    private void watchGroup(ClientMain client) {
        if (from.isPresent() && from.get() < 1) {
            throw Failure.usage("--from must be 1 or more", "the log begins at index 1");
        }
        if (saved.isPresent() && (from.isEmpty() || saved.get() < 0)) {
            throw Failure.usage("--generation must be 0 or more, and needs --from", "client.sh watch --help");
        }
        generation = saved.orElse(generation);
        Cluster cluster = client.cluster();
        KvQuery.ChangesInGeneration query = query(from.map(index -> index - 1).orElse(PRESENT));
        cluster.requireKeyValues();
        byte[] first = await(cluster.query(query.encode(), Freshness.of(Consistency.LINEARIZABLE)));
        KvReply.Changes page = changes(client, first);
        long reached = from.isPresent() ? showChanges(client, page) : showValues(client, page);
        untilInterrupted(() -> follow(client, reached));
    }

    private KvQuery.ChangesInGeneration query(long after) {
        boolean all = key == null;
        KvQuery.Changes changes = new KvQuery.Changes(
                all || prefix ? bytes(all ? "" : key) : key(key), all || prefix, after, KvQuery.Scan.MAX_PAIRS);
        return new KvQuery.ChangesInGeneration(changes, generation);
    }

    private void follow(ClientMain client, long last) {
        Cluster cluster = client.cluster();
        long after = last;
        while (true) {
            KvQuery.ChangesInGeneration query = query(after);
            byte[] answer = throughOutages(
                    client, () -> await(cluster.await(query.encode(), WAIT)).reply());
            KvReply.Changes page = changes(client, answer);
            after = showChanges(client, page);
            if (page.changes().isEmpty()) {
                pause();
            }
        }
    }

    /** Each of these methods returns the index after what it has printed. */
    private long showChanges(ClientMain client, KvReply.Changes page) {
        if (page.gap()) {
            client.print(ChangeLine.gap(page.next()));
        }
        return showValues(client, page);
    }

    private long showValues(ClientMain client, KvReply.Changes page) {
        if (page.gap() && page.more()) {
            return throughOutages(client, () -> showAllValues(client));
        }
        page.changes().forEach(change -> client.print(ChangeLine.of(change)));
        return page.next();
    }

    /** Prints present pairs that do not fit into one answer. */
    private long showAllValues(ClientMain client) {
        ConsistentScan scan = new ConsistentScan(
                PerShard.single(ScanVerb.storeOf(client.cluster(), Freshness.of(Consistency.LINEARIZABLE))),
                bytes(key == null ? "" : key),
                ConsistentScan.Purpose.WATCH);
        try (KeyCopy copy = KeyCopy.read(scan, client.output())) {
            ChangeFeeds.Place place = scan.places().get(0);
            noteGeneration(client, place.generation());
            copy.forEach(pair -> client.print(
                    ChangeLine.of(new KvReply.Change(place.index(), pair.key(), Optional.of(pair.value())))));
            return place.index();
        }
    }

    /** Decodes an answer and notes its generation. */
    private KvReply.Changes changes(ClientMain client, byte[] answer) {
        KvReply reply = KeyValueVerbs.reply(answer);
        KeyValueVerbs.check(client, new LinkedHashMap<>(), reply.status());
        KvReply.Changes page = KeyValueVerbs.decoded(reply::changes);
        noteGeneration(client, page.generation());
        return page;
    }

    /** Prints a new generation, because a saved index needs it. */
    private void noteGeneration(ClientMain client, long present) {
        if (present != Math.max(0, generation)) {
            client.output().remark("the following indexes belong to --generation " + present);
        }
        generation = present;
    }

    @Override
    boolean isEndless() {
        return true;
    }
}
