package io.balsa.typed.effect;

import static io.balsa.machine.SessionMachine.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.released.Levels;
import io.balsa.typed.effect.Scripted.Peek;
import io.balsa.typed.effect.Scripted.Tokens;
import io.balsa.typed.protocol.CutShort;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.Ticket;
import io.balsa.typed.protocol.WaitingQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

        assertThat(replica.nextExpiry()).isEqualTo(Stash.LONGEST_WAIT);

        Ticket further = replica.stash(0, "take q 1000");
        assertThat(replica.answer(further)).as("for a client of 1.1.0").isEqualTo("none");
        assertThat(replica.cutShort(further)).contains(CutShort.STASH_FULL);
        replica.atLevel(Levels.FIFTH);
        assertThat(replica.run("take q 1000")).isEqualTo("none");
    }

    @Test
    void aWaitThatIsCutShortDiffersFromOneThatHasRunOut() {
        long session = replica.open(50);
        Ticket over = replica.stash(0, "take q " + Stash.LONGEST_WAIT);
        Ticket ofAWeek = replica.stash(0, "take r 604800000");
        Ticket served = replica.stash(0, "take s 604800000");
        Ticket ended = replica.stash(session, "take q 1000");
        replica.run("add 1; unstash s; unstash r");
        replica.at(60);
        assertThat(replica.cutShort(served)).isEmpty();
        assertThat(replica.cutShort(ended)).contains(CutShort.SESSION_ENDED);

        replica.at(Stash.LONGEST_WAIT);
        assertThat(Stream.of(over, ofAWeek).map(replica::answer)).containsOnly("none");
        assertThat(replica.cutShort(over)).isEmpty();
        assertThat(replica.cutShort(ofAWeek)).contains(CutShort.LONGEST_WAIT);
    }

    @Test
    void answersThatWereHandedOverMakeRoomTheOldestFirst() {
        Ticket notFetched = largeAnswer();
        List<Ticket> jobs = new ArrayList<>();
        for (int job = 0; job < 40; job++) {
            jobs.add(largeAnswer());
            replica.tell(new EffectRequest.HandedOver(List.of(jobs.get(job), jobs.get(job))));
        }

        assertThat(replica.answer(jobs.get(0))).isEqualTo("forgotten");
        assertThat(Stream.of(notFetched, jobs.get(30), jobs.get(39))
                        .map(ticket -> replica.answer(ticket).length()))
                .containsOnly(500_000);
        assertThat(replica.report().stash().isFull()).isFalse();
        replica.idleUntil(71_000);
        assertThat(replica.report().stash().replyBytes()).isZero();
    }

    private Ticket largeAnswer() {
        Ticket ticket = replica.stash(0, "take q 1000; pad 500000");
        replica.run("add 1; unstash q");
        return ticket;
    }

    @Test
    void theWaitOfAClientThatNoLongerAsksEnds() {
        Ticket neverAsked = replica.stash(0, "take q 600000");
        Ticket killed = replica.stash(0, "take q 600000");
        Ticket ofOldClient = replica.stash(0, "take q 600000");
        Ticket alive = replica.stash(0, "take q 600000");
        ask(killed, 3);
        ask(ofOldClient, 30);
        for (int second = 0; second < 12; second++) {
            assertThat(replica.answer(killed)).isEqualTo("stashed");
            ask(alive, 3);
            replica.effects()
                    .findAbandoned(1)
                    .forEach(command ->
                            replica.tell(EffectRequest.decode(command).orElseThrow()));
        }
        replica.run("add 2; unstash q");

        assertThat(Stream.of(neverAsked, killed).map(replica::cutShort))
                .containsOnly(Optional.of(CutShort.DISCONNECTED));
        assertThat(Stream.of(ofOldClient, alive).map(replica::answer)).allMatch(reply -> reply.startsWith("got"));
    }

    @Test
    void aCommandThatAnOlderReleaseHasStashedNeedsNoClient() {
        replica.atLevel(Levels.FIFTH);
        replica.stash(0, "take q 600000");
        replica.atLevel(Levels.SIXTH);
        Ticket newer = replica.stash(0, "take q 600000");
        replica.restart(1);
        IntStream.range(0, 20).forEach(second -> replica.effects().findAbandoned(1));

        assertThat(replica.effects().findAbandoned(1))
                .containsExactly(new EffectRequest.Abandon(List.of(newer.index())).encode());
    }

    @Test
    void aLeaderThatIsElectedAgainGivesTheClientsTimeToFindIt() {
        replica.stash(0, "take q 600000");

        assertThat(IntStream.range(0, 30).mapToObj(second -> replica.effects().findAbandoned(1 + second / 10)))
                .allMatch(List::isEmpty);
    }

    private void ask(Ticket ticket, int seconds) {
        replica.effects().onWaitingQuery(new EffectRequest.ReadAnswer(ticket).encode(), Duration.ofSeconds(seconds));
    }

    @Test
    void answersThatNoClientReleasesFillTheStashUntilTheyExpire() {
        long now = 0;
        while (replica.run("take q 1").equals("stashed")) {
            replica.at(replica.index() % 1000 == 0 ? ++now : now);
            assertThat(replica.index()).isLessThan(200_000);
        }

        assertThat(replica.report().stash().isFull()).isTrue();
        replica.idleUntil(71_000);

        assertThat(replica.answer(replica.stash(0, "take q 1"))).isEqualTo("stashed");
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
