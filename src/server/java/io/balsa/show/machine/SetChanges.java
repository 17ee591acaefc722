package io.balsa.show.machine;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.PerShard;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.show.machine.MachineRefusal.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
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

    private final PerShard<Queries> shards;
    private final ShardWaits waits;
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

    private record Place(long index, long generation) {
        Place(KvReply.Changes page) {
            this(page.next(), page.generation());
        }

        @Override
        public String toString() {
            return index + (generation == 0 ? "" : "@" + generation);
        }
    }

    public SetChanges(PerShard<Queries> shards, ShardWaits waits, byte[] prefix) {
        this.shards = shards.ofPrefix(prefix);
        this.waits = waits;
        this.prefix = prefix.clone();
    }

    /** Returns the position after all changes so far. */
    public CompletionStage<String> position() {
        Place present = new Place(-1, KvQuery.ChangesInGeneration.ANY);
        return shards.askAll(shard -> ask(shard, present, 1, Duration.ZERO).thenApply(Place::new))
                .thenApply(SetChanges::text);
    }

    /**
     * Returns about so many changes, as soon as there are any. It may return none before the wait is over.
     *
     * @throws MachineRefusal when the text is not a position of these shards
     */
    public CompletionStage<Page> after(String position, int limit, Duration wait) {
        return read(parse(position), limit).thenCompose(page -> {
            List<Place> places = parse(page.position());
            return page.isNews() || wait.isZero()
                    ? CompletableFuture.completedFuture(page)
                    : waits.any(
                                    HexFormat.of().formatHex(prefix),
                                    places.stream().map(Place::index).toList(),
                                    wait,
                                    shard -> ask(shards.get(shard), places.get(shard), 1, wait))
                            .thenCompose(news -> read(places, limit));
        });
    }

    private CompletionStage<Page> read(List<Place> after, int limit) {
        return shards.askEach((number, shard) -> ask(shard, after.get(number), limit, Duration.ZERO))
                .thenApply(pages -> {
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
                    return new Page(changes, text(next), false);
                });
    }

    /** Returns the numbers of the shards from a random one on, so that a busy shard cannot keep the others out. */
    static int[] fairly(int count) {
        int first = ThreadLocalRandom.current().nextInt(count);
        return IntStream.range(first, first + count).map(shard -> shard % count).toArray();
    }

    private CompletionStage<KvReply.Changes> ask(Queries shard, Place after, int limit, Duration wait) {
        KvQuery query = new KvQuery.ChangesInGeneration(
                new KvQuery.Changes(prefix, true, after.index(), limit), after.generation());
        return shard.await(query.encode(), wait).thenApply(SetChanges::decode);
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

    private static String text(List<Place> places) {
        return places.stream().map(Place::toString).collect(Collectors.joining(","));
    }
}
