package io.balsa.role.log;

import io.balsa.model.Entries;
import java.util.ArrayList;
import java.util.List;

/**
 * The newest entries of the log in memory, as consecutive blocks. If clients send one command at a time, there are tens
 * of thousands of blocks. Nearly every access is to the last few, so a search begins at the end.
 */
final class LogTail {
    /** Blocks before {@link #oldest} are evicted. Their slots are removed when they are half of the list. */
    private final List<Entries> blocks = new ArrayList<>();

    private int oldest;
    private long bytes;

    long bytes() {
        return bytes;
    }

    void append(Entries entries) {
        blocks.add(entries);
        bytes += entries.bytes();
    }

    /** Removes the entry at {@code index} and all after it. */
    void truncateFrom(long index) {
        while (blocks.size() > oldest && blocks.get(blocks.size() - 1).last().index() >= index) {
            Entries cut = blocks.remove(blocks.size() - 1);
            bytes -= cut.bytes();
            if (cut.first().index() < index) {
                append(cut.upTo(index - 1));
            }
        }
    }

    /** Removes the oldest blocks while there are more than {@code maxBytes}, but no entry after {@code upTo}. */
    void evict(long maxBytes, long upTo) {
        while (bytes > maxBytes && blocks.get(oldest).last().index() <= upTo) {
            bytes -= blocks.set(oldest++, Entries.EMPTY).bytes();
        }
        if (oldest > blocks.size() / 2) {
            blocks.subList(0, oldest).clear();
            oldest = 0;
        }
    }

    long bytesAfter(long index) {
        long sum = 0;
        for (int at = blocks.size() - 1; at >= oldest && blocks.get(at).last().index() > index; at--) {
            sum += blocks.get(at).from(index + 1).bytes();
        }
        return sum;
    }

    /** Reads consecutive entries, as {@link RaftLog#blocks} describes. */
    List<Entries> read(long index, long upTo, int maxBytes) {
        List<Entries> found = new ArrayList<>();
        int left = maxBytes;
        long next = index;
        for (int at = find(index); at >= oldest && at < blocks.size() && next <= upTo && left > 0; at++) {
            Entries part = blocks.get(at).from(next).upTo(upTo);
            if (part.isEmpty() || (!found.isEmpty() && part.bytesOf(next) > left)) {
                break;
            }
            Entries fitting = part.limitedTo(left);
            found.add(fitting);
            left -= fitting.bytes();
            next = fitting.last().index() + 1;
            if (fitting.count() < part.count()) {
                break;
            }
        }
        return found;
    }

    /**
     * Returns the slot of the last block that begins at or before {@code index}; one before the oldest if none does.
     */
    private int find(long index) {
        int after = blocks.size();
        int step = 1;
        while (step > 0) {
            if (after - step >= oldest && blocks.get(after - step).first().index() > index) {
                after -= step;
                step *= 2;
            } else {
                step /= 2;
            }
        }
        return after - 1;
    }
}
