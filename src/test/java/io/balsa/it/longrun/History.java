package io.balsa.it.longrun;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.TakenException;
import io.balsa.history.CounterCheck;
import io.balsa.history.FeedCheck;
import io.balsa.history.FenceCheck;
import io.balsa.history.HistoryCheck;
import io.balsa.history.HistoryLine;
import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import io.balsa.history.RegisterCheck;
import io.balsa.history.SlotCheck;
import io.balsa.history.Stalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Collects the operations of all clients. The main thread writes them to a file, and passes them to the checks. */
final class History implements AutoCloseable {
    private final long origin = System.nanoTime();
    private final Queue<HistoryLine> unchecked = new ConcurrentLinkedQueue<>();
    private final FeedCheck feed = new FeedCheck();
    private final Stalls stalls = new Stalls();
    private final List<HistoryCheck> checks =
            List.of(new RegisterCheck(), new SlotCheck(), new CounterCheck(), new FenceCheck(), feed, stalls);
    private final Map<Kind, long[]> counts = new EnumMap<>(Kind.class);
    private final Writer file;

    History(Path file) throws IOException {
        this.file = Files.newBufferedWriter(file);
    }

    /** Returns the time on the clock of the history. Any thread may call it. */
    long now() {
        return System.nanoTime() - origin;
    }

    /** Prints an event with the time of day, which the logs of the nodes have, and the time of the history. */
    void note(String event) {
        System.out.printf(Locale.ROOT, "%tT.%<tL at %d: %s%n", LocalTime.now(ZoneId.systemDefault()), now(), event);
    }

    /** Sends a request and records it. Any thread may call it. A failure that is no outcome is thrown. */
    HistoryLine call(String client, Kind kind, String key, List<String> arguments, Supplier<Object> request) {
        long invoked = now();
        Result result = Result.DONE;
        String value;
        try {
            value = request.get().toString();
        } catch (UnavailableException | RefusedException | TakenException | OutcomeUnknownException failed) {
            result = failed instanceof OutcomeUnknownException ? Result.UNKNOWN : Result.NOT_DONE;
            value = failed.getClass().getSimpleName() + ": " + failed.getMessage();
        }
        HistoryLine line = new HistoryLine(client, kind, key, arguments, result, value, invoked, now());
        add(line);
        return line;
    }

    /** Any thread may call it. */
    void add(HistoryLine line) {
        unchecked.add(line);
    }

    void check() {
        for (HistoryLine line = unchecked.poll(); line != null; line = unchecked.poll()) {
            write(line);
            counts.computeIfAbsent(line.kind(), kind -> new long[Result.values().length])[
                    List.of(Result.values()).indexOf(line.result())]++;
            for (HistoryCheck check : checks) {
                check.add(line);
            }
        }
    }

    void finish() {
        check();
        checks.forEach(HistoryCheck::finish);
    }

    Stalls stalls() {
        return stalls;
    }

    List<String> watchersBehind() {
        return feed.behind();
    }

    long catchUps() {
        return feed.catchUps();
    }

    /** Returns its rows of the summary. */
    List<String> rows() {
        List<String> rows = new ArrayList<>();
        long[] all = new long[Result.values().length];
        counts.forEach((kind, byResult) -> {
            rows.add(row(HistoryLine.word(kind), byResult));
            for (int i = 0; i < all.length && kind != Kind.CHANGE && kind != Kind.HOLD; i++) {
                all[i] += byResult[i];
            }
        });
        rows.add(0, row("all requests", all));
        rows.add("| watches that got present values in place of changes | " + catchUps() + " |");
        return rows;
    }

    private static String row(String name, long[] counts) {
        return String.format(
                Locale.ROOT, "| %s | %,d done, %,d not done, %,d unknown |", name, counts[0], counts[1], counts[2]);
    }

    private void write(HistoryLine line) {
        try {
            file.write(line + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** After a failure the file also gets the lines that were not checked. */
    @Override
    public void close() throws IOException {
        try (file) {
            unchecked.forEach(this::write);
        }
    }
}
