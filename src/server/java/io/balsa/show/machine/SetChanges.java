package io.balsa.show.machine;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.client.Timers;
import io.balsa.coordination.ChangeFeeds;
import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.show.machine.MachineRefusal.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The changes of the keys with a prefix in all shards of a set, for HTTP and the command line. A <em>position</em> has
 * an index for each shard, with commas between them, and with {@code @} and the generation if that is not 0.
 */
@InternalApi
public final class SetChanges {
    private static final Pattern PLACE = Pattern.compile("([0-9]{1,18})(?:@([0-9]{1,18}))?");

    private final PerShard<Shard> shards;
    private final byte[] prefix;

    /** Sends a query to the store of one shard, which may wait so long for a change. */
    @FunctionalInterface
    public interface Queries {
        CompletionStage<Applied> await(byte[] query, Duration wait);
    }

    /**
     * @param changes in order within each shard
     * @param position after them
     * @param gap whether a shard no longer has all changes; the others are then left out too
     */
    public record Page(List<KvReply.Change> changes, String position, boolean gap) {
        public boolean isNews() {
            return gap || !changes.isEmpty();
        }
    }

    /** The store of one shard. All watchers of a process should use the same object, so that they wait together. */
    public static final class Shard {
        private final Queries queries;
        private final ChangeFeeds feeds;

        public Shard(Queries queries) {
            this.queries = queries;
            this.feeds = new ChangeFeeds((query, wait) -> queries.await(query.encode(), wait), Timers.OF_PROCESS);
        }
    }

    public SetChanges(PerShard<Shard> shards, byte[] prefix) {
        this.shards = shards.ofPrefix(prefix);
        this.prefix = prefix.clone();
    }

    /** Returns the position after all changes so far. */
    public CompletionStage<String> position() {
        Place present = new Place(-1, KvQuery.ChangesInGeneration.ANY);
        return shards.askAll(shard -> ask(shard, present, 1).thenApply(Place::new))
                .thenApply(SetChanges::text);
    }

    /**
     * Begins a request for about so many changes after a position.
     *
     * @throws MachineRefusal when the text is not a position of these shards
     */
    public Poll poll(String position, int limit) {
        return new Poll(parse(position), limit);
    }

    /** One request, which may ask several times until there is news. */
    public final class Poll {
        private final int limit;

        /** The prefix has not changed between the position of the request and these places. */
        private volatile List<Place> quietUntil;

        private volatile CompletableFuture<Boolean> news = new CompletableFuture<>();
        private List<ChangeFeeds.Wait> waits = List.of();
        private boolean isClosed;

        private Poll(List<Place> after, int limit) {
            this.quietUntil = after;
            this.limit = limit;
        }

        /** Asks every shard, so the page lacks no change that was committed before this call. */
        public CompletionStage<Page> now() {
            List<Place> after = quietUntil;
            return shards.askEach((number, shard) -> ask(shard, after.get(number), limit))
                    .thenApply(pages -> merge(after, pages));
        }

        /**
         * Returns changes as soon as there are any. When the time is over, the shards go on being watched for the next
         * call, and the position has not moved. A call without a time ends that, and returns the newest position.
         */
        public CompletionStage<Page> next(Duration wait) {
            if (!wait.isZero() && isWaiting()) {
                return awaitNews(wait);
            }
            return read(stopWaiting()).thenCompose(page -> {
                if (page.isNews() || wait.isZero()) {
                    return CompletableFuture.completedFuture(page);
                }
                beginWaiting();
                return awaitNews(wait);
            });
        }

        /** Stops watching the shards for good. */
        public synchronized void close() {
            isClosed = true;
            stopWaiting();
        }

        private synchronized boolean isWaiting() {
            return !waits.isEmpty() && !news.isDone();
        }

