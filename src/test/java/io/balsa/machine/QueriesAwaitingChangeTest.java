package io.balsa.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** One large value is not copied for a crowd at once. */
final class QueriesAwaitingChangeTest {
    private int answers;
    private boolean ready;

    private final QueriesAwaitingChange queries =
            new QueriesAwaitingChange(new UnansweredQueries(1000, 64 << 20), query -> {
                answers++;
                return 300_000;
            });

    @Test
    void aCrowdGetsAMegabyteInEachTick() {
        wake(100);
        assertThat(answers).isEqualTo(4);

        queries.tick();
        assertThat(answers).isEqualTo(8);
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
                Optional.of(waitMillis));
    }

    private void wake(int count) {
        for (int i = 0; i < count; i++) {
            queries.add(query(i, new byte[0], 60_000), () -> ready);
        }
        ready = true;
        queries.applied();
    }
}
