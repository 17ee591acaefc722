package io.balsa.machine.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.machine.RecordingMachine;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which entries count as deletions, and so start the deadline of a purge. */
final class DeletionsTest {
    private static final ActorTestKit KIT = ApplierHarness.kit();
    private static final long SESSION = 2;
    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2};

    private final ApplierHarness server = new ApplierHarness(
            KIT,
            ApplierHarness.emptyStore(),
            new RecordingMachine(),
            CoordinationMachines::beside,
            new ReplicaFiles(new SimDisk()),
            EntryId.NONE);

    private long index;
    private long time;
    private long sequence;

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    @BeforeEach
    void openASession() {
        Configuration members = Configuration.of(Map.of(NodeId.of("n1"), "pekko://raft@127.0.0.1:1/user/raft"));
        assertThat(deletes(new Payload.Reconfigure(members.atFormatLevel(FormatLevel.NEWEST))))
                .isFalse();
        assertThat(deletes(new Payload.OpenSession(10, 10))).isFalse();
    }

    @Test
    void aValueThatIsOverwrittenOrRemovedCountsButANewOneDoesNot() {
        assertThat(deletes(new KvCommand.Delete(KEY))).isFalse();
        assertThat(deletes(new KvCommand.Put(KEY, VALUE))).isFalse();
        assertThat(deletes(new KvCommand.Put(KEY, VALUE))).isTrue();
        assertThat(deletes(new KvCommand.Delete(KEY))).isTrue();
    }

    @Test
    void anExpiryCountsAtTheEntryThatCausesIt() {
        assertThat(deletes(new KvCommand.PutExpiring(KEY, 100, VALUE))).isFalse();
        assertThat(deletes(new Payload.NoOp())).isFalse();
        time += 200;
        assertThat(deletes(new Payload.NoOp())).isTrue();
    }

    @Test
    void aReleasedLockAndAnEndedSessionCount() {
        assertThat(deletes(new LockCommand.Acquire("door", 1, 1, 1, false, VALUE)))
                .isFalse();
        assertThat(deletes(new LockCommand.Renew())).isFalse();
        assertThat(deletes(new LockCommand.Release("door", 1))).isTrue();
        assertThat(deletes(new Payload.CloseSession(SESSION))).isTrue();
    }

    @Test
    void aCommandOfTheUsersStateMachineCountsAndSoDoesTheRemovalOfItsReply() {
        assertThat(deletes(inSession("anything".getBytes(UTF_8)))).isTrue();
        assertThat(deletes(new LockCommand.Renew())).isTrue();
        assertThat(deletes(new LockCommand.Renew())).isFalse();
    }

    private boolean deletes(KvCommand command) {
        return deletes(inSession(MachineAddress.put(CoordinationMachines.KEYS, command.encode())));
    }

    private boolean deletes(LockCommand command) {
        return deletes(inSession(MachineAddress.put(CoordinationMachines.LOCKS, command.encode())));
    }

    /** The command acknowledges all earlier replies. */
    private Payload inSession(byte[] command) {
        sequence++;
        return new Payload.Command(SESSION, sequence, sequence, command);
    }

    private boolean deletes(Payload payload) {
        index++;
        server.commit(index, Entries.of(new LogEntry(new EntryId(index, 1), time, payload)));
        server.expectApplied(index);
        return server.applied.lastDeletion() == index;
    }
}
