package io.balsa.it.longrun;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.Transaction;
import io.balsa.coordination.Watch;
import io.balsa.history.FeedCheck;
import io.balsa.history.HistoryLine;
import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Contends with the others of its kind to publish the next number of the feed: see {@link FeedCheck}. */
final class FeedWorker extends Worker {
    private static final String MAP = "feed";
    private static final String COUNT = "feed-count";

    FeedWorker(Setting setting) {
        super(setting, 800);
    }

    /** Begins a watch of the feed that records each change. */
    static CompletionStage<Watch> watch(String client, Coordination shared, History history) {
        return shared.map(MAP).watchAllAsync(change -> history.add(line(client, change, history.now())));
    }

    private static HistoryLine line(String client, SharedMap.Change change, long now) {
        List<String> index = List.of(Long.toString(change.index()));
        String key = MAP + "/" + change.key();
        return new HistoryLine(
                client, Kind.CHANGE, key, index, Result.DONE, change.value().orElse(""), now, now);
    }

    @Override
    void step() {
        HistoryLine read = call(Kind.GET, COUNT, shared.counter(COUNT)::get);
        if (read.isDone()) {
            long next = Long.parseLong(read.value()) + 1;
            String number = Long.toString(next);
            Transaction transaction = next == 1
                    ? shared.transaction().ifAbsent(COUNT)
                    : shared.transaction().ifEquals(COUNT, read.value());
            Transaction whole = transaction.put(COUNT, number).put(MAP + "/" + next % FeedCheck.KEYS, number);
            call(Kind.TRANSACTION, COUNT, whole::commit, number);
        }
    }
}
