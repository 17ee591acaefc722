package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.machine.DueHandlerException;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.Ticket;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Timers and the end of sessions, on the heap and on disk. */
@ParameterizedClass
@EnumSource(Scripted.class)
final class TimersTest {
    private final EffectReplica replica;

    TimersTest(Scripted kind) {
        replica = new EffectReplica(kind);
    }

    @Test
    void aTimerFiresOnceAtTheFirstEntryThatHasReachedItsTime() {
        replica.at(100);
        replica.run("start a 50 emit a");
        assertThat(replica.nextExpiry()).isEqualTo(150);

        replica.at(149);
        replica.restart(1);
        replica.at(170);
        replica.restart(1);
        replica.at(1000);

        assertThat(replica.notes()).containsExactly("a@170");
        assertThat(replica.nextExpiry()).isEqualTo(NEVER);
    }

    @Test
    void aKeyReplacesAndCancelsItsTimer() {
        replica.run("start a 10 emit old; start b 20 emit b; start c 30 emit c");
        replica.run("start a 40 emit new; cancel b; cancel unknown");

        replica.idleUntil(100);

        assertThat(replica.notes()).containsExactly("c@30", "new@40");
    }

    @Test
    void timersOfOneEntryFireInTheOrderOfTheirTimesAndCanCancelEachOther() {
        replica.run("start z 10 emit first,cancel y; start y 20 emit cancelled; start x 30 emit last");

        replica.at(500);

        assertThat(replica.notes()).containsExactly("first@500", "last@500");
    }

    @Test
    void aTimerWithoutADelayWaitsForTheNextMillisecondAndAHugeOneDoesNotOverflow() {
        replica.at(7);
        replica.run("start a -5 emit soon; start b " + Long.MAX_VALUE + " emit never");

        replica.idleUntil(1_000_000);

        assertThat(replica.notes()).containsExactly("soon@8");
    }

    @Test
    void aMachineWithoutTimersHasTheSnapshotThatItHadBeforeThem() {
        byte[] before = replica.snapshot();
        replica.run("start a 10 nothing; start b 10 nothing");
        assertThat(replica.snapshot()).isNotEqualTo(before);

        replica.run("cancel a");
        replica.at(10);

        assertThat(replica.snapshot()).isEqualTo(before);
    }

    @Test
    void aHandlerThatDeletesAllItsKeysLeavesTimersAndEvents() {
        replica.run("add 1; emit kept; start a 10 emit fired");

        replica.run("clear");
        replica.restart(1);
        replica.at(10);

        assertThat(replica.notes()).containsExactly("kept@0", "fired@10");
    }

    @Test
    void theMachineLearnsOnceOfTheEndOfEachSessionThatItWatches() {
        long closed = replica.open(1000);
        long silent = replica.open(1000);
        long other = replica.open(1000);
        replica.hold(closed, "nothing");
        replica.hold(closed, "nothing");
        replica.hold(silent, "nothing");
        replica.restart(1);
        assertThat(replica.hosted().holdings().orElseThrow().holders()).containsOnly(closed, silent);

        replica.at(5);
        replica.close(closed);
        replica.close(other);
        replica.idleUntil(5000);

        assertThat(replica.notes()).containsExactly("ended@5", "ended@1001");
        assertThat(replica.hosted().holdings().orElseThrow().holders()).isEmpty();
    }

    @Test
    void aHandlerThatThrowsIsNamed() {
        replica.run("start job-7 10 throw");

        assertThatThrownBy(() -> replica.at(10))
                .isInstanceOf(DueHandlerException.class)
                .hasMessageContainingAll("the timer \"job-7\"", "ArithmeticException");
    }

    @Test
    void oneSkipSetsTheTimerThatFailsAsideAndDelaysNoOther() {
        replica.stamp(0, 1000, 1000);
        Ticket waiter = replica.stash(0, "take q 1000");
        replica.run("start a 10 emit before; start b 11 throw; at c 1012 throw; start d 13 emit after");
        replica.failAndSkipAt(50);
        replica.failAndSkipAt(50);
        replica.at(50);

        assertThat(replica.notes()).containsExactly("before@50", "after@50");
        assertThat(replica.answer(waiter)).isEqualTo("stashed");
        replica.idleUntil(Duration.ofDays(1000).toMillis());
        assertThat(replica.report().timers().setAside()).containsExactly("the timer \"b\"", "the timer \"c\"");
        replica.run("cancel b; start c 1 nothing");
        assertThat(replica.report().timers().setAside()).isEmpty();
    }

    @Test
    void aSkipSparesTheTimerThatHasOnlyWokenTheCommandThatFails() {
        Ticket poison = replica.stash(0, "picky; take q 1000");
        replica.run("start a 10 emit fired,add 1,unstash q");
        replica.failAndSkipAt(10);

        assertThat(replica.notes()).containsExactly("fired@10");
        assertThat(replica.cutShort(poison)).contains(CutShort.SKIP);
    }

    @Test
    void theReportSaysHowLateTheNextTimerIs() {
        replica.run("start a 100 nothing");

        assertThat(replica.report().after(99).timers().overdue()).isZero();
        assertThat(replica.report().after(350).timers().overdue()).isEqualTo(250);
    }

    @Test
    void twoSkipsOfAnOlderLogPutOffTheTimerThatFailsAndNoOther() {
        replica.run("start a 10 emit before; start b 11 throw; start c 12 emit after; start d 90 emit later");

        replica.skipAt(50);
        replica.restart(1);
        replica.at(51);
        replica.skipAt(52);
        replica.idleUntil(100);

        assertThat(replica.notes()).containsExactly("before@51", "after@53", "later@90");
        assertThat(replica.nextExpiry()).isEqualTo(52 + Duration.ofDays(1).toMillis());
        replica.run("cancel b");
        assertThat(replica.nextExpiry()).isEqualTo(NEVER);
    }

    @Test
    void atMostTenThousandFireAtOneEntry() {
        IntStream.range(0, 10_001).forEach(number -> replica.run("start t" + number + " 10 emit a"));

        replica.at(10);
        assertThat(replica.readers().newest()).isEqualTo(10_000);
        replica.at(11);
        assertThat(replica.readers().newest()).isEqualTo(10_001);
    }

    @Test
    void anEffectThatTheMachineHasNotDeclaredSaysWhatToAdd() {
        assertThatThrownBy(() -> replica.run("undeclared")).hasMessageContaining("declare it with emits");
    }

    @Test
    void aTimerCannotStash() {
        replica.run("start a 10 take q 100");

        assertThatThrownBy(() -> replica.at(10)).hasMessageContaining("only the handler of a command can stash");
    }
}
