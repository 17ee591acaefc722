package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.effect.Scripted.Peek;
import io.balsa.typed.effect.Scripted.Tokens;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.Ticket;
import io.balsa.typed.protocol.WaitingQuery;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands and queries that wait, on the heap and on disk. */
@ParameterizedClass
@EnumSource(Scripted.class)
final class StashTest {
    private final EffectReplica replica;

    StashTest(Scripted kind) {
        replica = new EffectReplica(kind);
    }

    @Test
    void eachTokenGoesToTheOldestWaiterOfItsKey() {
        Ticket first = replica.stash(0, "take q 1000");
        Ticket other = replica.stash(0, "take r 1000");
        Ticket second = replica.stash(0, "take q 1000");
        Ticket third = replica.stash(0, "take q 1000");
        replica.restart(1);

        replica.at(7);
        replica.run("add 2; unstash q");
        replica.restart(1);

        assertThat(Stream.of(first, second, third, other).map(replica::answer))
                .containsExactly(
                        "got for " + first.index() + " at 7",
                        "got for " + second.index() + " at 7",
                        "stashed",
                        "stashed");
    }

    @Test
    void onlyOneWaiterMoreRunsThanIsAnswered() {
        IntStream.range(0, 50).forEach(worker -> replica.stash(0, "emit ran; take q 1000"));

        replica.run("add 1; unstash q");

        assertThat(replica.readers().newest()).isEqualTo(50 + 2);
    }

    @Test
    void aTimerAnswersAWaiterWhoseTimeIsNotOverAtItsOwn() {
        Ticket early = replica.stash(0, "take q 10");
        Ticket late = replica.stash(0, "take q 30");
        replica.run("start a 20 add 1,unstash q");

        replica.at(500);

        assertThat(replica.answer(early)).isEqualTo("none");
        assertThat(replica.answer(late)).startsWith("got");
    }

    @Test
    void aCommandThatIsStashedAgainKeepsTheEndOfItsWait() {
        Ticket waiter = replica.stash(0, "take q 100");
        replica.at(90);
        replica.run("unstash q");
        assertThat(replica.answer(waiter)).isEqualTo("stashed");

        replica.at(100);

        assertThat(replica.answer(waiter)).isEqualTo("none");
    }

    @Test
    void aWaiterThatHasGoneGetsNothing() {
        long dying = replica.open(50);
        replica.hold(dying, "nothing");
        Ticket dead = replica.stash(dying, "take q 1000");
        Ticket cancelled = replica.stash(0, "take q 1000");
        Ticket alive = replica.stash(0, "take q 1000");
        replica.release(cancelled);

        replica.idleUntil(100); // the end of the session adds a token

        assertThat(replica.answer(dead)).isEqualTo("none");
        assertThat(replica.answer(cancelled)).isEqualTo("forgotten");
        assertThat(replica.answer(alive)).endsWith(" at 51");
    }

    @Test
    void endingAWaitLeavesAnAnswerForAClientThatAsksAgain() {
        Ticket served = replica.stash(0, "take q 1000");
        Ticket waiting = replica.stash(0, "take q 1000");
        replica.run("add 1; unstash q");

        replica.endWait(served);
        replica.endWait(waiting);
        replica.run("add 1; unstash q");

        assertThat(replica.answer(served)).startsWith("got");
        assertThat(replica.answer(waiting)).isEqualTo("none");
    }

    @Test
    void aSessionHoldsSomethingWhileItWaits() {
        long session = replica.open(10_000);
        replica.stash(session, "take q 1000");
        assertThat(replica.hosted().isHolder(session)).isTrue();

        replica.run("add 1; unstash q");

        assertThat(replica.hosted().isHolder(session)).isFalse();
    }

    @Test
    void anAnswerIsKeptUntilItIsReleasedOrForAMinute() {
        byte[] empty = replica.snapshot();
        Ticket fetched = replica.stash(0, "take q 10");
        Ticket left = replica.stash(0, "take q 10");
        replica.idleUntil(60_010);

        replica.release(new Ticket(left.index(), left.time() + 1));
        replica.release(fetched);
        assertThat(Stream.of(fetched, left).map(replica::answer)).containsExactly("forgotten", "none");
        assertThat(replica.answer(new Ticket(left.index(), 1))).isEqualTo("forgotten");

        replica.idleUntil(70_010);
        assertThat(replica.nextExpiry()).isEqualTo(NEVER);
        assertThat(replica.snapshot()).isEqualTo(empty);
    }

    @Test
    void theStashHasLimits() {
        assertThat(replica.run("take q 0")).isEqualTo("none");
        IntStream.range(0, Stash.MOST_COMMANDS).forEach(each -> replica.stash(0, "take q " + Long.MAX_VALUE));

        assertThat(replica.run("take q 1000")).isEqualTo("none");
        assertThat(replica.nextExpiry()).isEqualTo(Stash.LONGEST_WAIT);
    }

    @Test
    void answersThatNoClientReleasesFillTheStashUntilTheyExpire() {
        long now = 0;
        while (replica.run("take q 1").equals("stashed")) {
            replica.at(replica.index() % 1000 == 0 ? ++now : now);
            assertThat(replica.index()).isLessThan(200_000);
        }

        replica.idleUntil(71_000);

        assertThat(replica.run("take q 1")).isEqualTo("stashed");
    }

    @Test
    void aWaiterThatThrowsIsNamedAndASkipEndsItsWait() {
        Ticket poison = replica.stash(0, "picky; take q 1000");
        replica.restart(1);
        assertThatThrownBy(() -> replica.run("add 1; unstash q"))
                .hasMessageContaining("the stashed command of index " + poison.index());

        replica.skipAt(0);

        assertThat(replica.answer(poison)).isEqualTo("none");
        assertThat(replica.run("add 1; unstash q")).startsWith("has");
    }

    @Test
    void waitersThatUnstashEachOtherComeToAnEnd() {
        Ticket one = replica.stash(0, "unstash b; take a 1000");
        Ticket other = replica.stash(0, "unstash a; take b 1000");

        assertThat(Stream.of(one, other).map(replica::answer)).containsOnly("stashed");
    }

    @Test
    void theQueryForAnAnswerWaitsUntilThereIsOne() {
        Ticket waiter = replica.stash(0, "take q 1000");
        BooleanSupplier ready = readyFor(new EffectRequest.ReadAnswer(waiter).encode());
        replica.run("add 1");
        assertThat(ready.getAsBoolean()).isFalse();

        replica.run("unstash q");

        assertThat(ready.getAsBoolean()).isTrue();
    }

    @Test
    void aQueryWaitsForItsConditionAndOneWithoutIsRefused() {
        BooleanSupplier ready = readyFor(WaitingQuery.of(replica.machine().encode(new Tokens(2))));
        assertThat(ready.getAsBoolean()).isFalse();
        replica.run("add 1; start a 10 add 1");
        assertThat(ready.getAsBoolean()).isFalse();

        replica.at(10);

        assertThat(ready.getAsBoolean()).isTrue();
        byte[] peek = WaitingQuery.of(replica.machine().encode(new Peek()));
        assertThat(readyFor(peek).getAsBoolean()).isTrue();
        assertThat(replica.machine().query(peek)).isEqualTo(WaitingQuery.noCondition());
    }

    private BooleanSupplier readyFor(byte[] query) {
        return replica.hosted().watchable().orElseThrow().readyFor(query);
    }
}
