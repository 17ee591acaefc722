package io.balsa.history;

import static io.balsa.history.HistoryLine.Kind.CHANGE;
import static io.balsa.history.HistoryLine.Kind.COMPARE_AND_SET;
import static io.balsa.history.HistoryLine.Kind.GET;
import static io.balsa.history.HistoryLine.Kind.HOLD;
import static io.balsa.history.HistoryLine.Kind.INCREMENT;
import static io.balsa.history.HistoryLine.Kind.PUT;
import static io.balsa.history.HistoryLine.Kind.TRANSACTION;
import static io.balsa.history.HistoryLine.Result.DONE;
import static io.balsa.history.HistoryLine.Result.NOT_DONE;
import static io.balsa.history.HistoryLine.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.history.HistoryLine.Kind;
import io.balsa.history.HistoryLine.Result;
import io.balsa.model.EntryId;
import io.balsa.model.Lineage;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each check of the long run accepts a good history, and rejects it with one bad line more. */
final class HistoryChecksTest {
    private static final String REGISTER = "register/1";
    private static final String SLOT = "slot/1";

    private long now;

    @Test
    void aLineIsOneJsonObject() {
        assertThat(line(COMPARE_AND_SET, REGISTER, DONE, "true", "", "a"))
                .hasToString("{\"client\":\"c\",\"kind\":\"compare-and-set\",\"key\":\"register/1\","
                        + "\"arguments\":[\"\",\"a\"],\"result\":\"done\",\"value\":\"true\",\"call\":1,\"return\":2}");
        assertThat(line(GET, SLOT, NOT_DONE, "no leader").toString())
                .contains("\"arguments\":[],\"result\":\"not-done\",\"reason\":\"no leader\"");
    }

    @Test
    void aRegisterIsLinearizable() {
        List<HistoryLine> good = List.of(
                line(COMPARE_AND_SET, REGISTER, DONE, "true", "", "a"),
                line(PUT, REGISTER, UNKNOWN, "", "late"),
                line(PUT, REGISTER, NOT_DONE, "", "never"),
                line(GET, REGISTER, UNKNOWN, "no answer"),
                line(PUT, REGISTER, DONE, "", "b"),
                line(GET, REGISTER, DONE, "late"));

        rejects(RegisterCheck::new, good, "Linearizable", line(GET, REGISTER, DONE, "b"));
        rejects(RegisterCheck::new, good, "Linearizable", line(GET, REGISTER, DONE, "never"));
        rejects(RegisterCheck::new, good, "Linearizable", line(COMPARE_AND_SET, REGISTER, DONE, "false", "late", "c"));
    }

    @Test
    void aFullRegisterIsJudgedAtOnceAndForgotten() {
        RegisterCheck check = new RegisterCheck();
        for (int i = 1; i < 2 * RegisterCheck.OPERATIONS_OF_A_KEY; i++) {
            check.add(line(GET, "register/" + i % 2, DONE, ""));
        }

        assertThat(check.openKeys()).isOne();
        assertThatThrownBy(() -> check.add(line(GET, "register/0", DONE, "x"))).isInstanceOf(BrokenPromise.class);
    }

    @Test
    void aSlotKeepsItsValue() {
        List<HistoryLine> good = List.of(
                line(GET, SLOT, DONE, ""),
                line(PUT, SLOT, UNKNOWN, "", "1"),
                line(PUT, SLOT, DONE, "", "2"),
                line(GET, SLOT, DONE, "1"),
                line(PUT, SLOT, DONE, "", "3"),
                line(PUT, SLOT, NOT_DONE, "", "4"),
                line(GET, SLOT, DONE, "3"));

        for (String wrong : List.of("", "1", "2", "4")) {
            rejects(SlotCheck::new, good, "Nothing is lost", line(GET, SLOT, DONE, wrong));
        }
    }

    @Test
    void anIncrementCountsOnce() {
        List<HistoryLine> good = List.of(
                line(INCREMENT, "n", UNKNOWN, ""),
                line(INCREMENT, "n", DONE, "1"),
                line(INCREMENT, "n", NOT_DONE, ""),
                line(INCREMENT, "n", DONE, "3"));

        rejects(CounterCheck::new, good, "Nothing is lost", line(INCREMENT, "n", DONE, "3"));
        rejects(CounterCheck::new, good, "Exactly once", line(INCREMENT, "n", DONE, "5"));
    }

    @Test
    void holdersFollowEachOtherWithRisingFences() {
        List<HistoryLine> good = List.of(hold(5, 10, 20), hold(9, 50, 60), hold(7, 30, 40));

        rejects(FenceCheck::new, good, "Fences rise", hold(8, 70, 80));
        rejects(FenceCheck::new, good, "Fences rise", hold(1, 70, 80));
        rejects(FenceCheck::new, good, "Fences rise", hold(9, 70, 80));
        rejects(FenceCheck::new, good, "A lock has one holder", hold(10, 55, 80));
        rejects(FenceCheck::new, good, "A lock has one holder", hold(6, 25, 35));
    }

