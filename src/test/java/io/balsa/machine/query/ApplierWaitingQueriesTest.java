package io.balsa.machine.query;

import static io.balsa.machine.apply.ApplierHarness.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.machine.WatchedMachine;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.apply.ApplierHarness;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.protocol.reply.WaitingListReply;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries that wait for a change: each is answered once, in time, and none keeps others from being answered. */
final class ApplierWaitingQueriesTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final Duration WAIT = Duration.ofSeconds(30);

    /** The limit of the harness for queries that are open, and for those that wait. */
    private static final int MOST = 10;

    private final WatchedMachine machine = new WatchedMachine();
    private final ApplierHarness harness = ApplierHarness.on(KIT, ApplierHarness.emptyStore(), machine);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void noQueryIsLeftOver() {
        harness.settled();
        assertThat(harness.queries.count()).as("open").isZero();
        assertThat(harness.queries.waiting()).as("waiting").isZero();
    }

    @Test
    void aQueryIsAnsweredWhenItsChangeHasCome() {
        harness.askAndWait(0, 1, WAIT, "2");
        harness.commit(1, commands(1, 1));
        harness.expectApplied(1);
        harness.client.expectNoMessage(Duration.ZERO);
        assertThat(harness.queries.waiting()).isEqualTo(1);
        assertThat(harness.queries.count())
                .as("it does not take the place of others")
                .isZero();

        harness.commit(2, commands(2, 2));

        assertAnswered(1, "22", 2);
    }

    @Test
    void whatIsTrueAlreadyIsAnsweredAtOnce() {
        harness.commit(2, commands(1, 2));
        harness.askAndWait(0, 1, WAIT, "1");

        assertAnswered(1, "12", 2);
    }

    @Test
    void withoutAChangeItIsAnsweredAtTheEndOfItsTime() {
        harness.askAndWait(0, 1, WAIT, "2");
        harness.settled();
        harness.time.timePasses(WAIT.minus(QueriesAwaitingChange.TICK));
        harness.settled();
        harness.client.expectNoMessage(Duration.ZERO);

        harness.time.timePasses(QueriesAwaitingChange.TICK);

        assertAnswered(1, "20", 0);
    }

    @Test
    void noServerWaitsLongerThanAllowed() {
        harness.askAndWait(0, 1, Duration.ofDays(1), "2");
        harness.settled();

        harness.time.timePasses(ClientRequest.Query.LONGEST_WAIT);

        assertAnswered(1, "20", 0);
    }

    @Test
    void itWaitsForItsReadIndexFirst() {
        harness.askAndWait(2, 1, WAIT, "1");
        harness.commit(1, commands(1, 1));
        harness.expectApplied(1);
        harness.client.expectNoMessage(Duration.ZERO);

        harness.commit(2, commands(2, 2));

        assertAnswered(1, "12", 2);
    }

    @Test
    void theListHasTheQueriesThatCameBeforeItUntilTheyAreAnswered() {
        harness.askAndWait(1, 1, WAIT, "2");
        harness.askAndWait(1, 2, WAIT, "2");
        harness.askForWaitingList(1, 3);
        harness.commit(1, commands(1, 1));
        assertThat(WaitingListReply.in(harness.expectReply(ClientReply.Queried.class)))
                .contains(Set.of(1L, 2L));

        harness.commit(2, commands(2, 2));
        harness.client.receiveSeveralMessages(2);
        harness.askForWaitingList(2, 4);

        assertThat(WaitingListReply.in(harness.expectReply(ClientReply.Queried.class)))
                .contains(Set.of());
    }

    @Test
    void whenTooManyWaitTheNextIsAnsweredAtOnce() {
        for (int request = 1; request <= MOST; request++) {
            harness.askAndWait(0, request, WAIT, "1");
        }
        harness.askAndWait(0, 99, WAIT, "1");
        assertAnswered(99, "10", 0);
        assertThat(harness.queries.isFull()).as("for queries that do not wait").isFalse();

        harness.commit(1, commands(1, 1));
        for (int request = 1; request <= MOST; request++) {
            assertAnswered(request, "11", 1);
        }
    }

    /** The limit of the harness is 1000 bytes. The query that exceeds it still waits. */
    @Test
    void theBytesOfWaitingQueriesAreLimitedToo() {
        harness.askAndWait(0, 1, WAIT, "0".repeat(1000) + "1");
        harness.askAndWait(0, 2, WAIT, "1");
        assertAnswered(2, "10", 0);

        harness.commit(1, commands(1, 1));
        assertThat(harness.expectReply(ClientReply.Queried.class).request()).isEqualTo(1);
    }

    @Test
    void aQueryWhoseConditionIsUnknownIsRefused() {
        harness.askAndWait(0, 1, WAIT, "no number");

        assertThat(harness.expectReply(ClientReply.Rejected.class).reason()).isEqualTo(Reason.REFUSED);
    }

    @Test
    void aConditionThatFailsLaterEndsOnlyItsOwnWait() {
        harness.askAndWait(0, 1, WAIT, "throw later");
        harness.askAndWait(0, 2, WAIT, "2");
        harness.commit(1, commands(1, 1));
        assertAnswered(1, "throw later1", 1);

        harness.commit(2, commands(2, 2));
        assertAnswered(2, "22", 2);
    }

    @Test
    void aMachineThatKnowsNoConditionsAnswersAtOnce() {
        ApplierHarness plain = ApplierHarness.of(KIT);
        plain.askAndWait(0, 1, WAIT, "q");

        assertThat(plain.expectReply(ClientReply.Queried.class).request()).isEqualTo(1);
        plain.settled();
        assertThat(plain.queries.count()).isZero();
    }

    /** Thousands may wait. Their conditions must not be evaluated when nothing has changed. */
    @Test
    void conditionsAreEvaluatedAfterChangesOnly() {
        harness.askAndWait(0, 1, WAIT, "2");
        harness.commit(1, commands(1, 1));
        harness.settled();
        int before = machine.checks();

        harness.time.timePasses(Duration.ofSeconds(10));
        harness.settled();

        assertThat(machine.checks()).isEqualTo(before);
        harness.commit(2, commands(2, 2));
        assertAnswered(1, "22", 2);
    }

    @Test
    void theEndOfTheLeadershipRefusesThemAlsoBeforeTheirReadIndex() {
        harness.askAndWait(0, 1, WAIT, "2");
        harness.askAndWait(5, 2, WAIT, "2");

        harness.applier.tell(new Applier.LeadershipEnded());

        assertThat(harness.client.receiveSeveralMessages(2))
                .containsExactlyInAnyOrder(
                        new ClientReply.Rejected(1, Reason.NOT_LEADER, Optional.empty()),
                        new ClientReply.Rejected(2, Reason.NOT_LEADER, Optional.empty()));
    }

    private void assertAnswered(long request, String answer, long appliedIndex) {
        ClientReply.Queried reply = harness.expectReply(ClientReply.Queried.class);
        assertThat(reply.request()).isEqualTo(request);
        assertThat(ApplierHarness.texts(reply.answers())).containsExactly(answer);
        assertThat(reply.appliedIndex()).isEqualTo(appliedIndex);
    }
}
