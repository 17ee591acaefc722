package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Applied;
import io.balsa.client.Timers;
import io.balsa.coordination.ChangeFeeds.Known;
import io.balsa.coordination.ChangeFeeds.Place;
import io.balsa.kv.EncodedReplies;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ChangeFeedsTest {
    private static final Place START = new Place(10, 0);

    private final List<Asked> open = new ArrayList<>();
    private final ChangeFeeds feeds = new ChangeFeeds(
            (query, wait) -> {
                open.add(new Asked(query.changes(), new CompletableFuture<>()));
                return open.get(open.size() - 1).answer();
            },
            withoutPauses());

    private record Asked(KvQuery.Changes query, CompletableFuture<Applied> answer) {}

    /** Timers that have ended resume at once. */
    private static Timers withoutPauses() {
        Timers timers = new Timers(Timers.OF_PROCESS.environment());
        timers.close("no pauses");
        return timers;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static KvReply.Change change(long index, String key) {
        return new KvReply.Change(index, bytes(key), Optional.of(bytes("value")));
    }

    private Asked take(String prefix) {
        Asked found = open.stream()
                .filter(asked -> new String(asked.query().key(), UTF_8).equals(prefix))
                .findFirst()
                .orElseThrow();
        open.remove(found);
        return found;
    }

    private Applied answer(String prefix, long next, boolean gap, List<KvReply.Change> changes) {
        Applied answer = new Applied(next, EncodedReplies.of(new KvReply.Changes(changes, next, gap, false, 0)));
        take(prefix).answer().complete(answer);
        return answer;
    }

    private static Optional<Known> outcome(ChangeFeeds.Wait wait) {
        return Optional.ofNullable(wait.ended().toCompletableFuture().getNow(null));
    }

    /** One watcher waits for all keys, so later ones share its feed. */
    private ChangeFeeds.Wait underAll(String prefix) {
        feeds.await(bytes(""), START);
        return feeds.await(bytes(prefix), START);
    }

    @Test
    void aThousandPrefixesNeedFewQueries() {
        IntStream.range(0, 1000).forEach(number -> feeds.await(bytes("w" + number + "/"), START));

        assertThat(open).hasSizeLessThan(20).allMatch(asked -> asked.query().key()[0] == 'w');
    }

    @Test
    void prefixesWithNothingInCommonNeedFewQueriesToo() {
        IntStream.range(0, 1000).forEach(number -> feeds.await(bytes(Integer.toHexString(number * 0x9E3779B1)), START));

        assertThat(open).hasSizeLessThan(20);
    }

    @Test
    void aSingleWatcherGetsTheAnswerToItsOwnQuery() {
        ChangeFeeds.Wait wait = feeds.await(bytes("a/"), START);

        Applied answer = answer("a/", 12, false, List.of(change(12, "a/k")));

        assertThat(outcome(wait)).contains(new Known(new Place(11, 0), false, Optional.of(answer)));
        assertThat(open).isEmpty();
    }

    @Test
    void aChangeWakesOnlyItsWatchersJustBeforeItsIndex() {
        ChangeFeeds.Wait concerned = underAll("a/");
        ChangeFeeds.Wait other = feeds.await(bytes("b/"), START);

        answer("", 30, false, List.of(change(15, "a"), change(20, "a/k"), change(25, "a/l"), change(26, "c")));

        assertThat(outcome(concerned)).contains(Known.askAfter(new Place(19, 0)));
        assertThat(outcome(other)).isEmpty();
        assertThat(take("").query().after()).isEqualTo(30);
        assertThat(other.cancel()).isEqualTo(new Place(30, 0));
    }

    @Test
    void aWatcherIsNotWokenByWhatItKnows() {
        underAll("b/");
        ChangeFeeds.Wait ahead = feeds.await(bytes("a/"), new Place(20, 0));

        answer("", 15, false, List.of(change(15, "a/k")));

        assertThat(outcome(ahead)).isEmpty();
        assertThat(ahead.cancel()).isEqualTo(new Place(20, 0));
    }

    @Test
    void aWatcherMissesNothingBetweenTwoWaits() {
        underAll("b/");

        answer("", 30, false, List.of(change(20, "a/k")));

        assertThat(outcome(feeds.await(bytes("a/"), START))).contains(Known.askAfter(new Place(19, 0)));
        assertThat(feeds.known(bytes("c/"), START)).isEqualTo(new Known(new Place(30, 0), true, Optional.empty()));
    }

    @Test
    void aWatcherThatIsFarBehindMustAskTheShard() {
        underAll("b/");

        answer(
                "",
                200,
                false,
                LongStream.range(11, 200)
                        .mapToObj(index -> change(index, index == 11 ? "a/k" : "c"))
                        .toList());

        assertThat(feeds.known(bytes("a/"), START)).isEqualTo(Known.askAfter(START));
        assertThat(outcome(feeds.await(bytes("a/"), START))).contains(Known.askAfter(START));
    }

    @Test
    void onlyTheShardJudgesAPlaceThatItHasNotNamed() {
        underAll("b/");

        assertThat(feeds.known(bytes("a/"), new Place(11, 0)).isQuiet()).isFalse();
        assertThat(feeds.known(bytes("a/"), new Place(10, 1)).isQuiet()).isFalse();
    }

    @Test
    void aWatcherKeepsWhatItsFeedKnewWhenThatFails() {
        ChangeFeeds.Wait wait = underAll("a/");
        feeds.await(bytes("b/"), START);
        answer("", 30, false, List.of(change(20, "c")));

        take("").answer().completeExceptionally(new IllegalStateException("down"));

        assertThat(outcome(wait)).contains(Known.askAfter(new Place(30, 0)));
    }

    @Test
    void aGapOrAFailureSendsEachWatcherToTheShard() {
        ChangeFeeds.Wait beforeGap = underAll("a/");
        answer("", 30, true, List.of());
        ChangeFeeds.Wait beforeFailure = underAll("a/");
        take("").answer().completeExceptionally(new IllegalStateException("down"));

        assertThat(outcome(beforeGap)).contains(Known.askAfter(START));
        assertThat(outcome(beforeFailure)).contains(Known.askAfter(START));
        assertThat(feeds.known(bytes("a/"), START).isQuiet()).isFalse();
        assertThat(open).isEmpty();
    }

    @Test
    void aFeedEndsOneRoundAfterItsLastWatcherHasLeft() {
        feeds.await(bytes("a/"), START).cancel();

        answer("a/", 10, false, List.of());
        answer("a/", 10, false, List.of());

        assertThat(open).isEmpty();
    }
}