        private synchronized void beginWaiting() {
            List<Place> after = stopWaiting();
            CompletableFuture<Boolean> any = new CompletableFuture<>();
            news = any;
            if (!isClosed) {
                waits = shards.map((number, shard) -> shard.feeds.await(prefix, after.get(number)))
                        .all();
                waits.forEach(one -> one.ended().thenRun(() -> any.complete(true)));
            }
        }

        private synchronized List<Place> stopWaiting() {
            if (!waits.isEmpty()) {
                quietUntil = waits.stream().map(ChangeFeeds.Wait::cancel).toList();
                waits = List.of();
            }
            return quietUntil;
        }

        private CompletionStage<Page> awaitNews(Duration wait) {
            return Timers.OF_PROCESS
                    .completeAfter(news.copy(), false, wait)
                    .thenCompose(isNews -> isNews
                            ? read(stopWaiting())
                            : CompletableFuture.completedFuture(new Page(List.of(), text(quietUntil), false)));
        }

        /** Asks only the shards whose feeds do not know that the prefix is unchanged. */
        private CompletionStage<Page> read(List<Place> after) {
            return shards.askEach((number, shard) -> {
                        ChangeFeeds.Known known = shard.feeds.known(prefix, after.get(number));
                        Place place = known.place();
                        return known.isQuiet()
                                ? CompletableFuture.completedFuture(
                                        new KvReply.Changes(List.of(), place.index(), false, false, place.generation()))
                                : ask(shard, place, limit);
                    })
                    .thenApply(pages -> merge(after, pages));
        }

        private Page merge(List<Place> after, List<KvReply.Changes> pages) {
            if (pages.stream().anyMatch(KvReply.Changes::gap)) {
                return new Page(List.of(), text(after), true);
            }
            List<Place> next = new ArrayList<>(after);
            List<KvReply.Change> changes = new ArrayList<>();
            for (int shard : fairly(pages.size())) {
                if (changes.isEmpty()
                        || changes.size() + pages.get(shard).changes().size() <= limit) {
                    changes.addAll(pages.get(shard).changes());
                    next.set(shard, new Place(pages.get(shard)));
                }
            }
            if (changes.isEmpty()) {
                quietUntil = next;
            }
            return new Page(changes, text(next), false);
        }
    }

    /** Returns the numbers of the shards from a random one on, so that a busy shard cannot keep the others out. */
    static int[] fairly(int count) {
        int first = ThreadLocalRandom.current().nextInt(count);
        return IntStream.range(first, first + count).map(shard -> shard % count).toArray();
    }

    private CompletionStage<KvReply.Changes> ask(Shard shard, Place after, int limit) {
        return shard.queries
                .await(after.query(prefix, limit).encode(), Duration.ZERO)
                .thenApply(SetChanges::decode);
    }

    private static KvReply.Changes decode(Applied answer) {
        try {
            return KvReply.decode(answer.reply()).changes();
        } catch (MalformedException refused) {
            throw new MachineRefusal(Kind.MALFORMED, "a prefix has at most " + KvCommand.MAX_KEY_BYTES + " bytes");
        }
    }

    private List<Place> parse(String position) {
        List<Matcher> parts =
                Stream.of(position.split(",", -1)).map(PLACE::matcher).toList();
        if (parts.size() != shards.count() || !parts.stream().allMatch(Matcher::matches)) {
            throw new MachineRefusal(
                    Kind.MALFORMED,
                    "this is not a position of these " + shards.count()
                            + " shards: give that of an earlier answer unchanged");
        }
        return parts.stream()
                .map(part -> new Place(
                        Long.parseLong(part.group(1)), part.group(2) == null ? 0 : Long.parseLong(part.group(2))))
                .toList();
    }

    /** Returns the position that consists of a place in each shard. */
    public static String text(List<Place> places) {
        return places.stream()
                .map(place -> place.index() + (place.generation() == 0 ? "" : "@" + place.generation()))
                .collect(Collectors.joining(","));
    }
}
