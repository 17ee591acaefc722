package io.balsa.machine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.LockMachine;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockReply;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.session.Sessions;
import io.balsa.model.Decisions;
import io.balsa.model.Payload;
import org.junit.jupiter.api.Test;

/** What a restore means for sessions and fences. */
final class GenerationsTest {
    private static final long GENERATION = 1_800_000_000_000_000L;

    private final LockMachine locks = new LockMachine();
    private final Sessions sessions = new Sessions(HostedMachine.of(locks));
    private final Generations generations = new Generations(HostedMachine.of(locks), sessions, new AppliedIndex());

    @Test
    void aForcedConfigurationEndsHoldersAndWaiters() throws LockFormatException {
        acquire(1);
        acquire(2);

        generations.apply(Decisions.NONE.withQuota(1 << 20), 3);
        assertThat(sessions.count()).isEqualTo(2);

        generations.apply(Decisions.NONE.afterRestore(), 4);
        assertThat(sessions.count()).isZero();
        assertThat(acquire(5)).as("the fence of a free lock").isPositive();
    }

    @Test
    void fencesContinueAboveTheGenerationAndNeverGoBack() throws LockFormatException {
        generations.apply(Decisions.NONE.inGeneration(GENERATION), 1);
        assertThat(acquire(2)).isEqualTo(GENERATION + 1);
        sessions.close(2);
        assertThat(acquire(3)).isEqualTo(GENERATION + 2);
        sessions.close(3);

        generations.apply(Decisions.NONE.inGeneration(GENERATION + 1), 4);

        assertThat(acquire(5)).isEqualTo(GENERATION + 3);
    }

    /** Opens a session with the number of the index, and returns its fence; 0 if it waits. */
    private long acquire(long index) throws LockFormatException {
        sessions.begin(index, 0);
        sessions.open(index, new Payload.OpenSession(10, 10));
        byte[] command = new LockCommand.Acquire("job", 1, 1, 1, true, new byte[0]).encode();
        return LockReply.decode(sessions.apply(new Payload.Command(index, 1, 0, command))
                        .reply())
                .fence();
    }
}
