package io.balsa.role.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.machine.HostedMachines;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import io.balsa.protocol.Urgency;
import io.balsa.role.command.Backlog.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BacklogTest {
    private static final int MEBIBYTE = 1 << 20;

    private final Backlog backlog = new Backlog(HostedMachines.of(CoordinationMachines.beside(new KeyValueMachine()))
            .urgency());
    private long now = Duration.ofDays(1).toNanos();
    private long last;
    private boolean full;

    @Test
    void aSlowNetworkIsNoOverload() {
        offer(submit(1, 1, new byte[100]));
        pass(3000);

        assertThat(offer(submit(2, 1, new byte[100]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void aCommandIsRefusedIfItsClientWillHaveGone() {
        offer(submit(1, 1, new byte[100]));
        pass(5000);

        assertThat(offer(submit(2, 1, new byte[100]))).isEqualTo(Verdict.BUSY);
    }

    @Test
    void aQueueForTheCommitIsLimitedByTime() {
        offer(submit(1, 1, new byte[MEBIBYTE]));
        pass(300);
        assertThat(offer(submit(2, 1, new byte[MEBIBYTE]))).isEqualTo(Verdict.ACCEPT);
        assertThat(offer(submit(3, 1, new byte[1]))).isEqualTo(Verdict.BUSY);

        backlog.advance(1, 1, now);
        assertThat(offer(submit(3, 1, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void soIsAQueueForTheStateMachine() {
        offer(submit(1, 1, new byte[1]));
        backlog.advance(1, 0, now);
        pass(501);
        assertThat(offer(submit(2, 1, new byte[1]))).isEqualTo(Verdict.BUSY);

        backlog.advance(1, 1, now);
        assertThat(offer(submit(2, 1, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void aMachineThatWasSlowGetsNoBurstWhenItsQueueHasRunEmpty() {
        for (int session = 1; session <= 11; session++) {
            offer(submit(session, 1, new byte[1]));
        }
        for (int applied = 0; applied <= 11; applied++) {
            pass(100);
            backlog.advance(11, applied, now);
        }

        for (int session = 100; session < 200; session++) {
            offer(submit(session, 1, new byte[1]));
        }

        assertThat(last - 11).as("commands of 100 ms that are taken at once").isBetween(5L, 10L);
    }

    @Test
    void aLargeMessageIsNotAppendedAgainUntilItIsApplied() {
        offer(submit(1, 1, new byte[2000]));
        assertThat(offer(submit(1, 1, new byte[2000]))).isEqualTo(Verdict.BUSY);
        assertThat(offer(submit(1, 2, new byte[2000]))).isEqualTo(Verdict.ACCEPT);

        backlog.advance(1, 1, now);
        assertThat(offer(submit(1, 1, new byte[2000]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void noCommandOvertakesARefusedOneOfItsSession() {
        full = true;
        offer(submit(1, 1, new byte[1]));
        full = false;

        assertThat(offer(submit(1, 2, new byte[1]))).isEqualTo(Verdict.BUSY);
        assertThat(offer(submit(1, 1, new byte[1]))).isEqualTo(Verdict.ACCEPT);
        assertThat(offer(submit(1, 2, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void unlessItsClientHasGivenThatUp() {
        full = true;
        offer(submit(1, 1, new byte[1]));
        full = false;

        assertThat(offer(submit(1, 2, 2, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void norOneThatWasRefusedOnlyForTheOrder() {
        refuse(1);
        offer(submit(1, 2, new byte[1]));
        offer(submit(1, 1, new byte[1]));

        assertThat(offer(submit(1, 3, new byte[1]))).isEqualTo(Verdict.BUSY);
        assertThat(offer(submit(1, 2, new byte[1]))).isEqualTo(Verdict.ACCEPT);
        assertThat(offer(submit(1, 3, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void aRenewalBetweenRefusedCommandsLeavesNoGap() {
        refuse(1);
        offer(submit(1, 2, MachineAddress.renewal()));
        offer(submit(1, 3, new byte[1]));
        offer(submit(1, 1, new byte[1]));

        assertThat(offer(submit(1, 3, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    /** A message that a node passes on never says that the earlier command has ended since. */
    @Test
    void commandsDoNotWaitLongForOneThatDoesNotComeAgain() {
        refuse(1);
        pass(1500);
        assertThat(offer(submit(1, 2, new byte[1]))).isEqualTo(Verdict.BUSY);
        pass(600);

        assertThat(offer(submit(1, 3, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void theyWaitAsLongAsItDoesComeAgain() {
        for (int i = 0; i < 5; i++) {
            refuse(1);
            pass(1500);
        }

        assertThat(offer(submit(1, 2, new byte[1]))).isEqualTo(Verdict.BUSY);
    }

    @Test
    void aRenewalTellsThatARefusedCommandHasEnded() {
        refuse(1);
        offer(submit(1, 3, 2, MachineAddress.renewal()));

        assertThat(offer(submit(1, 2, new byte[1]))).isEqualTo(Verdict.ACCEPT);
    }

    @Test
    void aFullLeaderTakesRenewalsAndReleasesButNoOtherCommandOfALock() {
        full = true;
        List<LockCommand> urgent = List.of(
                new LockCommand.Release("x".repeat(LockCommand.MAX_NAME_BYTES), 1),
                new LockCommand.ReleaseFor("a", 1, 1, true),
                new LockCommand.Renew());

        assertThat(offer(submit(1, 1, MachineAddress.renewal()))).isEqualTo(Verdict.ACCEPT_IN_RESERVE);
        assertThat(urgent).allMatch(command -> offer(ofLocks(command)) == Verdict.ACCEPT_IN_RESERVE);
        assertThat(offer(ofLocks(new LockCommand.Acquire("a", 1, 1, 1, true, new byte[0]))))
                .isEqualTo(Verdict.BUSY);
    }

    @Test
    void theBytesOfAReleaseAreNotUrgentForAnotherMachine() {
        full = true;
        byte[] release = new LockCommand.Release("a", 1).encode();

        assertThat(offer(submit(1, 1, MachineAddress.put(CoordinationMachines.KEYS, release))))
                .isEqualTo(Verdict.BUSY);
    }

    @Test
    void theReserveHasALimit() {
        full = true;
        for (int i = 0; i < Urgency.RESERVE; i++) {
            if (offer(submit(1, i + 1, MachineAddress.renewal())) == Verdict.BUSY) {
                break;
            }
        }
        assertThat(last).isBetween(10_000L, 30_000L);

        backlog.advance(last, last, now);
        assertThat(offer(submit(2, 1, MachineAddress.renewal()))).isEqualTo(Verdict.ACCEPT_IN_RESERVE);
    }

    private Verdict offer(ClientRequest.Submit submit) {
        Verdict verdict = backlog.judge(submit, full, now);
        if (verdict != Verdict.BUSY) {
            LogEntry entry = new LogEntry(
                    new EntryId(++last, 1), 0, ClientPayloads.of(submit, false).get(0));
            backlog.add(submit, verdict, Entries.of(List.of(entry)), now);
        }
        return verdict;
    }

    private void refuse(long sequence) {
        full = true;
        offer(submit(1, sequence, new byte[1]));
        full = false;
    }

    private void pass(int millis) {
        now += Duration.ofMillis(millis).toNanos();
    }

    private static ClientRequest.Submit ofLocks(LockCommand command) {
        return submit(1, 1, MachineAddress.put(CoordinationMachines.LOCKS, command.encode()));
    }

    private static ClientRequest.Submit submit(long session, long sequence, byte[] command) {
        return submit(session, sequence, 1, command);
    }

    private static ClientRequest.Submit submit(long session, long sequence, long firstOpen, byte[] command) {
        byte[][] commands = {command};
        return new ClientRequest.Submit(
                new Target("test", "main"),
                1,
                null,
                session,
                sequence,
                firstOpen,
                commands,
                Optional.of(5000L),
                Optional.empty());
    }
}
