package io.balsa.show.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Freshness;
import io.balsa.show.Answer;
import io.balsa.show.machine.MachineRefusal.Kind;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.ReaderRequests;
import io.balsa.typed.Readers;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.RoutingQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The clients of one typed state machine in all shards of a set, or in a single group, for requests in JSON. */
@InternalApi
public record JsonShards(PerShard<JsonClient> shards) {
    private static final int MOST_EVENTS = 1000;

    /** How long a shard may take to name a routing key before the next one is asked too. */
    private static final Duration HEAD_START = Duration.ofMillis(300);

    /**
     * Returns the shard of a request. Only the state machine has its record, so one that is up is asked for the key.
     */
    public CompletionStage<Integer> shardOf(byte[] request, boolean isCommand) {
        CompletableFuture<byte[]> key = new CompletableFuture<>();
        askForKey(
                new RoutingQuestion(new Explanation(isCommand, request)),
                SetChanges.fairly(shards.count()),
                0,
                key,
                new AtomicInteger());
        return key.thenApply(shards.set().orElseThrow()::shardOf);
    }

    private void askForKey(
            RoutingQuestion question, int[] order, int attempt, CompletableFuture<byte[]> key, AtomicInteger failures) {

        shards.get(order[attempt]).routingKey(question).whenComplete((found, failure) -> {
            if (failure == null) {
                key.complete(found);
            } else if (failures.incrementAndGet() == order.length
                    || !(Waits.causeOf(failure) instanceof UnavailableException)) {
                key.completeExceptionally(failure);
            }
        });
        if (attempt + 1 < order.length) {
            TimerThread.unlessDone(key, HEAD_START, () -> askForKey(question, order, attempt + 1, key, failures));
        }
    }

    /** Asks all shards. The answer has a line for each. */
    public CompletionStage<Answer> readAll(byte[] query, Freshness freshness) {
        return shards.askAll(shard -> shard.readAsOneOfAll(query, freshness)
                        .thenCompose(applied -> shard.answer(query, false, applied)))
                .thenApply(answers -> {
                    record Replies(boolean ok, List<Object> shards) {}
                    return Answer.of(
                            new Replies(true, answers.stream().map(Answer::json).toList()),
                            answers.stream()
                                    .map(one -> new String(one.in(Answer.Format.TEXT), UTF_8).stripTrailing())
                                    .collect(Collectors.joining("\n")));
                });
    }

    public CompletionStage<Answer> readers() {
        return shards.askAll(shard -> shard.readers(false).list())
                .thenApply(groups -> ReaderAnswers.list(groups, shards.set().isPresent()));
    }

    public CompletionStage<Answer> addReader(String reader, Bookmarks after) {
        return change(reader, after, (shard, own) -> shard.addReader(reader, own));
    }

    public CompletionStage<Answer> confirm(String reader, Bookmarks handled) {
        return change(
                reader,
                handled,
                (shard, own) -> own.equals(Bookmark.CONFIRMED)
                        ? shard.readers(false).confirm(reader, 0)
                        : shard.readers(false).confirm(reader, own));
    }

    private CompletionStage<Answer> change(
            String reader, Bookmarks given, BiFunction<JsonClient, Bookmark, CompletionStage<Long>> change) {
        Bookmarks fitted = fitted(given, shards);
        // No shard must accept its part of a bookmark that another one knows to be foreign.
        CompletionStage<?> checked = shards.count() == 1
                ? CompletableFuture.completedFuture(fitted)
                : shards.askEach((number, shard) -> shard.readers(false).requireSource(reader, fitted.in(number)));
        return checked.thenCompose(own -> shards.changeEach((number, shard) -> change.apply(shard, fitted.in(number))))
                .thenApply(ReaderAnswers::confirmed);
    }

    public CompletionStage<Answer> removeReader(String reader) {
        return shards.changeEach((number, shard) -> shard.readers(false).remove(reader))
                .thenApply(existed -> ReaderAnswers.removed(reader, existed.contains(true)));
    }

    /** Returns the next events as soon as there are any. Returns none only if every shard has said so at the end. */
    public CompletionStage<List<Event<byte[]>>> events(String reader, Bookmarks given, Duration wait) {
        Bookmarks after = fitted(given, shards);
        return shards.set().isEmpty()
                ? eventsOf(0, reader, after, wait)
                : ShardWaits.once(after.all(), wait, source(reader, after));
    }

    /** Is one round of a longer wait, which ends with a round without a time. It may return none early. */
    public CompletionStage<List<Event<byte[]>>> events(
            String reader, Bookmarks given, Duration wait, ShardWaits waits) {
        Bookmarks after = fitted(given, shards);
        return shards.set().isEmpty()
                ? eventsOf(0, reader, after, wait)
                : waits.next(shards.get(0).name().orElse("") + "/" + reader, after.all(), wait, source(reader, after));
    }

    private ShardWaits.Source<Event<byte[]>> source(String reader, Bookmarks after) {
        return new ShardWaits.Source<>() {
            @Override
            public CompletionStage<List<Event<byte[]>>> read() {
                return events(reader, after);
            }

            @Override
            public CompletionStage<List<Event<byte[]>>> await(int shard, Duration wait) {
                return eventsOf(shard, reader, after, wait);
            }
        };
    }

    private CompletionStage<List<Event<byte[]>>> eventsOf(int shard, String reader, Bookmarks after, Duration wait) {
        return shards.get(shard).readers(!wait.isZero()).read(reader, after.in(shard), wait);
    }

    /** Returns a bookmark for each group. */
    public static Bookmarks fitted(Bookmarks given, PerShard<?> groups) {
        try {
            return groups.set().isEmpty() ? Bookmarks.of(given.only()) : ReaderRequests.fitted(given, groups.count());
        } catch (IllegalArgumentException ofSet) {
            throw new MachineRefusal(Kind.MALFORMED, ofSet.getMessage());
        }
    }

    /** A bookmark must name the confirmed positions, because it may be stored until later ones are confirmed. */
    private CompletionStage<List<Event<byte[]>>> events(String reader, Bookmarks given) {
        return shards.askEach((number, shard) -> given.in(number).equals(Bookmark.CONFIRMED)
                        ? shard.readers(false).list().thenApply(list -> confirmedBy(reader, list))
                        : CompletableFuture.completedFuture(given.in(number)))
                .thenCompose(after -> merged(reader, new Bookmarks(after)));
    }

    private static Bookmark confirmedBy(String reader, Readers list) {
        return list.readers().stream()
                .filter(one -> one.name().equals(reader))
                .findFirst()
                .map(one -> new Bookmark(one.confirmed(), Bookmark.NO_SOURCE))
                .orElse(Bookmark.CONFIRMED);
    }

    private CompletionStage<List<Event<byte[]>>> merged(String reader, Bookmarks after) {
        return shards.askEach((number, shard) -> eventsOf(number, reader, after, Duration.ZERO))
                .thenApply(pages -> {
                    long busy = Math.max(
                            1, pages.stream().filter(page -> !page.isEmpty()).count());
                    List<Event<byte[]>> all = new ArrayList<>();
                    IntStream.range(0, pages.size()).forEach(shard -> {
                        Bookmarks before =
                                all.isEmpty() ? after : all.get(all.size() - 1).bookmarks();
                        pages.get(shard).stream()
                                .limit(MOST_EVENTS / busy)
                                .forEach(event -> all.add(event.in(shard, before)));
                    });
                    return all;
                });
    }
}
