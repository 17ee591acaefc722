package io.balsa.machine.apply;

import com.typesafe.config.ConfigFactory;
import io.balsa.Consistency;
import io.balsa.config.Settings;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.DiskParts;
import io.balsa.machine.context.SnapshotParts;
import io.balsa.machine.context.Task;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.machine.query.PendingQuery;
import io.balsa.machine.quota.Usage;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.IdleDrivenTime;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.storage.Disk;
import io.balsa.storage.IncomingSnapshot;
import io.balsa.storage.OpenSnapshot;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotFile;
import io.balsa.storage.SnapshotStore;
import io.balsa.storage.WatchedDisk;
import io.balsa.store.Engine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;

/** An applier with state on disk, its real threads and its snapshot writer. The test plays the raft actor. */
public final class DiskApplier implements AutoCloseable {
    public static final long MEMORY = 16 << 20;
    public static final Duration ROOM_CHECK = Duration.ofSeconds(1);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Settings.Snapshots RARE =
            new Settings.Snapshots(1L << 40, 2, 1L << 40, 1L << 40, 0, 0, 2, 1000, 1, NEVER, 1L << 40);

    /** One actor system for all tests, because stopping one in manual time takes seconds. */
    private static final ActorTestKit KIT =
            ActorTestKit.create(IdleDrivenTime.config().withFallback(ConfigFactory.parseString("pekko.daemonic = on")));

    public final WatchedDisk disk;
    public final UnansweredQueries queries = new UnansweredQueries(100, 1 << 20);
    public final TestProbe<ClientReply> client = KIT.createTestProbe();
    public final AtomicLong clock = new AtomicLong();
    public ActorRef<ApplierMessage> applier;
    public SnapshotStore snapshots;

    private final Engine.Provider engines;
    private final Names names;
    private final List<Local> told = new ArrayList<>();
    private TestProbe<Local> raft;
    private ActorRef<SnapshotWriter.Command> writer;
    private AppliedIndex applied;
    private EntryId last = EntryId.NONE;

    /** The names that the snapshots of a folder have in their headers. */
    public record Names(String cluster, String group) {}

    public DiskApplier(Disk disk, Engine.Provider engines, Names names) {
        this.disk = new WatchedDisk(disk);
        this.engines = engines;
        this.names = names;
    }

    public static DiskApplier on(SimDisk disk) {
        return new DiskApplier(disk, new SimEngine.Provider(), new Names("test", "main"));
    }

    /** Ends the applier if it runs, and starts one from the newest snapshot. */
    public DiskApplier start(StateMachine machine, boolean keyValuesOnDisk) {
        return start(machine, keyValuesOnDisk, EntryId.NONE);
    }

    /** Does {@link #start} for a test that commits the same entries again. */
    public DiskApplier startForReplay(StateMachine machine) {
        return start(machine, false, last);
    }

    private DiskApplier start(StateMachine machine, boolean keyValuesOnDisk, EntryId recovered) {
        close();
        told.clear();
        raft = KIT.createTestProbe();
        applied = new AppliedIndex();
        snapshots = new SnapshotStore(disk, names.cluster(), names.group());
        writer = KIT.spawn(SnapshotWriter.create(snapshots, raft.ref(), RARE));
        Optional<Snapshot> newest = snapshots.list().stream().findFirst().map(SnapshotFile::snapshot);
        last = newest.map(Snapshot::last).orElse(EntryId.NONE);
        Settings.Store store = new Settings.Store(keyValuesOnDisk, MEMORY, 2000, 0, 2, NEVER, NEVER);
        applier = KIT.spawn(Applier.create(new ApplierParts(
                "main",
                HostedMachine.of(CoordinationMachines.beside(machine)),
                KIT.<LogRead.Read>createTestProbe().ref(),
                raft.ref(),
                applied,
                queries,
                new Settings.Subscriptions(1, 1000, NEVER),
                new SnapshotParts(snapshots, newest, writer, RARE, new ReplicaFiles(disk)),
                new DiskParts(disk, engines, store, 0, ROOM_CHECK),
                recovered,
                clock::get)));
        inspect(() -> last);
        return this;
    }

    /** Returns the index of the last entry that the applier was given. */
    public long index() {
        return last.index();
    }

    public Usage usage() {
        return inspect(applied::usage);
    }

    public void configure(int level, DiskQuota quota) {
        apply(new Payload.Reconfigure(Configuration.of(Map.of(NodeId.of("n"), "a"))
                .atFormatLevel(level)
                .with(Decisions.NONE.withDiskQuota(quota))));
    }

    public void apply(Payload... payloads) {
        apply(next(List.of(payloads)));
    }

    public void apply(Entries entries) {
        last = entries.last();
        applier.tell(new Applier.Committed(last.index(), List.of(entries), List.of()));
        awaitApplied();
    }

    /** Applies commands, and returns the status and the reply of each. */
    public List<String> submit(List<Payload> commands) {
        send(commands);
        awaitApplied();
        return replies();
    }

