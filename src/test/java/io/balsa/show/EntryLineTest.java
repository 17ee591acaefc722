package io.balsa.show;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class EntryLineTest {
    @Test
    void namesEveryKindOfEntry() {
        Configuration members = Configuration.of(Map.of(NodeId.of("n1"), "a1"));

        assertThat(kind(new Payload.NoOp())).isEqualTo("no-op:");
        assertThat(kind(new Payload.OpenSession(1, 1))).isEqualTo("session-open:session 0007");
        assertThat(kind(new Payload.CloseSession(3))).isEqualTo("session-close:session 0003");
        assertThat(kind(new Payload.Reconfigure(members))).isEqualTo("configuration:voters [n1]");
        assertThat(kind(new Payload.Verify())).isEqualTo("verify:");
    }

    @Test
    void showsTheDecisionsOfAConfiguration() {
        Configuration members = Configuration.of(Map.of(NodeId.of("n1"), "a1")).atFormatLevel(4);
        Decisions decisions = new Decisions(4096, 2, true, List.of(5L, 6L)).playing("bank", 2);

        assertThat(kind(new Payload.Reconfigure(members))).isEqualTo("configuration:voters [n1], format level 4");
        assertThat(kind(new Payload.Reconfigure(members.with(decisions))))
                .endsWith("format level 4, quota 4096 bytes, generation 2, restored, skips 5 6, versions {bank=2}");
    }

    @Test
    void showsThePositionOfAnEntryOfANewerVersion() {
        ByteBuffer block =
                ByteBuffer.wrap(Entries.of(List.of(entry(new Payload.NoOp()))).toByteArray());
        CRC32C checksum = new CRC32C();
        block.put(32, (byte) 99);
        checksum.update(block.array(), 8, block.capacity() - 8);
        block.putInt(4, (int) checksum.getValue());

        assertThat(EntryLine.of(Entries.decode(block.array()), 7))
                .singleElement()
                .satisfies(line -> {
                    assertThat(line.entry().index()).isEqualTo(7);
                    assertThat(line.kind()).isEqualTo("unknown");
                    assertThat(line.committed()).isTrue();
                });
    }

    /**
     * A client that may read the log must not learn session ids from it, with which it could send commands in those
     * sessions.
     */
    @Test
    void showsWhichEntriesShareASessionWithoutItsId() {
        long id = Payload.OpenSession.id(0x123456789abcdefL);
        Payload.OpenSession open = new Payload.OpenSession(id, 1, 1, 1, 1);
        String name = kind(open).substring("session-open:session ".length());
        EntryLine command = EntryLine.of(entry(new Payload.Command(id, 3, 1, bytes("x"))), true);

        assertThat(name).hasSize(4);
        assertThat(kind(new Payload.CloseSession(id))).isEqualTo("session-close:session " + name);
        assertThat(command.toAnswer().in(Answer.Format.JSON))
                .asString(StandardCharsets.UTF_8)
                .contains("\"session\":\"" + name + "\",\"sequence\":3")
                .doesNotContain(Long.toString(id));
    }

    @Test
    void showsAnAppendedTextAsItIs() {
        EntryLine line = line(new KvCommand.Append(bytes("put k v")));

        assertThat(line.operation()).isEqualTo("append");
        assertThat(line.command()).isEqualTo("put k v");
    }

    @Test
    void showsOtherCommandsAsTheirVerbs() {
        byte[] key = bytes("k");

        assertThat(line(new KvCommand.Put(key, bytes("v"))).command()).isEqualTo("put k v");
        assertThat(line(new KvCommand.Delete(key)).command()).isEqualTo("del k");
        assertThat(line(new KvCommand.Increment(key, -3)).command()).isEqualTo("incr k -3");
        assertThat(line(new KvCommand.CompareAndSet(key, Optional.of(bytes("a")), bytes("b")))
                        .command())
                .isEqualTo("cas k a b");
    }

    @Test
    void showsExpiriesAndTransactions() {
        byte[] key = bytes("k");
        KvCommand put = new KvCommand.Put(key, bytes("v"));
        List<KvCommand.Condition> conditions = List.of(
                new KvCommand.Condition(key, Optional.of(bytes("a"))),
                new KvCommand.Condition(bytes("b"), Optional.empty()));
        KvCommand expiring = new KvCommand.PutExpiring(bytes("c"), 5, bytes("d"));

        assertThat(line(new KvCommand.PutExpiring(key, 1500, bytes("v"))).command())
                .isEqualTo("put k v --ttl 1500ms");
        assertThat(line(new KvCommand.PutExpiring(key, 0, bytes("v"))).command())
                .isEqualTo("put k v until its session ends");
        assertThat(line(new KvCommand.Transaction(conditions, List.of(put, expiring, new KvCommand.Delete(bytes("x")))))
                        .command())
                .isEqualTo("txn --if k=a --if-absent b --put k=v --put c=d --ttl 5ms --delete x");
        assertThat(line(new KvCommand.Transaction(List.of(), List.of(new KvCommand.Put(key, new byte[] {-1}))))
                        .binary())
                .isTrue();
    }

    @Test
    void showsTheCommandsOfNamedMachines() {
        byte[] value = bytes("here");

        assertThat(CommandText.KEYS).isEqualTo(CoordinationMachines.KEYS);
        assertThat(CommandText.LOCKS).isEqualTo(CoordinationMachines.LOCKS);
        assertThat(named(CommandText.KEYS, new KvCommand.Put(bytes("k"), value).encode()))
                .isEqualTo("put: put k here");
        assertThat(named(CommandText.LOCKS, new LockCommand.Acquire("pool", 7, 3, 2, true, value).encode()))
                .isEqualTo("acquire: acquire pool 2/3 here");
        assertThat(named(CommandText.LOCKS, new LockCommand.Release("pool", 7).encode()))
                .isEqualTo("release: release pool");
        assertThat(named(CommandText.LOCKS, new LockCommand.ReleaseFor("pool", 123_456, 7, true).encode()))
                .as("without the session, which is a secret")
                .isEqualTo("release: release pool");
        assertThat(named(CommandText.LOCKS, new LockCommand.Announce("pool", 7, value).encode()))
                .isEqualTo("announce: announce pool here");
        assertThat(named("stock", value)).isEqualTo("null: stock here");
        assertThat(text(MachineAddress.renewal())).isEqualTo("renew: renew");
    }

    private static String named(String machine, byte... command) {
        return text(MachineAddress.put(machine, command));
    }

    private static String text(byte... command) {
        EntryLine line = EntryLine.of(entry(new Payload.Command(0, 0, 0, command)), true);
        return line.operation() + ": " + line.command();
    }

    @Test
    void showsBytesThatAreNoTextAsBase64AndSaysSo() {
        EntryLine line = line(new KvCommand.Append(new byte[] {(byte) 0xff}));

        assertThat(line.toAnswer().in(Answer.Format.JSON))
                .asString(StandardCharsets.UTF_8)
                .contains("\"command\":\"/w==\",\"encoding\":\"base64\"");
    }

    @Test
    void aTableShowsATypedCommandInABinaryCodecByItsNameAndSize() {
        byte[] command = MachineAddress.put("journal", new byte[] {'A', 'd', 'd', ' ', 1, -1});
        EntryLine line = EntryLine.of(entry(new Payload.Command(0, 0, 0, command)), true);

        assertThat(new LogListing(Answer.Format.TABLE).part(List.of(line)))
                .asString(StandardCharsets.UTF_8)
                .endsWith("journal Add (6 bytes)\n");
        assertThat(line.fields()).containsEntry("command", "journal QWRkIAH/");
    }

    /** Escaping allocates several objects for each byte that is not UTF-8; base64 needs a few copies of the value. */
    @Test
    void escapesNoValueForHttp() {
        byte[] value = new byte[1_000_000];
        Arrays.fill(value, (byte) -1);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        Map<String, Object> fields = line(new KvCommand.Put(bytes("k"), value)).fields();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(40L * value.length);
        assertThat(fields.keySet()).contains("command").doesNotContain("quoted");
    }

    @Test
    void showsTheCommandsOfAnotherMachine() {
        EntryLine line = EntryLine.of(entry(new Payload.Command(0, 0, 0, bytes("anything"))), true);

        assertThat(line.operation()).isNull();
        assertThat(line.command()).isEqualTo("anything");
    }

    @Test
    void marksUncommittedEntries() {
        EntryLine line = EntryLine.of(entry(new Payload.NoOp()), false);

        assertThat(line.toAnswer().in(Answer.Format.JSON))
                .asString(StandardCharsets.UTF_8)
                .contains("\"committed\":false");
    }

    private static String kind(Payload payload) {
        EntryLine line = EntryLine.of(entry(payload), true);
        return line.kind() + ":" + line.command();
    }

    private static EntryLine line(KvCommand command) {
        return EntryLine.of(entry(new Payload.Command(0, 0, 0, command.encode())), true);
    }

    private static LogEntry entry(Payload payload) {
        return new LogEntry(new EntryId(7, 2), 0, payload);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
