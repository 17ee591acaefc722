package io.balsa.persistence;

import io.balsa.persistence.machine.HistoryRequests.Page;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.Rows;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The pages of a replay. Each one shows how many events fit into a page, so the following ones are asked for by their
 * numbers, while the actor still gets the one before.
 */
final class ReplayPages {
    private static final int AHEAD = 3;

    private final Function<ReadEvents, CompletionStage<Rows>> read;
    private final String persistenceId;
    private final Deque<Asked> asked = new ArrayDeque<>();
    private long end;
    private long generation;

    /** The number after which the next range begins; negative until the first page has come. */
    private long askedThrough = -1;

    private record Asked(long through, CompletionStage<Rows> page) {}

    /** @param first the first page, which may reach beyond the end of the replay */
    ReplayPages(
            String persistenceId,
            long through,
            CompletionStage<Rows> first,
            Function<ReadEvents, CompletionStage<Rows>> read) {
        this.read = read;
        this.persistenceId = persistenceId;
        this.end = through;
        asked.add(new Asked(through, first));
    }

    boolean hasNext() {
        return !asked.isEmpty();
    }

    /** Waits for the next page. */
    List<byte[]> next() {
        Asked range = asked.remove();
        Rows page = Stages.join(range.page());
        requireOneHistory(page);
        end = Math.min(end, page.newest());
        if (askedThrough < 0) {
            askedThrough = page.reached();
        } else if (page.reached() < Math.min(range.through(), end)) {
            asked.addFirst(ask(page.reached(), range.through()));
        }
        long count = fittingCount(page.items());
        while (asked.size() < AHEAD && askedThrough < end) {
            long after = askedThrough;
            askedThrough += Math.min(count, end - after);
            asked.add(ask(after, askedThrough));
        }
        return page.items();
    }

    /** In a new generation, the numbers of the events so far may belong to other events. */
    private void requireOneHistory(Rows page) {
        if (askedThrough < 0) {
            generation = page.generation();
        } else if (page.generation() != generation) {
            throw new IllegalStateException("a restore or forced recovery may have replaced events of " + persistenceId
                    + " during its replay: recover it again");
        }
    }

    /** Returns how many such events a page holds. An empty page has met a gap, which may be of any length. */
    static long fittingCount(List<byte[]> rows) {
        long bytes = rows.stream().mapToLong(row -> row.length).sum();
        return rows.isEmpty()
                ? Long.MAX_VALUE
                : Math.clamp(rows.size() * (long) Page.MOST_BYTES / bytes, 1, Page.MOST_ROWS);
    }

    private Asked ask(long after, long through) {
        return new Asked(through, read.apply(new ReadEvents(persistenceId, after, through)));
    }
}