    /** Commits commands without waiting. */
    public void send(List<Payload> commands) {
        Entries entries = next(commands);
        last = entries.last();
        Applier.Waiting waiting =
                new Applier.Waiting(entries.first(), last, new Client(client.ref(), client.ref()), 1, 0);
        applier.tell(new Applier.Committed(last.index(), List.of(entries), List.of(waiting)));
    }

    public List<String> replies() {
        ClientReply.Submitted reply = client.expectMessageClass(ClientReply.Submitted.class);
        return IntStream.range(0, reply.replies().length)
                .mapToObj(i -> reply.statuses()[i] + " " + new String(reply.replies()[i], StandardCharsets.ISO_8859_1))
                .toList();
    }

    /** Each entry takes 5 ms of log time. */
    private Entries next(List<Payload> payloads) {
        return Entries.of(IntStream.rangeClosed(1, payloads.size())
                .mapToObj(i -> new LogEntry(new EntryId(index() + i, 1), 5 * (index() + i), payloads.get(i - 1)))
                .toList());
    }

    public void awaitApplied() {
        long reached = 0;
        while (reached < index()) {
            reached = await(Local.Applied.class).index();
        }
    }

    /** @param waitMillis how long the query may wait for a change */
    public void ask(byte[] query, Optional<Long> waitMillis) {
        ask(client, query, waitMillis, Optional.empty());
    }

    /** Returns the probe of a new client. */
    public static TestProbe<ClientReply> anotherClient() {
        return KIT.createTestProbe();
    }

    /** Lets time pass for the timers of all appliers, but not for their clocks. */
    public void runTimers(Duration time) {
        inspect(() -> last);
        ManualTime.get(KIT.system()).timePasses(time);
        inspect(() -> last);
    }

    public void ask(
            TestProbe<ClientReply> sender, byte[] query, Optional<Long> waitMillis, Optional<Long> timeoutMillis) {
        ClientRequest.Query request = new ClientRequest.Query(
                ApplierHarness.TARGET,
                1,
                new Client(sender.ref(), sender.ref()),
                Consistency.LINEARIZABLE,
                ClientRequest.Query.ANY_AGE,
                new byte[][] {query},
                waitMillis,
                timeoutMillis,
                Optional.of(true));
        queries.take(request);
        applier.tell(new PendingQuery(0, request, clock.get()));
    }

    public byte[] query(byte[] query) {
        ask(query, Optional.empty());
        return client.expectMessageClass(ClientReply.Queried.class).answers()[0];
    }

    /** Publishes a snapshot of the present state. One that the applier has begun earlier is discarded. */
    public SnapshotFile snapshot() {
        return snapshot(true);
    }

    private SnapshotFile snapshot(boolean mayRepeat) {
        applier.tell(new Applier.TakeSnapshot());
        Local ended = awaitAny(one -> one instanceof Local.SnapshotWritten || one instanceof Local.SnapshotFailed);
        if (ended instanceof Local.SnapshotFailed failed && !mayRepeat) {
            throw new AssertionError(failed.reason());
        }
        if (!(ended instanceof Local.SnapshotWritten written)
                || written.snapshot().last().index() < index()) {
            snapshots.discard();
            applier.tell(new Applier.SnapshotEnded(OptionalLong.empty()));
            return snapshot(false);
        }
        SnapshotFile file = snapshots.publish(written.snapshot().last(), 2);
        applier.tell(new Applier.SnapshotEnded(OptionalLong.of(file.bytes())));
        return file;
    }

    /** Receives the newest snapshot of another server. */
    public Snapshot receive(DiskApplier leader) throws IOException {
        try (OpenSnapshot open = leader.snapshots.openNewest(Long.MAX_VALUE).orElseThrow()) {
            IncomingSnapshot incoming = snapshots.receive(open.snapshot().last());
            for (long offset = 0; open.hasNext(); ) {
                byte[] piece = open.next(1 << 16);
                incoming.add(offset, piece);
                offset += piece.length;
            }
            return snapshots.accept(incoming, 2).snapshot();
        }
    }

    public void install(DiskApplier leader) throws IOException {
        install(receive(leader));
    }

    public void install(Snapshot snapshot) {
        last = snapshot.last();
        applier.tell(new Applier.Install(snapshot));
        awaitApplied();
    }

    /** Runs code on the applier's thread, after all earlier messages. */
    public <T> T inspect(Callable<T> code) {
        FutureTask<T> task = new FutureTask<>(code);
        applier.tell(new Task(task));
        try {
            return task.get(30, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("the applier has failed", e);
        }
    }

    /** Returns the first message of a kind that the raft actor has got, and that was not returned yet. */
    public <T extends Local> T await(Class<T> kind) {
        return kind.cast(awaitAny(kind::isInstance));
    }

    private Local awaitAny(Predicate<Local> wanted) {
        while (told.stream().noneMatch(wanted)) {
            told.add(raft.receiveMessage());
        }
        Local first = told.stream().filter(wanted).findFirst().orElseThrow();
        told.remove(first);
        return first;
    }

    public void awaitEnd() {
        raft.expectTerminated(applier);
    }

    @Override
    public void close() {
        if (applier != null) {
            KIT.stop(applier);
            KIT.stop(writer);
        }
    }
}
