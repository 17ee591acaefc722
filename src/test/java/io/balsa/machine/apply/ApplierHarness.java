package io.balsa.machine.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Consistency;
import io.balsa.config.Settings;
import io.balsa.machine.Freezable;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.RecordingMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.DiskParts;
import io.balsa.machine.context.SnapshotParts;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.machine.query.PendingQuery;
import io.balsa.machine.replica.Digester;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Local;
import io.balsa.protocol.LogRead;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.IdleDrivenTime;
import io.balsa.sim.disk.SimDisk;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.SnapshotStore;
import io.balsa.store.Engine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;

/** An applier with probes as its neighbours, in manual time. */
public final class ApplierHarness {
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Settings.Snapshots RARE =
            new Settings.Snapshots(1000, 2, 4000, 1000, 0, 0, 2, 1000, 1, TIMEOUT, Long.MAX_VALUE);
    public static final int WINDOW = 1000;
    public static final Target TARGET = new Target("test", "main");

    public final RecordingMachine machine;
    public final StateMachine hosted;
    public final AppliedIndex applied = new AppliedIndex();
    public final SnapshotStore store;
    public final TestProbe<LogRead.Read> reader;
    public final TestProbe<SnapshotWriter.Command> writer;
    public final TestProbe<Local> raft;
    public final TestProbe<ClientReply> client;
    public final TestProbe<ClientReply> bulk;
    private final TestProbe<Digester.Hashed> hashed;
    public final ManualTime time;
    public final ApplierParts parts;
    public final ActorRef<ApplierMessage> applier;

    public final AtomicLong clock = new AtomicLong();
    public final UnansweredQueries queries = new UnansweredQueries(10, 1000);

    private ApplierHarness(
            ActorTestKit kit, SnapshotStore store, RecordingMachine machine, UnaryOperator<StateMachine> host) {
        this(kit, store, machine, host, new ReplicaFiles(new SimDisk()), EntryId.NONE);
    }

    public ApplierHarness(
            ActorTestKit kit,
            SnapshotStore store,
            RecordingMachine machine,
            UnaryOperator<StateMachine> host,
            ReplicaFiles files,
            EntryId recovered) {
        this.machine = machine;
        this.hosted = host.apply(machine);
        this.store = store;
        this.time = ManualTime.get(kit.system());
        this.reader = kit.createTestProbe();
        this.raft = kit.createTestProbe();
        this.client = kit.createTestProbe();
        this.hashed = kit.createTestProbe();
        this.bulk = kit.createTestProbe();
        this.writer = kit.createTestProbe();
        Settings.Subscriptions limits = new Settings.Subscriptions(2, WINDOW, TIMEOUT);

        SnapshotParts snapshots = new SnapshotParts(store, Optional.empty(), writer.getRef(), RARE, files);
        Settings.Store onHeap = new Settings.Store(false, 1 << 20, 1 << 16, 0, 2, Duration.ZERO, Duration.ofMinutes(1));
        DiskParts disk = new DiskParts(new SimDisk(), Engine.Provider.onClassPath(), onHeap, 0, TIMEOUT);
        this.parts = new ApplierParts(
                "main",
                HostedMachine.of(hosted),
                reader.getRef(),
                raft.getRef(),
                applied,
                queries,
                limits,
                snapshots,
                disk,
                recovered,
                clock::get);
        this.applier = kit.spawn(Applier.create(parts));
    }

    public static ApplierHarness of(ActorTestKit kit) {
        return on(kit, emptyStore());
    }

    /** Creates one with these snapshots on its disk. */
    public static ApplierHarness on(ActorTestKit kit, SnapshotStore store) {
        return on(kit, store, new RecordingMachine());
    }

    /** Creates one with this machine and these snapshots. */
    public static ApplierHarness on(ActorTestKit kit, SnapshotStore store, RecordingMachine machine) {
        return new ApplierHarness(kit, store, machine, UnaryOperator.identity());
    }

    /** Creates one whose machine is in a group with names. */
    public static ApplierHarness named(ActorTestKit kit) {
        return new ApplierHarness(kit, emptyStore(), new RecordingMachine(), NamedMachines::of);
    }

