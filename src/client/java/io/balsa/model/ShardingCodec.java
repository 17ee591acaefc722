package io.balsa.model;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The encoding of {@link Sharding} within a configuration. Each list begins with its length. */
final class ShardingCodec {
    private static final int NUMBER = EntryCodec.MAX_VARINT_BYTES;

    /** The most shards of a set whose layout is stored in the first list. */
    private static final int SMALL_SET = 100;

    private ShardingCodec() {}

    /** An upper bound of the encoded size. */
    static int bound(Sharding sharding) {
        int bound = 3 * NUMBER
                + bound(sharding.drained())
                + sharding.order().map(order -> bound(order.nodes())).orElse(0);
        bound += sharding.ownKeys()
                .map(own -> 6 * NUMBER + own.set().name().length())
                .orElse(0);
        for (RemovedSet removed : sharding.removed()) {
            bound += 4 * NUMBER + removed.set().name().length();
        }
        for (ShardLayout layout : sharding.layouts()) {
            bound += 4 * NUMBER
                    + layout.set().name().length()
                    + bound(layout.founders().keySet());
            for (ShardLayout.Shard shard : layout.shards()) {
                bound += NUMBER
                        + bound(shard.settled().nodes())
                        + bound(shard.wanted().nodes())
                        + bound(shard.former());
            }
        }
        return bound;
    }

    /** Allows for a number beside the list, and beside each node. */
    private static int bound(Collection<NodeId> nodes) {
        return 2 * NUMBER
                + nodes.stream()
                        .mapToInt(node -> 2 * NUMBER + 3 * node.name().length())
                        .sum();
    }

    /** Leaves out the removed sets and the {@link #laterLayouts}, which are stored at the end of the entry. */
    static void write(Sharding sharding, ByteBuffer out) {
        writeList(
                sharding.layouts().stream().takeWhile(ShardingCodec::isSmall).toList(),
                ShardingCodec::writeLayout,
                out);
        writeList(sharding.drained(), ShardingCodec::writeNode, out);
        writeList(sharding.order().stream().toList(), ShardingCodec::writeOrder, out);
    }

    /** Returns the layouts from the first large set on, which are stored at the end of the entry. */
    static List<ShardLayout> laterLayouts(Sharding sharding) {
        return sharding.layouts().stream().dropWhile(ShardingCodec::isSmall).toList();
    }

    private static boolean isSmall(ShardLayout layout) {
        return layout.set().count() <= SMALL_SET;
    }

    static Sharding read(ByteBuffer in) {
        return new Sharding(
                readList(ShardingCodec::readLayout, in),
                readList(ShardingCodec::readNode, in),
                readList(ShardingCodec::readOrder, in).stream().findFirst(),
                List.of());
    }

    static void writeRemoved(RemovedSet removed, ByteBuffer out) {
        writeSet(removed.set(), out);
        EntryCodec.writeNumber(removed.withData() ? 1 : 0, out);
    }

    static RemovedSet readRemoved(ByteBuffer in) {
        return new RemovedSet(readSet(in), EntryCodec.readNumber(in) != 0);
    }

    static void writeOwnKeys(OwnKeys keys, ByteBuffer out) {
        writeSet(keys.set(), out);
        EntryCodec.writeNumber(keys.shard(), out);
    }

    static OwnKeys readOwnKeys(ByteBuffer in) {
        return new OwnKeys(readSet(in), (int) EntryCodec.readNumber(in));
    }

    private static void writeSet(ShardSet set, ByteBuffer out) {
        EntryCodec.writeText(set.name(), out);
        EntryCodec.writeNumber(set.count(), out);
        EntryCodec.writeNumber(set.replicas(), out);
    }

    private static ShardSet readSet(ByteBuffer in) {
        return new ShardSet(EntryCodec.readText(in), (int) EntryCodec.readNumber(in), (int) EntryCodec.readNumber(in));
    }

    static void writeLayout(ShardLayout layout, ByteBuffer out) {
        writeSet(layout.set(), out);
        writeList(layout.shards(), ShardingCodec::writeShard, out);
        writeList(layout.founders().keySet(), ShardingCodec::writeNode, out);
        layout.founders().values().forEach(out::putLong);
    }

    static ShardLayout readLayout(ByteBuffer in) {
        ShardSet set = readSet(in);
        List<ShardLayout.Shard> shards = readList(ShardingCodec::readShard, in);
        SortedMap<NodeId, Long> founders = new TreeMap<>();
        readList(ShardingCodec::readNode, in).forEach(node -> founders.put(node, in.getLong()));
        return new ShardLayout(set, shards, founders);
    }

    private static void writeShard(ShardLayout.Shard shard, ByteBuffer out) {
        writeOrder(shard.settled(), out);
        writeOrder(shard.wanted(), out);
        EntryCodec.writeNumber(shard.moving() ? 1 : 0, out);
        writeList(shard.former(), ShardingCodec::writeNode, out);
    }

    private static ShardLayout.Shard readShard(ByteBuffer in) {
        return new ShardLayout.Shard(
                readOrder(in), readOrder(in), EntryCodec.readNumber(in) != 0, readList(ShardingCodec::readNode, in));
    }

    private static void writeOrder(ShardOrder order, ByteBuffer out) {
        EntryCodec.writeNumber(order.revision(), out);
        writeList(order.nodes(), ShardingCodec::writeNode, out);
    }

    private static ShardOrder readOrder(ByteBuffer in) {
        return new ShardOrder(EntryCodec.readNumber(in), readList(ShardingCodec::readNode, in));
    }

    private static void writeNode(NodeId node, ByteBuffer out) {
        EntryCodec.writeText(node.name(), out);
    }

    private static NodeId readNode(ByteBuffer in) {
        return NodeId.of(EntryCodec.readText(in));
    }

    static <T> void writeList(Collection<T> items, BiConsumer<T, ByteBuffer> writer, ByteBuffer out) {
        EntryCodec.writeNumber(items.size(), out);
        items.forEach(item -> writer.accept(item, out));
    }

    static <T> List<T> readList(Function<ByteBuffer, T> reader, ByteBuffer in) {
        List<T> items = new ArrayList<>();
        for (long left = EntryCodec.readNumber(in); left > 0; left--) {
            items.add(reader.apply(in));
        }
        return items;
    }
}
