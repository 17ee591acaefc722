package io.balsa.machine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.session.CommandResult;
import io.balsa.protocol.AppliedCommands;
import io.balsa.protocol.reply.ClientReply.Status;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a server tells subscribers about the commands that it has not applied. */
final class IgnoredCommandsTest {
    private static final byte[] COMMAND = {1};
    private static final byte[] OK = {0};

    private final IgnoredCommands ignored =
            new IgnoredCommands(HostedMachines.of(CoordinationMachines.beside(new KeyValueMachine())));

    @Test
    void repetitionsAndRefusalsWereNotApplied() {
        ignored.note(1, COMMAND, CommandResult.done(1, OK));
        ignored.note(2, COMMAND, CommandResult.done(1, OK));
        refuse(3);
        ignored.note(4, COMMAND, CommandResult.done(4, OK));
        ignored.note(5, COMMAND, CommandResult.done(5, new KeyValueMachine().apply(5, COMMAND)));

        assertThat(LongStream.rangeClosed(1, 5).filter(answer(1, 5)::wasApplied))
                .containsExactly(1L, 4L);
        assertThat(answer(3, 5).wasApplied(3)).as("in the middle of a run").isFalse();
    }

    @Test
    void aSnapshotHidesTheEntriesBeforeIt() {
        refuse(9);

        ignored.restored(7);

        assertThat(answer(1, 9).first()).isEqualTo(8);
        assertThat(answer(1, 9).wasApplied(9)).isTrue();
    }

    @Test
    void memoryAndAnswersAreLimitedWithoutCallingAnIgnoredCommandApplied() {
        long last = 2L * (IgnoredCommands.MOST_RUNS + 5);
        LongStream.iterate(2, index -> index <= last, index -> index + 2).forEach(this::refuse);

        AppliedCommands answer = answer(1, last);

        assertThat(answer.first()).isEqualTo(11);
        assertThat(answer.last()).isEqualTo(11 + 2L * IgnoredCommands.MOST_RUNS_IN_ANSWER);
        assertThat(LongStream.rangeClosed(answer.first(), answer.last()))
                .allMatch(index -> answer.wasApplied(index) == (index % 2 == 1));
    }

    @Test
    void consecutiveRefusalsAreOneRun() {
        LongStream.rangeClosed(1, 2L * IgnoredCommands.MOST_RUNS).forEach(this::refuse);

        assertThat(answer(1, 2L * IgnoredCommands.MOST_RUNS).ignored()).hasSize(1);
    }

    @Test
    void theMainKeyValueStoreHasTwoNames() {
        assertThat(answer(1, 1).names()).containsExactly("", CoordinationMachines.KEYS);
        assertThat(ignored.answer(new AppliedCommands.Query(1, "absent"), 0, 1).names())
                .isEmpty();
    }

    private void refuse(long index) {
        ignored.note(index, COMMAND, new CommandResult(Status.SESSION_EXPIRED, index, new byte[0]));
    }

    /** Query and answer take their way through bytes. */
    private AppliedCommands answer(long from, long lastApplied) {
        byte[] query = new AppliedCommands.Query(from, CoordinationMachines.KEYS).encode();
        byte[] reply = ignored.answer(AppliedCommands.Query.decode(query), 0, lastApplied)
                .encode();
        return AppliedCommands.decode(reply);
    }
}
