package io.balsa.model;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The encoding of a {@link ShardLayout} within a configuration: the set, its founders, and the nodes of each shard. */
final class ShardLayoutCodec {
    private ShardLayoutCodec() {}

    /** An upper bound of the encoded size. */
    static int bound(ShardLayout layout) {
        int founders = layout.founders().entrySet().stream()
                .mapToInt(founder -> bound(founder.getKey().name())
                        + bound(founder.getValue().address())
                        + Long.BYTES)
                .sum();
        int replicas = layout.replicas().stream()
                .flatMap(List::stream)
                .mapToInt(node -> bound(node.name()))
                .sum();
        return bound(layout.set().name()) + 3 * EntryCodec.MAX_VARINT_BYTES + founders + replicas;
    }

    private static int bound(String text) {
        return EntryCodec.MAX_VARINT_BYTES + 3 * text.length();
    }

    static void write(ShardLayout layout, ByteBuffer out) {
        EntryCodec.writeText(layout.set().name(), out);
        EntryCodec.writeNumber(layout.set().count(), out);
        EntryCodec.writeNumber(layout.set().replicas(), out);
        EntryCodec.writeNumber(layout.founders().size(), out);
        layout.founders().forEach((node, founder) -> {
            EntryCodec.writeText(node.name(), out);
            EntryCodec.writeText(founder.address(), out);
            out.putLong(founder.storageId());
        });
        layout.replicas().forEach(nodes -> nodes.forEach(node -> EntryCodec.writeText(node.name(), out)));
    }

    static ShardLayout read(ByteBuffer in) {
        ShardSet set =
                new ShardSet(EntryCodec.readText(in), (int) EntryCodec.readNumber(in), (int) EntryCodec.readNumber(in));
        SortedMap<NodeId, ShardLayout.Founder> founders = new TreeMap<>();
        for (long left = EntryCodec.readNumber(in); left > 0; left--) {
            founders.put(readNode(in), new ShardLayout.Founder(EntryCodec.readText(in), in.getLong()));
        }
        List<List<NodeId>> replicas = new ArrayList<>();
        while (replicas.size() < set.count()) {
            replicas.add(IntStream.range(0, set.replicas())
                    .mapToObj(any -> readNode(in))
                    .toList());
        }
        return new ShardLayout(set, replicas, founders);
    }

    private static NodeId readNode(ByteBuffer in) {
        return NodeId.of(EntryCodec.readText(in));
    }
}