    @Test
    void aWatchSeesEachNumberOnceAndInOrder() {
        List<HistoryLine> good = List.of(change(10, 1), change(11, 2), change(20, 4), change(20, 3), change(21, 5));

        rejects(FeedCheck::new, good, "No watch has a gap", change(30, 7));
        rejects(FeedCheck::new, good, "No watch has a gap", change(30, 5));
        rejects(FeedCheck::new, good, "No watch has a gap", change(21, 5));
        rejects(FeedCheck::new, good, "No watch has a gap", change(19, 6));
    }

    @Test
    void aWatchThatCatchesUpGetsAllPresentValues() {
        List<HistoryLine> present = IntStream.range(0, FeedCheck.KEYS)
                .mapToObj(older -> change(900, 500 - older))
                .toList();
        FeedCheck whole = new FeedCheck();
        judge(whole, Stream.concat(Stream.of(change(10, 1)), present.stream()));

        assertThat(whole.catchUps()).isOne();
        assertThatThrownBy(() -> judge(new FeedCheck(), present.stream().limit(FeedCheck.KEYS - 1)))
                .isInstanceOf(BrokenPromise.class);
    }

    @Test
    void oneTransactionPublishesEachNumberAndWatchesGetTheLast() {
        List<HistoryLine> good = List.of(
                line(TRANSACTION, "count", DONE, "true", "1"),
                line(TRANSACTION, "count", DONE, "false", "1"),
                change(10, 1),
                line(TRANSACTION, "count", DONE, "true", "2"));
        rejects(FeedCheck::new, good, "Transactions are atomic", line(TRANSACTION, "count", DONE, "true", "1"));

        FeedCheck check = new FeedCheck();
        good.forEach(check::add);
        assertThat(check.behind()).containsExactly("c");
        check.add(change(11, 2));
        assertThat(check.behind()).isEmpty();
    }

    @Test
    void onlyANewWriteIsProgress() {
        Stalls stalls = new Stalls();
        stalls.expect("c");
        stalls.add(line(PUT, SLOT, DONE, "", "1"));
        long fault = now - 1;
        stalls.add(line(GET, SLOT, DONE, "1"));
        stalls.add(line(PUT, SLOT, UNKNOWN, "", "2"));
        assertThat(stalls.since(fault)).containsExactly("c");

        stalls.add(line(PUT, SLOT, DONE, "", "3"));
        assertThat(stalls.since(fault)).isEmpty();
    }

    @Test
    void aLeakIsToldFromFillingCachesAndFromPeaks() {
        sampled(i -> Math.min(10, i) * 10L).judge();
        sampled(i -> i % 4 == 3 && i > 20 ? 500 : 100).judge();

        assertThatThrownBy(sampled(i -> 100 + 2L * i)::judge).hasMessageStartingWith("Resources stay flat");
    }

    @Test
    void aKeptFolderDiffersFromItsShardOnlyAfterItsCommittedEntries() {
        KeptFolder folder = new KeptFolder("kept", new EntryId(105, 2), new EntryId(110, 2));
        folder.judge(withThirdTermFrom(106));
        folder.judge(withThirdTermFrom(110));
        new KeptFolder("kept", EntryId.NONE, folder.last()).judge(withThirdTermFrom(103));

        assertThatThrownBy(() -> folder.judge(withThirdTermFrom(105)))
                .hasMessageStartingWith("A committed entry is never replaced");
        assertThatThrownBy(() -> folder.judge(withThirdTermFrom(111)))
                .hasMessageStartingWith("A node keeps only a folder with entries that its shard lacks");
        assertThatThrownBy(() -> folder.judge(Lineage.NONE)).hasMessageStartingWith("The shard's terms do not reach");
    }

    private static Lineage withThirdTermFrom(long index) {
        return new Lineage(List.of(new Lineage.Term(2, 1, 20), new Lineage.Term(3, index, 30)));
    }

    private static Flatness sampled(IntToLongFunction sample) {
        Flatness flatness = new Flatness("threads", 5);
        IntStream.range(0, 30).mapToLong(sample).forEach(flatness::add);
        return flatness;
    }

    private static void rejects(Supplier<HistoryCheck> check, List<HistoryLine> good, String promise, HistoryLine bad) {
        judge(check.get(), good.stream());
        assertThatThrownBy(() -> judge(check.get(), Stream.concat(good.stream(), Stream.of(bad))), "%s", bad)
                .isInstanceOf(BrokenPromise.class)
                .hasMessageStartingWith(promise);
    }

    private static void judge(HistoryCheck check, Stream<HistoryLine> history) {
        history.forEach(check::add);
        check.finish();
    }

    private HistoryLine line(Kind kind, String key, Result result, String value, String... arguments) {
        now += 2;
        return new HistoryLine("c", kind, key, List.of(arguments), result, value, now - 1, now);
    }

    private HistoryLine change(long index, long number) {
        return line(CHANGE, "feed/" + number % FeedCheck.KEYS, DONE, Long.toString(number), Long.toString(index));
    }

    private static HistoryLine hold(long fence, long from, long to) {
        return new HistoryLine("c", HOLD, "lock", List.of(), DONE, Long.toString(fence), from, to);
    }
}
