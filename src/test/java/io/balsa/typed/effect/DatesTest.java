package io.balsa.typed.effect;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.released.Levels;
import io.balsa.typed.Effect;
import io.balsa.typed.protocol.ReaderReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The date of handlers, timers and events, on the heap and on disk. */
@ParameterizedClass
@EnumSource(Scripted.class)
final class DatesTest {
    private static final long NOON = 1_800_000_000_000L;
    private static final long YEAR = Duration.ofDays(365).toMillis();

    private final Scripted kind;
    private final EffectReplica replica;

    DatesTest(Scripted kind) {
        this.kind = kind;
        this.replica = new EffectReplica(kind);
    }

    @Test
    void aTimerFiresOnceAtItsDateWhichItsEventHas() {
        replica.stamp(100, NOON, NOON);
        replica.run("at a " + (NOON + 50) + " emit dated; start b 20 emit early; start c 70 emit late");
        replica.restart(1);
        replica.idleUntil(1000);
        replica.stamp(1000, NOON + YEAR, NOON + YEAR);

        assertThat(replica.notes()).containsExactly("early@120", "dated@150", "late@170");
        assertThat(dates()).containsExactly(NOON + 20, NOON + 50, NOON + 70);
    }

    @Test
    void anOutageFiresTheTimersForItsDatesAndLengthensThoseInLogTime() {
        replica.stamp(0, NOON, NOON);
        replica.run("at b " + (NOON + 2000) + " emit second; at a " + (NOON + 1000) + " emit first");
        replica.run("at c " + (NOON + 400_500) + " emit after; start d 1000 emit lengthened");
        replica.stamp(10, NOON + 400_000, NOON + 400_000);
        replica.idleUntil(2000);

        assertThat(replica.notes()).containsExactly("first@10", "second@10", "after@510", "lengthened@1000");
    }

    @Test
    void theDateStandsStillUntilClocksThatWentBackHaveReachedIt() {
        replica.stamp(0, NOON, NOON);
        replica.stamp(100, NOON - 400, NOON - 400);
        replica.run("emit a; at b " + (NOON + 101) + " emit b");
        replica.restart(1);
        replica.idleUntil(2000);

        assertThat(replica.notes()).containsExactly("a@100", "b@601");
        assertThat(dates()).containsExactly(NOON + 100, NOON + 101);
    }

    @Test
    void whileTwoClocksDisagreeTheDateGoesOnByLogTime() {
        replica.stamp(0, 0, NOON);
        assertThat(replica.report().date())
                .as("they cannot give the first date")
                .isEmpty();
        replica.stamp(0, NOON, NOON);
        replica.stamp(100, 0, NOON + 100);
        replica.at(200);
        replica.run("emit a");
        replica.stamp(300, NOON + 300, NOON + YEAR);
        replica.run("emit b");

        assertThat(dates()).containsExactly(NOON + 200, NOON + 300);
    }

    @Test
    void aLeapOfLogTimeMovesTheDateByAnHourAtMost() {
        replica.stamp(0, NOON, NOON);
        replica.run("at a " + (NOON + YEAR) + " emit never");
        replica.at(2 * YEAR);
        replica.run("emit a");

        assertThat(dates()).containsExactly(NOON + 3_600_000);
    }

    @Test
    void aKeyNamesOneTimerOfEitherKindAndAPastDateIsDueAtOnce() {
        replica.stamp(5, NOON, NOON);
        byte[] empty = replica.snapshot();
        replica.run("start a 10 throw; at a " + (NOON + 20) + " throw; at b " + (NOON + 20) + " throw");
        replica.run("cancel a; start b 30 nothing");
        replica.idleUntil(50);
        assertThat(replica.snapshot()).isEqualTo(empty);

        replica.run("at c -5 emit past; at d " + Long.MAX_VALUE + " throw");
        replica.idleUntil(100);
        assertThat(replica.notes()).containsExactly("past@51");
    }

    /** A node of 1.1.0 in the same cluster must have the same replies and snapshots. */
    @Test
    void belowLevelSixOnlyAStateMachineThatUsesDatesKeepsOne() {
        replica.atLevel(Levels.FIFTH);
        replica.run("emit a");
        replica.notes();
        byte[] before = replica.snapshot();
        replica.stamp(0, NOON, NOON);

        assertThat(List.of("balsa.Stuck test 1 why", "balsa.Abandon 1", "balsa.HandedOver 1 0"))
                .allSatisfy(request -> assertThat(replica.raw(request)).startsWith("-1 is the version"));
        assertThat(replica.snapshot()).isEqualTo(before);

        replica.run("at a " + NOON + " emit b");
        assertThat(replica.report().timers().lackDate()).isTrue();
        replica.stamp(0, NOON, NOON);
        assertThat(dates()).containsExactly(ReaderReply.NO_DATE, NOON);
    }

    @Test
    void aHandlerThatTakesTheDateWaitsForOne() {
        EffectReplica dated = new EffectReplica(() -> kind == Scripted.HEAP
                ? new Scripted.OnHeap(
                        all -> all.onTimer(Scripted.Alarm.class, (state, alarm, origin, date) -> noted(date)))
                : new Scripted.OnDisk(
                        all -> all.onTimer(Scripted.Alarm.class, (store, alarm, origin, date) -> noted(date))));
        dated.run("start a 10 nothing");
        dated.at(20);
        dated.stamp(30, NOON, NOON);

        assertThat(dated.notes()).containsExactly("2027-01-15T08:00:00Z@30");
        assertThat(dated.machine().schemas(1)).isNotEqualTo(kind.create().schemas(1));
    }

    private static <S> Effect<S, Void> noted(Instant date) {
        return Effect.<S>none().thenEmit(new Scripted.Note(date.toString()));
    }

    private List<Long> dates() {
        replica.notes();
        return replica.read(EffectReplica.READER, 0).events().stream()
                .map(ReaderReply.Part::date)
                .toList();
    }
}
