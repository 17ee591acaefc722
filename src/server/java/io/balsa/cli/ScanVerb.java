package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.cli.bulk.KeyCopy;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.Failure;
import io.balsa.client.PerShard;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.ConsistentScan;
import io.balsa.kv.KvReply;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.ChangeLine;
import io.balsa.show.Covers;
import io.balsa.show.Json;
import io.balsa.show.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code scan}. It shows each group at one moment, unless stale reads reach different nodes. */
@Command(
        name = "scan",
        aliases = {"ls", "keys"},
        description = {
            "Lists the keys that begin with PREFIX, and their values.",
            "It shows each group at one moment, unless stale reads reach different nodes."
        })
@Covers(value = Scope.SET, sets = true)
final class ScanVerb extends Verb {
    /** A longer list is printed in parts, so that it need not fit into the heap. Each pair counts 100 bytes more. */
    private static final int PART_BYTES = 1 << 20;

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "The key prefix; default: all keys.")
    private String prefix = "";

    @Option(names = "--limit", paramLabel = "N", description = "The maximum number of keys to list; default: all.")
    private int limit = Integer.MAX_VALUE;

    @Mixin
    private KeyValueVerbs.ReadOptions readOptions;

    private final TextTable table = new TextTable("KEY", "VALUE");
    private final List<KvReply.Pair> part = new ArrayList<>();
    private long partBytes;
    private long printed;

    @Override
    void run(ClientMain client) {
        if (limit < 0) {
            throw Failure.usage("--limit must be 0 or more", "without --limit, all keys are listed");
        }
        PerShard<ConsistentScan.Group> stores = stores(client, bytes(prefix), readOptions.freshness(client));
        ConsistentScan scan = new ConsistentScan(stores, bytes(prefix), ConsistentScan.Purpose.LIST, limit);
        try (KeyCopy copy = KeyCopy.read(scan, client.output())) {
            copy.forEach(pair -> add(client, pair));
        }
        printPart(client);
        if (client.format() == Answer.Format.JSON) {
            client.output().print(("],\"consistency\":\"" + readOptions.name() + "\"}\n").getBytes(UTF_8));
        }
        if (printed == 0 && prefix.endsWith("*")) {
            client.output().remark("no key begins with " + prefix + "; leave out the *, which is not a wildcard here");
        }
    }

    /** Returns the stores of the group or the set that the command line names, for linearizable reads. */
    static PerShard<ConsistentScan.Group> stores(ClientMain client, byte[] prefix) {
        return stores(client, prefix, Freshness.of(Consistency.LINEARIZABLE));
    }

    private static PerShard<ConsistentScan.Group> stores(ClientMain client, byte[] prefix, Freshness freshness) {
        client.groups().ofPrefix(prefix).get(0).requireKeyValues();
        return client.groups().map(group -> storeOf(group, freshness));
    }

    static ConsistentScan.Group storeOf(Cluster group, Freshness freshness) {
        return query -> group.query(query, freshness).thenApply(reply -> new Applied(0, reply));
    }

    private void add(ClientMain client, KvReply.Listed pair) {
        if (printed + part.size() >= limit) {
            return;
        }
        if (partBytes > PART_BYTES) {
            printPart(client);
        }
        part.add(new KvReply.Pair(pair.key(), pair.value()));
        partBytes += pair.key().length + pair.value().length + 100;
    }

    private void printPart(ClientMain client) {
        if (client.format() != Answer.Format.JSON) {
            part.forEach(pair -> table.row(pair.key(), pair.value()));
        }
        String text = switch (client.format()) {
            case TABLE -> printed == 0 ? table.aligned() : table.alignedRows();
            case TEXT -> table.tabbed();
            case JSON ->
                part.stream()
                        .map(pair -> new String(Json.encode(ChangeLine.fields(pair)), UTF_8))
                        .collect(Collectors.joining(",", printed == 0 ? "{\"entries\":[" : ",", ""));
        };
        client.output().print(text.getBytes(UTF_8));
        printed += part.size();
        part.clear();
        table.clear();
        partBytes = 0;
    }
}