    /** Creates one with a freezable machine. */
    public static ApplierHarness freezing(ActorTestKit kit) {
        RecordingMachine machine = new RecordingMachine();
        return new ApplierHarness(kit, emptyStore(), machine, recording -> new Freezing(machine, new AtomicInteger()));
    }

    public static SnapshotStore emptyStore() {
        return new SnapshotStore(new SimDisk(), "test", "main");
    }

    /** A freezable recording machine that counts its frozen views. */
    public record Freezing(RecordingMachine machine, AtomicInteger views) implements StateMachine, Freezable {
        @Override
        public Consumer<OutputStream> freeze() {
            views.incrementAndGet();
            return out -> {
                throw new IllegalStateException("nobody writes in this test");
            };
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            return machine.apply(index, command);
        }

        @Override
        public byte[] query(byte[] query) {
            return machine.query(query);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            machine.snapshot(out);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            machine.restore(in);
        }
    }

    public static ActorTestKit kit() {
        return ActorTestKit.create(IdleDrivenTime.config());
    }

    /** Entries of term 1 from {@code first} to {@code last}, each with the command "c" and its index. */
    public static Entries commands(long first, long last) {
        return Entries.of(LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(index, 1, command("c" + index)))
                .toList());
    }

    public static LogEntry entry(long index, long term, Payload payload) {
        return new LogEntry(new EntryId(index, term), 0, payload);
    }

    public static Payload command(String text) {
        return new Payload.Command(0, 0, 0, text.getBytes(UTF_8));
    }

    public void commit(long commitIndex, Entries... blocks) {
        applier.tell(new Applier.Committed(commitIndex, Arrays.asList(blocks), List.of()));
    }

    public void commitFor(long commitIndex, Entries block, Applier.Waiting... waiting) {
        applier.tell(new Applier.Committed(commitIndex, List.of(block), Arrays.asList(waiting)));
    }

    public Applier.Waiting waiting(long first, long last, long request) {
        return waiting(new EntryId(first, 1), new EntryId(last, 1), request);
    }

    public Applier.Waiting waiting(EntryId first, EntryId last, long request) {
        return new Applier.Waiting(first, last, client(), request, 0);
    }

    public Client client() {
        return new Client(client.getRef(), bulk.getRef());
    }

    public void ask(long readIndex, long request, String... queries) {
        byte[][] bytes =
                Arrays.stream(queries).map(query -> query.getBytes(UTF_8)).toArray(byte[][]::new);
        ask(readIndex, request, Optional.empty(), bytes);
    }

    /** Asks a query that may wait for a change. */
    public void askAndWait(long readIndex, long request, Duration wait, String query) {
        ask(readIndex, request, Optional.of(wait.toMillis()), query.getBytes(UTF_8));
    }

    /** Asks which queries of the client wait. */
    public void askForWaitingList(long readIndex, long request) {
        ask(readIndex, request, Optional.of(0L));
    }

    private void ask(long readIndex, long request, Optional<Long> waitMillis, byte[]... queries) {
        ClientRequest.Query query = new ClientRequest.Query(
                TARGET,
                request,
                client(),
                Consistency.LINEARIZABLE,
                ClientRequest.Query.ANY_AGE,
                queries,
                waitMillis,
                Optional.empty(),
                Optional.of(true));
        ask(readIndex, query);
    }

    public void ask(long readIndex, ClientRequest.Query query) {
        this.queries.take(query);
        applier.tell(new PendingQuery(readIndex, query, 0));
    }

    /** Answers a read with these entries. */
    public LogRead.Read reads(Entries found) {
        LogRead.Read read = reader.receiveMessage();
        read.replyTo().tell(new LogRead.Found(read.fromIndex(), found, 1));
        return read;
    }

    /** Returns the hash of the state, after the applier has handled all earlier messages. */
    public Digester.Hashed settled() {
        applier.tell(new Digester.GetHash(hashed.getRef()));
        return hashed.receiveMessage();
    }

    public void expectApplied(long index) {
        raft.expectMessage(new Local.Applied(index));
    }

    public <T extends ClientReply> T expectReply(Class<T> kind) {
        return client.expectMessageClass(kind);
    }

    public static List<String> texts(byte[][] replies) {
        return Arrays.stream(replies).map(reply -> new String(reply, UTF_8)).toList();
    }
}
