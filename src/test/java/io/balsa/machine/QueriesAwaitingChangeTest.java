package io.balsa.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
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

    private void wake(int count) {
        for (int i = 0; i < count; i++) {
            ClientRequest.Query query = new ClientRequest.Query(
                    new Target("c", "main"),
                    i,
                    null,
                    Consistency.LINEARIZABLE,
                    ClientRequest.Query.ANY_AGE,
                    new byte[1][0],
                    Optional.of(60_000L));
            queries.add(query, () -> ready);
        }
        ready = true;
        queries.applied();
    }
}
