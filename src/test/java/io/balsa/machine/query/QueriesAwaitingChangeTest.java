package io.balsa.machine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import io.balsa.store.KeyedCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Test;

/** A crowd gets its answers in portions, and delays no others. */
final class QueriesAwaitingChangeTest {
    private int answers;
    private boolean ready;
    private Address process = new Address("pekko", "raft", "host", 7051);
    private long answerBytes = 300_000;

    private final QueriesAwaitingChange queries = new QueriesAwaitingChange(
            new UnansweredQueries(10_000, 64 << 20),
            query -> {
                answers++;
                return answerBytes;
            },
            client -> process);

    @Test
    void aCrowdGetsAMegabyteInEachTick() {
        wake(100);
        assertThat(answers).isEqualTo(4);

        queries.tick();
        assertThat(answers).isEqualTo(8);
    }

    /** A condition that never holds. */
    private static final class Keyed implements KeyedCondition {
        private final List<Runnable> watchers = new ArrayList<>();
        private int evaluations;

        @Override
        public boolean getAsBoolean() {
            evaluations++;
            return false;
        }

        @Override
        public Runnable onChange(Runnable action) {
            watchers.add(action);
            return () -> watchers.remove(action);
        }
    }

    @Test
    void aKeyedConditionRunsOnlyWhenItIsWokenAndIsForgottenWithItsQuery() {
        Keyed condition = new Keyed();
        queries.add(query(1, new byte[0], QueriesAwaitingChange.TICK.toMillis()), condition);
        queries.applied();
        assertThat(condition.evaluations).isOne();

        condition.watchers.removeFirst().run();
        queries.applied();
        queries.applied();
        assertThat(condition.evaluations).isEqualTo(2);

        queries.wakeAll();
        queries.applied();
        assertThat(condition.evaluations).isEqualTo(3);
        assertThat(condition.watchers).hasSize(1);

        queries.tick();
        assertThat(answers).isOne();
        assertThat(condition.watchers).isEmpty();
    }

    @Test
    void aFewGetTheirAnswersAtOnce() {
        wake(32);
        assertThat(answers).isEqualTo(32);
    }

    @Test
    void aGrantDoesNotWaitForTheCrowd() {
        wake(100);
        ready = false;
        queries.add(query(100, MachineAddress.put("locks", new byte[1]), 60_000), () -> ready);
        ready = true;

        queries.applied();

        assertThat(queries.requestsOf(null)).contains(99L).doesNotContain(100L);
    }

    @Test
    void aGrantDoesNotWaitForThousandsOfSmallAnswers() {
        answerBytes = 1;
        for (int i = 0; i < 2000; i++) {
            queries.add(query(i, new byte[0], 60_000), () -> ready);
        }
        queries.add(query(2000, MachineAddress.put("locks", new byte[1]), 60_000), () -> ready);
        ready = true;

        queries.applied();

        assertThat(queries.requestsOf(null)).hasSize(1500).doesNotContain(2000L);
        queries.tick();
        assertThat(queries.requestsOf(null)).hasSize(1000);
    }

    @Test
    void allMachinesTogetherGetFewerAnswersThanArteryKeeps() {
        answerBytes = 1;
        for (int i = 0; i < 2000; i++) {
            queries.add(query(i, MachineAddress.put("m" + i % 4, new byte[1]), 60_000), () -> ready);
        }
        ready = true;

        queries.applied();

        assertThat(answers).isEqualTo(600);
    }

    @Test
    void eachProcessHasItsOwnLimit() {
        answerBytes = 1;
        for (int i = 0; i < 1800; i++) {
            process = new Address("pekko", "raft", "host", 7051 + i % 3);
            queries.add(query(i, new byte[0], 60_000), () -> ready);
        }
        ready = true;

        queries.applied();

        assertThat(answers).isEqualTo(1500);
    }

    @Test
    void aCrowdInThisProcessGetsTheSavedAnswersAtOnceAndThenThoseOfEachTick() {
        answerBytes = 1;
        process = new Address("pekko", "raft");

        wake(3000);
        assertThat(answers).isEqualTo(2000);

        queries.tick();
        assertThat(answers).isEqualTo(2500);
    }

    @Test
    void quietTicksSaveAnswersAgainUpToTheLimit() {
        answerBytes = 1;
        process = new Address("pekko", "raft");
        wake(2000);
        ready = false;
        for (int i = 0; i < 10; i++) {
            queries.tick();
        }

        wake(3000);

        assertThat(answers).isEqualTo(4000);
    }

    @Test
    void aWaitEndsInTimeBehindTheCrowd() {
        wake(100);
        queries.add(query(100, new byte[0], 50), () -> false);

        queries.tick();

        assertThat(queries.requestsOf(null)).contains(99L).doesNotContain(100L);
    }

    private static ClientRequest.Query query(int number, byte[] bytes, long waitMillis) {
        return new ClientRequest.Query(
                new Target("c", "main"),
                number,
                null,
                Consistency.LINEARIZABLE,
                ClientRequest.Query.ANY_AGE,
                new byte[][] {bytes},
                Optional.of(waitMillis),
                Optional.empty(),
                Optional.of(true));
    }

    private void wake(int count) {
        for (int i = 0; i < count; i++) {
            queries.add(query(i, new byte[0], 60_000), () -> ready);
        }
        ready = true;
        queries.applied();
    }
}
