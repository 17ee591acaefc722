package io.balsa.show.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.protocol.Bookmark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class ShardWaitsTest {
    private static final List<Long> POSITIONS = List.of(3L, 5L);
    private static final Duration BRIEF = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ShardWaits waits = new ShardWaits();
    private final TwoShards shards = new TwoShards();
    private long source = 1;

    private static final class TwoShards implements ShardWaits.Source<String> {
        private final List<CompletableFuture<List<String>>> queries = new ArrayList<>();
        private final List<Duration> times = new ArrayList<>();
        private List<String> news = List.of();
        private int reads;

        @Override
        public CompletionStage<List<String>> read() {
            reads++;
            return CompletableFuture.completedFuture(news);
        }

        @Override
        public CompletionStage<List<String>> await(int shard, Duration wait) {
            times.add(wait);
            queries.add(new CompletableFuture<>());
            return queries.get(queries.size() - 1);
        }
    }

    private CompletableFuture<List<String>> next(List<Long> positions, Duration wait) {
        return waits.next(
                        "pager",
                        positions.stream()
                                .map(position -> new Bookmark(position, source))
                                .toList(),
                        wait,
                        shards)
                .toCompletableFuture();
    }

    @Test
    void furtherWaitsAskNoShardWhileTheQueriesAreOpen() {
        for (int round = 0; round < 5; round++) {
            assertThat(next(POSITIONS, BRIEF)).succeedsWithin(LONG).isEqualTo(List.of());
        }

        assertThat(shards.reads).isOne();
        assertThat(shards.times).containsExactly(Duration.ofMinutes(1), Duration.ofMinutes(1));
    }

    @Test
    void aQueryOfAnEarlierWaitReportsTheNewsAndOnlyItIsSentAgain() {
        assertThat(next(POSITIONS, BRIEF)).succeedsWithin(LONG);
        CompletableFuture<List<String>> second = next(POSITIONS, LONG);

        shards.news = List.of("event");
        shards.queries.get(1).complete(shards.news);

        assertThat(second).isCompletedWithValue(List.of("event"));
        shards.news = List.of();
        assertThat(next(List.of(3L, 6L), LONG)).isNotDone();
        assertThat(shards.queries).hasSize(3);
    }

    @Test
    void openQueriesSayNothingOfAnotherPositionOrToACallWithoutATime() {
        assertThat(next(POSITIONS, BRIEF)).succeedsWithin(LONG);
        shards.news = List.of("event");

        assertThat(next(List.of(2L, 5L), LONG)).isCompletedWithValue(List.of("event"));
        assertThat(next(POSITIONS, Duration.ZERO)).isCompletedWithValue(List.of("event"));
    }

    @Test
    void aQueryThatEndsWithoutNewsIsSentAgainAndNoShardIsRead() {
        CompletableFuture<List<String>> first = next(POSITIONS, LONG);

        shards.queries.get(0).complete(List.of());

        assertThat(first).isCompletedWithValue(List.of());
        assertThat(next(POSITIONS, LONG)).isNotDone();
        assertThat(shards.queries).hasSize(3);
        assertThat(shards.reads).isOne();
    }

    @Test
    void aBookmarkOfAnotherSourceIsShownToTheShardsAtOnce() {
        assertThat(next(POSITIONS, BRIEF)).succeedsWithin(LONG);
        source = 2;

        assertThat(next(POSITIONS, LONG)).isNotDone();

        assertThat(shards.reads).isEqualTo(2);
    }

    @Test
    void aSingleWaitEndsWithAReadWhichFailsIfAShardHasGoneDown() {
        assertThat(ShardWaits.once(List.of(Bookmark.CONFIRMED), BRIEF, shards)).succeedsWithin(LONG);

        assertThat(shards.reads).isEqualTo(2);
    }

    @Test
    void anEarlierPositionGetsAQueryOfItsOwn() {
        CompletableFuture<List<String>> later = next(POSITIONS, LONG);
        CompletableFuture<List<String>> earlier = next(List.of(2L, 5L), LONG);

        assertThat(shards.queries).hasSize(3);
        shards.queries.get(2).completeExceptionally(new IllegalStateException("the shard is down"));
        assertThat(List.of(later, earlier)).allMatch(CompletableFuture::isDone);
        assertThat(shards.reads)
                .as("each wait reads the shards, which reports the failure")
                .isEqualTo(4);
    }
}
