package io.balsa.released;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.journal.LogReader;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.apply.Applier;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.DiskParts;
import io.balsa.machine.context.SnapshotParts;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Client;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.Storage;
import io.balsa.store.Engine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;

/** Restores the keys and locks from a data folder like a server, but without the server. */
final class RestoredStore {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Settings of any server. */
    private static final Settings SETTINGS = NodeConfig.of(ConfigFactory.parseString(
                    "raft { cluster-id = c, node-id = n, peers.n = \"pekko://raft@127.0.0.1:7000/user/raft\" }"))
            .settings();

    private final TestProbe<Local> raft;
    private final TestProbe<ClientReply> client;
    private final TestProbe<SnapshotWriter.Command> writer;
    private final ActorRef<ApplierMessage> applier;
    private final KeyValueMachine machine = new KeyValueMachine();
    private final NamedMachines machines = CoordinationMachines.beside(machine);
    private LogEntry last;

    /**
     * Applies all entries.
     *
     * @param beginning the snapshot to begin with; empty to begin with the first entry of the log
     */
    RestoredStore(ActorTestKit kit, Storage storage, Optional<Snapshot> beginning) {
        raft = kit.createTestProbe();
        client = kit.createTestProbe();
        writer = kit.createTestProbe();
        applier = kit.spawn(Applier.create(new ApplierParts(
                "main",
                HostedMachine.of(machines),
                kit.spawn(LogReader.create(storage, Sessions::copyWithoutReplies)),
                raft.getRef(),
                new AppliedIndex(),
                new UnansweredQueries(1, 1),
                SETTINGS.subscriptions(),
                new SnapshotParts(
                        storage.snapshots(),
                        beginning,
                        writer.getRef(),
                        SETTINGS.snapshots(),
                        new ReplicaFiles(new SimDisk())),
                new DiskParts(new SimDisk(), Engine.Provider.onClassPath(), SETTINGS.store(), 0, Duration.ofSeconds(1)),
                EntryId.NONE,
                System::nanoTime)));
        long end = storage.log().last().index();
        last = storage.log().read(end, end, 1).entry(end);
        commit(List.of(), List.of());
    }

    KeyValueMachine machine() {
        return machine;
    }

    NamedMachines machines() {
        return machines;
    }

    /** Applies one more entry, at the log time of the last one. */
    void apply(Payload payload) {
        apply(last.time(), payload);
    }

    /** Applies one more entry, at a log time in ms. */
    void apply(long time, Payload payload) {
        last = new LogEntry(new EntryId(last.index() + 1, last.term()), time, payload);
        commit(List.of(Entries.of(last)), List.of());
    }

    /** Applies one more command and returns its answer. */
    ClientReply.Submitted submit(Payload.Command command) {
        last = new LogEntry(new EntryId(last.index() + 1, last.term()), last.time(), command);
        Client waiting = new Client(client.getRef(), client.getRef());
        commit(List.of(Entries.of(last)), List.of(new Applier.Waiting(last.id(), last.id(), waiting, 1, 0)));
        return client.expectMessageClass(ClientReply.Submitted.class);
    }

    /** Returns the state as it would be written to a snapshot. */
    SnapshotWriter.Write freeze() {
        applier.tell(new Applier.TakeSnapshot());
        return writer.expectMessageClass(SnapshotWriter.Write.class);
    }

    private void commit(List<Entries> blocks, List<Applier.Waiting> waiting) {
        applier.tell(new Applier.Committed(last.index(), blocks, waiting));
        raft.fishForMessage(
                LIMIT,
                "entry " + last.id() + " is applied; or else what the applier failed with is in the log of this test",
                told -> told.equals(new Local.Applied(last.index()))
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore());
    }
}
