package io.balsa.persistence.machine;

import io.balsa.persistence.machine.HistoryRequests.Page;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The first rows of a scan that fit into a page, or into a step of a deletion.
 *
 * @param isAll whether no row follows
 */
record FirstRows<T>(List<T> rows, boolean isAll) {
    static <T> FirstRows<T> of(Iterator<T> scan, ToIntFunction<T> size) {
        List<T> rows = new ArrayList<>();
        long bytes = 0;
        while (scan.hasNext()) {
            T next = scan.next();
            bytes += size.applyAsInt(next);
            if (rows.size() == Page.MOST_ROWS || (bytes > Page.MOST_BYTES && !rows.isEmpty())) {
                return new FirstRows<>(rows, false);
            }
            rows.add(next);
        }
        return new FirstRows<>(rows, true);
    }

    /** Returns the position of the last row, or the end of the scan if no row follows. */
    long reached(ToLongFunction<T> position, long end) {
        return isAll ? end : position.applyAsLong(rows.getLast());
    }
}
