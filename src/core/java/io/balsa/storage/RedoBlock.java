package io.balsa.storage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * What one write and one sync have added to a {@link RedoLog}.
 *
 * <pre>
 * int   magic
 * int   checksum     CRC32C of the id of the redo log, the position of the block, and all that follows
 * long  sequence
 * long  neededFrom
 * int   bytes        of all records
 *
 * long  stamp        for each record: see {@link RedoMark}
 * long  segment
 * int   position
 * int   bytes
 * ...                those bytes of the segment
 * </pre>
 *
 * @param sequence counts the blocks from 1
 * @param neededFrom the oldest block whose records may not be in synced segments
 * @param content the block with its header
 */
record RedoBlock(long sequence, long neededFrom, ByteBuffer content) {
    static final int HEADER = 28;
    static final int RECORD_HEADER = 24;

    private static final int MAGIC = 0x42524244;
    private static final int CHECKED_FROM = 8;

    /** Fills an empty buffer with a block, and flips it. */
    static ByteBuffer encode(
            ByteBuffer out, long place, long sequence, long neededFrom, List<RedoLog.Stamped> records) {
        out.putInt(MAGIC).putInt(0).putLong(sequence).putLong(neededFrom).putInt(0);
        for (RedoLog.Stamped record : records) {
            SegmentBytes part = record.part();
            out.putLong(record.stamp()).putLong(part.segment()).putInt(part.position());
            out.putInt(part.bytes().remaining()).put(part.bytes().duplicate());
        }
        out.flip().putInt(HEADER - Integer.BYTES, out.limit() - HEADER);
        return out.putInt(4, checksum(out, place));
    }

    /** Returns the intact blocks in the bytes of a whole file, wherever they are. */
    static List<RedoBlock> findAll(ByteBuffer file, long logId) {
        List<RedoBlock> found = new ArrayList<>();
        byte[] bytes = file.array();
        for (int at = 0; at <= file.limit() - HEADER; at++) {
            if (bytes[at] == (byte) (MAGIC >>> 24) && file.getInt(at) == MAGIC) {
                Optional<RedoBlock> block = readAt(file, at, logId);
                block.ifPresent(found::add);
                at += block.map(intact -> intact.content.limit() - 1).orElse(0);
            }
        }
        return found;
    }

    private static Optional<RedoBlock> readAt(ByteBuffer file, int at, long logId) {
        int bytes = file.getInt(at + HEADER - Integer.BYTES);
        if (bytes < 0 || bytes > Math.min(RedoLog.MAX_BLOCK_BYTES, file.limit() - at) - HEADER) {
            return Optional.empty();
        }
        ByteBuffer block = file.slice(at, HEADER + bytes);
        return block.getInt(4) == checksum(block, place(logId, at))
                ? Optional.of(new RedoBlock(block.getLong(8), block.getLong(16), block))
                : Optional.empty();
    }

    /** Returns whether a block with this sequence number begins at a position, intact or not. */
    static boolean beginsAt(ByteBuffer file, int at, long sequence) {
        return at <= file.limit() - HEADER && file.getInt(at) == MAGIC && file.getLong(at + CHECKED_FROM) == sequence;
    }

    /** Returns the number that identifies a position. The same bytes elsewhere, as in a command, are not a block. */
    static long place(long logId, int position) {
        return logId ^ position;
    }

    /** Returns the position of a block that {@link #findAll} has found. */
    int position() {
        return content.arrayOffset();
    }

    /** Returns the stamp of each record. */
    LongStream stamps() {
        return records().mapToLong(content::getLong);
    }

    private IntStream records() {
        return IntStream.iterate(
                HEADER, at -> at < content.limit(), at -> at + RECORD_HEADER + content.getInt(at + 20));
    }

    /** Adds the records with this stamp to a list. */
    void collect(long stamp, List<SegmentBytes> parts) {
        records().filter(at -> content.getLong(at) == stamp).forEach(at -> {
            ByteBuffer bytes = content.slice(at + RECORD_HEADER, content.getInt(at + 20));
            parts.add(new SegmentBytes(content.getLong(at + 8), content.getInt(at + 16), bytes));
        });
    }

    private static int checksum(ByteBuffer block, long place) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, place));
        crc.update(block.slice(CHECKED_FROM, block.limit() - CHECKED_FROM));
        return (int) crc.getValue();
    }
}
