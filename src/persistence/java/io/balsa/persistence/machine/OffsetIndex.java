package io.balsa.persistence.machine;

import io.balsa.persistence.machine.Tables.Position;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Table;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The offsets and slices of the entries with each name, such as a tag. One row holds those of a block of 256 offsets.
 * Most writes therefore change a row that is still on the heap, while a new key would cost a search of the engine's
 * files.
 */
final class OffsetIndex {
    /** A row has these bytes for each entry, in the order of the offsets: the offset's last byte, and the slice. */
    private static final int WIDTH = 1 + Short.BYTES;

    private final Table<Position, byte[]> blocks;

    record Member(long offset, int slice) {}

    OffsetIndex(String name, Tables tables) {
        blocks = tables.declare(name, Position.class, byte[].class);
    }

    /** Adds an entry, usually as the last of its row. An entry that has one name twice is added once. */
    void add(Store store, String name, long offset, int slice) {
        Position block = blockOf(name, offset);
        byte[] row = blocks.get(store, block).orElse(new byte[0]);
        int at = row.length;
        while (at > 0 && Byte.compareUnsigned(row[at - WIDTH], (byte) offset) > 0) {
            at -= WIDTH;
        }
        if (at == 0 || row[at - WIDTH] != (byte) offset) {
            ByteBuffer longer = ByteBuffer.allocate(row.length + WIDTH);
            longer.put(row, 0, at).put((byte) offset).putShort((short) slice).put(row, at, row.length - at);
            blocks.put(store, block, longer.array());
        }
    }

    void remove(Store store, String name, long offset) {
        Position block = blockOf(name, offset);
        byte[] row = blocks.get(store, block).orElse(new byte[0]);
        ByteBuffer rest = ByteBuffer.allocate(row.length);
        for (int at = 0; at < row.length; at += WIDTH) {
            if (row[at] != (byte) offset) {
                rest.put(row, at, WIDTH);
            }
        }
        if (rest.position() == 0) {
            blocks.delete(store, block);
        } else {
            blocks.put(store, block, Arrays.copyOf(rest.array(), rest.position()));
        }
    }

    /** Returns the entries in a range of offsets, in their order. */
    Stream<Member> between(StoreView view, String name, long after, long through) {
        return blocks.scan(view)
                .from(blockOf(name, after))
                .through(blockOf(name, through))
                .rows()
                .flatMap(OffsetIndex::membersOf)
                .filter(member -> after < member.offset() && member.offset() <= through);
    }

    private static Stream<Member> membersOf(Table.Row<Position, byte[]> row) {
        ByteBuffer bytes = ByteBuffer.wrap(row.value());
        long first = row.key().number() << Byte.SIZE;
        return IntStream.iterate(0, at -> at < bytes.limit(), at -> at + WIDTH)
                .mapToObj(at -> new Member(first + Byte.toUnsignedInt(bytes.get(at)), bytes.getShort(at + 1)));
    }

    private static Position blockOf(String name, long offset) {
        return new Position(name, offset >> Byte.SIZE);
    }
}
