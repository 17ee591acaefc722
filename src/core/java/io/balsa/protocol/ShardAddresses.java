package io.balsa.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.machine.codec.ByteReader;
import io.balsa.machine.codec.ByteWriter;
import io.balsa.model.Configuration;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a client finds the shards of a set. It is the answer to a query that the host of the main group's state machine
 * answers itself. Clients take the count from here and never from their settings, so that all agree on a key's shard.
 *
 * @param addresses those of each shard's nodes, in the order in which they are preferred as its leader
 */
@InternalApi
public record ShardAddresses(ShardSet set, List<List<String>> addresses) {
    /** No machine can have this name, so a node of an older version answers that it has no such machine. */
    private static final String MACHINE = "-shards";

    private static final byte[] ADDRESS = query("");

    /** Returns the query for the set of this name. */
    public static byte[] query(String set) {
        return MachineAddress.put(MACHINE, set.getBytes(UTF_8));
    }

    public static boolean isQuery(byte[] query) {
        return query.length >= ADDRESS.length && Arrays.equals(query, 0, ADDRESS.length, ADDRESS, 0, ADDRESS.length);
    }

    /** Answers a query for which {@link #isQuery} is true. */
    public static byte[] answer(byte[] query, Configuration applied) {
        return applied.decisions()
                .layout(new String(MachineAddress.content(query), UTF_8))
                .map(layout -> encode(layout, applied.members()))
                .orElseGet(MachineAddress::unknown);
    }

    private static byte[] encode(ShardLayout layout, Map<NodeId, String> members) {
        ShardSet set = layout.set();
        ByteWriter out = new ByteWriter().text(set.name()).integer(set.count()).integer(set.replicas());
        for (int shard = 0; shard < set.count(); shard++) {
            out.list(layout.addresses(shard, members), ByteWriter::text);
        }
        return out.end();
    }

    /**
     * Decodes an answer; empty if the node knows no such set. Bytes that a later version adds at the end are ignored.
     *
     * @throws IllegalArgumentException when the bytes are no such answer
     */
    public static Optional<ShardAddresses> decode(byte[] answer) {
        if (MachineAddress.isUnknown(answer)) {
            return Optional.empty();
        }
        ByteReader<IllegalArgumentException> in = new ByteReader<>(answer, IllegalArgumentException::new);
        ShardSet set = new ShardSet(in.text(), in.integer(), in.integer());
        return Optional.of(
                new ShardAddresses(set, in.list(set.count(), shard -> shard.list(shard.count(), ByteReader::text))));
    }
}
