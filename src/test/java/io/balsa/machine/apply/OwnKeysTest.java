package io.balsa.machine.apply;

import static io.balsa.machine.apply.ApplierHarness.entry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Consistency;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvReply;
import io.balsa.lock.LockMachine;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockReply;
import io.balsa.machine.RecordingMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.AllShardsQuery;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.MachineAddress;
import io.balsa.model.OwnKeys;
import io.balsa.model.Payload;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.released.Levels;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.typed.Lots;
import io.balsa.typed.protocol.Explanation;
import io.balsa.typed.protocol.WaitingQuery;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A shard refuses the keys of other shards, from the entry on that names its own. */
final class OwnKeysTest {
    private static final ShardSet SET = new ShardSet("lots", 100, 3);
    private static final String OWN = "own";
    private static final String FOREIGN = "123456789";
    private static final Optional<OwnKeys> KEYS = Optional.of(new OwnKeys(SET, SET.shardOf(OWN)));

    @AutoClose("shutdownTestKit")
    private static final ActorTestKit KIT = ApplierHarness.kit();

    private final Lots lots = new Lots();
    private final ApplierHarness shard = new ApplierHarness(
            KIT,
            ApplierHarness.emptyStore(),
            new RecordingMachine(),
            _ -> CoordinationMachines.beside(lots),
            new ReplicaFiles(new SimDisk()),
            EntryId.NONE);
    private long last;

    private void configure(Optional<OwnKeys> keys) {
        Decisions decisions = Decisions.NONE.with(Sharding.NONE.owning(keys));
        Payload change = new Payload.Reconfigure(
                Configuration.NONE.atFormatLevel(Levels.SEVENTH).with(decisions));
        last++;
        shard.commit(last, Entries.of(entry(last, 1, change)));
    }

    private byte[] apply(byte[] command) {
        last++;
        shard.commitFor(
                last,
                Entries.of(entry(last, 1, new Payload.Command(0, 0, 0, command))),
                shard.waiting(last, last, last));
        return shard.expectReply(ClientReply.Submitted.class).replies()[0];
    }

    private KvReply apply(KvCommand command) throws Exception {
        return KvReply.decode(apply(MachineAddress.put(CoordinationMachines.KEYS, command.encode())));
    }

    private byte[] ask(byte[] query, Optional<Long> waitMillis, Optional<Boolean> marksAllShards) {
        shard.ask(
                last,
                new ClientRequest.Query(
                        ApplierHarness.TARGET,
                        1,
                        shard.client(),
                        Consistency.LINEARIZABLE,
                        ClientRequest.Query.ANY_AGE,
                        new byte[][] {query},
                        waitMillis,
                        Optional.empty(),
                        marksAllShards));
        return shard.expectReply(ClientReply.Queried.class).answers()[0];
    }

    private byte[] ask(byte[] query) {
        return ask(query, Optional.empty(), Optional.of(true));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Test
    void aForeignCommandIsRefusedOnlyAfterTheLogHasNamedTheKeys() {
        byte[] foreign = lots.encode(new Lots.Open(FOREIGN, OWN));
        configure(Optional.empty());
        assertThat(apply(foreign)).asString(UTF_8).isEqualTo("+true");

        configure(KEYS);

        assertThat(lots.versionThatRefused(apply(foreign))).hasValue(1);
        assertThat(apply(lots.encode(new Lots.Open(OWN, FOREIGN))))
                .asString(UTF_8)
                .isEqualTo("+true");
        assertThat(lots.state().lots()).containsExactly(FOREIGN, OWN);
        assertThat(ask(new Explanation(true, foreign).encode(), Optional.empty(), Optional.empty()))
                .as("an older client learns the reason too")
                .asString(UTF_8)
                .contains("the routing key id of this Open belongs to lots-55", "--set lots");
        assertThat(apply(lots.encode(new Lots.Clear())))
                .as("it has no key")
                .asString(UTF_8)
                .isEqualTo("+true");
    }

    @Test
    void aForeignQueryIsRefusedAtOnceUnlessItIsForAllShards() {
        byte[] foreign = lots.encode(new Lots.Has(FOREIGN));
        configure(KEYS);

        assertThat(lots.versionThatRefused(ask(foreign))).hasValue(1);
        assertThat(lots.versionThatRefused(
                        ask(WaitingQuery.onlyIfReady(foreign), Optional.of(60_000L), Optional.empty())))
                .hasValue(1);
        assertThat(ask(lots.encode(new Lots.Has(OWN)))).asString(UTF_8).isEqualTo("+false");
        assertThat(ask(AllShardsQuery.of(foreign))).asString(UTF_8).isEqualTo("+false");
    }

    @Test
    void aKeyWithAForeignTagIsNotCreatedButAnOldOneCanBeChangedAndDeleted() throws Exception {
        KvCommand.Put old = new KvCommand.Put(bytes("{" + FOREIGN + "}/old"), bytes("1"));
        configure(Optional.empty());
        apply(old);

        configure(KEYS);

        assertThat(apply(old).isOk()).isTrue();
        assertThat(apply(new KvCommand.Delete(old.key())).isOk()).isTrue();
        assertThat(List.of(
                        apply(old),
                        apply(new KvCommand.Increment(old.key(), 1)),
                        apply(new KvCommand.Transaction(List.of(), List.of(old)))))
                .allMatch(reply -> reply.isOfForeignTag() && new KeyValueMachine().isRefusal(reply.encode()));
        assertThat(apply(new KvCommand.Put(bytes("{" + OWN + "}/new"), bytes("1")))
                        .isOk())
                .isTrue();
        assertThat(apply(new KvCommand.Put(bytes(FOREIGN), bytes("1"))).isOk())
                .as("it has no tag")
                .isTrue();
    }

    @Test
    void bracesThatMayBeMereTextAreAcceptedInAnyShard() throws Exception {
        configure(KEYS);

        for (String form : List.of("/users/{%s}", "/users/{%s}/orders", "{%s}", "{%s}.json")) {
            KvCommand put = new KvCommand.Put(bytes(form.formatted(FOREIGN)), bytes("1"));
            assertThat(apply(put).isOk()).as(form).isTrue();
        }
    }

    @Test
    void aLockWithAForeignTagIsGrantedOnlyToItsOldOwner() throws Exception {
        LockMachine locks = new LockMachine();
        acquire(locks, "{" + FOREIGN + "}/job", 1);

        locks.ownKeys(KEYS);

        assertThat(acquire(locks, "{" + FOREIGN + "}/job", 2)).isEqualTo(LockReply.FOREIGN_TAG);
        assertThat(List.of(
                        acquire(locks, "{" + FOREIGN + "}/job", 1),
                        acquire(locks, "{" + OWN + "}/job", 2),
                        acquire(locks, FOREIGN, 2)))
                .allMatch(reply -> reply.status() == LockReply.Status.GRANTED);
    }

    private LockReply acquire(LockMachine locks, String name, long session) throws Exception {
        byte[] command = new LockCommand.Acquire(name, 1, 1, 1, true, new byte[0]).encode();
        return LockReply.decode(locks.apply(new Origin(++last, 0, session), command));
    }
}
