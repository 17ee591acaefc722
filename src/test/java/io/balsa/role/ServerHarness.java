package io.balsa.role;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.NodeConfig;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.measure.Measures;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.Lineage;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Hellos;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimEngine;
import io.balsa.storage.WatchedDisk;
import io.balsa.trace.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * One real server, n1, among probes. The probes n2 to n5 send messages, fall silent and come back as the test says.
 * Time passes only when the test says so.
 */
final class ServerHarness implements AutoCloseable {
    static final long WALL_MILLIS = 1_800_000_000_000L;
    static final NodeId N1 = NodeId.of("n1");
    static final NodeId N2 = NodeId.of("n2");
    static final NodeId N3 = NodeId.of("n3");
    static final NodeId N4 = NodeId.of("n4");
    static final NodeId N5 = NodeId.of("n5");

    static final int SHORTEST_TIMEOUT = 500;
    static final int LONGEST_TIMEOUT = 600;

    private static final int STEP = 100;
    private static final Duration HELLO = Duration.ofMillis(300);

    /** One actor system for all tests, because stopping one in manual time takes seconds. */
    private static final ActorTestKit KIT = ActorTestKit.create(IdleDrivenTime.config()
            .withFallback(ConfigFactory.parseString("pekko.daemonic = on"))
            .withFallback(ConfigFactory.load()));

    private static final ManualTime TIME = ManualTime.get(KIT.system());

    /** Marks a server whose peers must show their passes. */
    static final String DEMANDS_PASSES = "passes";

    /** Marks a server that runs the key-value machine. */
    static final String KEY_VALUES = "key-values";

    /** Marks a server that also runs a state machine with this name. */
    static final String QUEUE = "queue";

    /** Marks a server that accepts the names of state machines, but has only the main one. */
    static final String NAMED = "named";

    private final AtomicLong nanos = new AtomicLong();
    private final Map<NodeId, TestProbe<RaftMessage>> peers = new ConcurrentSkipListMap<>();
    private final SimDisk disk = new SimDisk();
    private final NodeConfig config;
    private final HeldMachine machine = new HeldMachine();
    private final Set<NodeId> silent = new TreeSet<>();
    private final Set<NodeId> deaf = new TreeSet<>();
    private final Map<NodeId, Hello.Formats> formats = new TreeMap<>();
    private final Map<NodeId, Hello.Replica> replicas = new TreeMap<>();
    private final Map<RaftMessage, Boolean> inBulk = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Map<RaftMessage, String> addresses = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Map<NodeId, Long> passes = new ConcurrentSkipListMap<>();
    private final Semaphore sending = new Semaphore(1);
    private final boolean demandsPasses;
    private final boolean hasKeyValues;
    private final boolean hasQueue;
    private final boolean acceptsNames;
    private volatile boolean proven;
    private ActorRef<RaftMessage> server;
    private NodeView view;

    /** A server among {@code size} members, of which some have not been heard yet. */
    ServerHarness(int size, NodeId... silentOnes) {
        this(size, Map.of(), silentOnes);
    }

    /** One of three members, with these settings. */
    static ServerHarness with(Map<String, String> settings) {
        return new ServerHarness(3, settings);
    }

    ServerHarness(int size, Map<String, String> shown, NodeId... silentOnes) {
        Map<String, String> own = new TreeMap<>(shown);
        demandsPasses = own.remove(DEMANDS_PASSES) != null;
        hasKeyValues = own.remove(KEY_VALUES) != null;
        hasQueue = own.remove(QUEUE) != null;
        acceptsNames = own.remove(NAMED) != null;
        proven = demandsPasses;
        silent.addAll(List.of(silentOnes));
        Map<String, Object> settings = new TreeMap<>(own);
        settings.put("raft.cluster-id", "test");
        settings.put("raft.node-id", "n1");
        settings.put(
                "raft.storage.segment-size", "256 KiB"); // small, because all of it is read into memory at each start
        settings.put("raft.membership.catch-up-timeout", "2 s");
        settings.putIfAbsent("raft.membership.listen-before-founding", "off");
        settings.put("raft.election-timeout.min", SHORTEST_TIMEOUT + " ms");
        settings.putIfAbsent("raft.election-timeout.max", LONGEST_TIMEOUT + " ms");
        for (int i = 1; i <= size; i++) {
            settings.put("raft.peers.n" + i, "pekko://raft@127.0.0.1:" + (7000 + i) + "/user/raft");
        }
        config = NodeConfig.of(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()));
        for (int i = 2; i <= size; i++) {
            peers.put(NodeId.of("n" + i), KIT.createTestProbe());
        }
        start();
    }

    private void start() {
        view = new NodeView();
        StateMachine main = hasKeyValues ? new KeyValueMachine() : machine;
        Environment environment = new Environment(
                config.settings(),
                new WatchedDisk(disk), // the server, its journal and its snapshots each write on their own thread
                this::link,
                nanos::get,
                new SplittableRandom(1),
                hasQueue
                        ? NamedMachines.of(main).with(QUEUE, new HeldMachine())
                        : acceptsNames ? NamedMachines.of(main) : main,
                view,
                inspection -> {},
                Trace.NONE,
                () -> WALL_MILLIS,
                new SimEngine.Provider());
        server = KIT.spawn(RaftNode.create(environment));
        peers.get(N2).receiveMessage(); // its Hello, which shows that it has recovered
        greet();
        term();
    }

    /** The server's measurements since its last start. */
    Measures measures() {
        return view.measures();
    }

    NodeView view() {
        return view;
    }

    /** Ends the server's process and starts it again with the same disk. */
    void restart() {
        KIT.stop(server);
        disk.crashProcess();
        start();
    }

    /** Lets time pass in steps of at most a heartbeat, while the peers send {@code Hello} messages. */
    void pass(int millis) {
        TIME.timePasses(Duration.ZERO); // or the server's clock could move ahead of its timers within a message

        for (int left = millis; left > 0; left -= STEP) {
            Duration step = Duration.ofMillis(Math.min(left, STEP));
            nanos.addAndGet(step.toNanos());
            TIME.timePasses(step);
            if (nanos.get() % HELLO.toNanos() == 0) {
                greet();
            }
        }
    }

    /** Lets the server's clock jump while no timer fires, as in a process that is paused. */
    void pause(int millis) {
        status();
        nanos.addAndGet(Duration.ofMillis(millis).toNanos());
    }

    /** Lets time pass while the server is stuck in its next send, so that its mailbox fills. */
    void passWhileSending(int millis) {
        status();
        sending.acquireUninterruptibly();
        try {
            pass(millis);
        } finally {
            sending.release();
        }
    }

    /** From now on the peer sends no {@code Hello} messages. */
    void silence(NodeId peer) {
        silent.add(peer);
    }

    /** From now on the peer's {@code Hello} messages show that it hears nothing. The first is sent at once. */
    void deafen(NodeId peer) {
        deaf.add(peer);
        greet();
    }

    void expectEnd() {
        KIT.createTestProbe().expectTerminated(server);
    }

    /** From now on the peer's {@code Hello} messages name these format levels. */
    void announceFormats(NodeId peer, Hello.Formats read) {
        formats.put(peer, read);
    }

    /** From now on the peer's {@code Hello} messages say this about its replica. The first is sent at once. */
    void announceReplica(NodeId peer, Hello.Replica replica) {
        replicas.put(peer, replica);
        greet();
    }

    private void greet() {
        for (NodeId peer : peers.keySet()) {
            if (!silent.contains(peer)) {
                Optional<Hello.Formats> reads = Optional.of(formats.getOrDefault(peer, Hellos.FORMATS));
                server.tell(new Hello(
                        voiceOf(peer),
                        0,
                        false,
                        addressInSettings(peer),
                        1,
                        0,
                        reads,
                        Optional.ofNullable(replicas.get(peer)),
                        Optional.empty(),
                        Optional.of(new Hello.Stamp(0, 0, HELLO.toMillis(), Hello.Stamp.NO_ECHO, 0, 0))
                                .filter(stamp -> deaf.contains(peer)),
                        Optional.empty()));
            }
        }
    }

    void tell(RaftMessage message) {
        server.tell(message);
    }

    /** The pass of the newest link to the peer. As with TLS, each link has its own. */
    long passOf(NodeId peer) {
        return passes.get(peer);
    }

    /** From now on the links no longer prove which peer is at the other end. */
    void stopProvingPeers() {
        proven = false;
    }

    /** The next message of that type that the peer receives. */
    <T extends RaftMessage> T expect(NodeId peer, Class<T> type) {
        RaftMessage next = peers.get(peer).receiveMessage();
        while (!type.isInstance(next)) {
            next = peers.get(peer).receiveMessage();
        }
        return type.cast(next);
    }

    /** Fails when the peer has received anything but {@code Hello} messages. */
    void expectNothing(NodeId peer) {
        List<RaftMessage> messages = received(peer);
        if (!messages.isEmpty()) {
            throw new AssertionError("expected nothing, got " + messages);
        }
    }

    /** All messages that the peer has received, without {@code Hello}. */
    List<RaftMessage> received(NodeId peer) {
        return receivedWithHellos(peer).stream()
                .filter(message -> !(message instanceof Hello))
                .toList();
    }

    /** All messages that the peer has received. */
    List<RaftMessage> receivedWithHellos(NodeId peer) {
        status();
        RaftMessage marker = new PreVote.Request(voiceOf(peer), 0, EntryId.NONE);
        peers.get(peer).getRef().tell(marker);
        List<RaftMessage> messages = new ArrayList<>();
        for (RaftMessage next = peers.get(peer).receiveMessage();
                next != marker;
                next = peers.get(peer).receiveMessage()) {
            messages.add(next);
        }
        return messages;
    }

    /** Makes the state machine answer no query until it is released. */
    void holdMachine() {
        machine.hold();
    }

    void releaseMachine() {
        machine.release();
    }

    /** Makes something in the state machine expire at a log time in ms. The server learns it with the next entry. */
    void expireAt(long logTime) {
        machine.expireAt(logTime);
    }

    /** The address to which a message was sent. */
    String addressOf(RaftMessage message) {
        return addresses.get(message);
    }

    static String addressInSettings(NodeId member) {
        return "pekko://raft@127.0.0.1:700" + member.name().substring(1) + "/user/raft";
    }

    /** Whether a message arrived over the connection for large messages. */
    boolean cameInBulk(RaftMessage message) {
        return inBulk.containsKey(message);
    }

    /** The server's status, after it has handled all earlier messages. */
    AdminReply.Status status() {
        TestProbe<AdminReply> operator = KIT.createTestProbe();
        server.tell(new AdminRequest.GetStatus(new Target("", ""), 1, operator.getRef()));
        return (AdminReply.Status) operator.receiveMessage();
    }

    /** Waits until the server's disk has synced everything in memory. */
    void awaitDurable() {
        awaitStatus("the log is not synced", now -> now.durable().equals(now.last()));
    }

    /** Waits until the state machine has applied the entry at this index, and the server knows its next expiry. */
    void awaitApplied(long index) {
        awaitStatus(index + " is not applied", now -> now.applied() >= index);
    }

    void awaitStatus(String failure, Predicate<AdminReply.Status> condition) {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!condition.test(status())) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError(failure + ": " + status());
            }
        }
    }

    long term() {
        return status().term();
    }

    String role() {
        return status().role();
    }

    SimDisk disk() {
        return disk;
    }

    ActorTestKit kit() {
        return KIT;
    }

    /** Makes the server leader of the next term, with the votes of n2 and, among five, n3. */
    void lead() {
        while (!role().equals(PreCandidate.NAME)) {
            pass(STEP);
        }
        voters().forEach(peer -> tell(new PreVote.Response(voiceOf(peer), term() + 1, true)));
        long campaign = term();
        voters().forEach(peer -> tell(new RequestVote.Response(voiceOf(peer), campaign, true)));
        if (!role().equals(Leader.NAME)) {
            throw new AssertionError("not elected: " + status());
        }
    }

    /** Brings the server from any role into this one. As a follower it follows n2. */
    void bringTo(String role) {
        if (role().equals(role)) {
            return;
        }
        if (role.equals(Follower.NAME)) {
            tell(heartbeat(N2, term() + 1, EntryId.NONE));
        } else if (role.equals(Leader.NAME)) {
            lead();
        } else {
            askOrCampaign(role);
        }
        if (!role().equals(role)) {
            throw new AssertionError("not " + role + ": " + status());
        }
    }

    private void askOrCampaign(String role) {
        bringTo(Follower.NAME);
        while (!role().equals(PreCandidate.NAME)) {
            pass(STEP);
        }
        if (role.equals(Candidate.NAME)) {
            voters().forEach(peer -> tell(new PreVote.Response(voiceOf(peer), term() + 1, true)));
        }
    }

    private List<NodeId> voters() {
        return peers.size() == 2 ? List.of(N2) : List.of(N2, N3);
    }

    /** A probe claims no log, so its history never differs from that of the server. */
    static Sender voiceOf(NodeId peer) {
        HistoryTag.Claim none = new HistoryTag.Claim(History.NONE, Lineage.NONE, 0);
        return new Sender("test", "main", peer, N1, peer.hashCode(), 0).with(new HistoryTag(0, Optional.of(none)));
    }

    static AppendEntries.Request heartbeat(NodeId leader, long term, EntryId previous) {
        return new AppendEntries.Request(voiceOf(leader), term, previous, new byte[0], 0, 1, Optional.empty());
    }

    static AppendEntries.Request append(NodeId leader, long term, EntryId previous, long... terms) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 0; i < terms.length; i++) {
            EntryId id = new EntryId(previous.index() + 1 + i, terms[i]);
            entries.add(new LogEntry(id, 0, new Payload.NoOp()));
        }
        return new AppendEntries.Request(
                voiceOf(leader), term, previous, Entries.of(entries).toByteArray(), 0, 1, Optional.empty());
    }

    private Link link(NodeId peer, String address, ActorContext<RaftMessage> context) {
        peers.computeIfAbsent(peer, unknown -> KIT.createTestProbe());
        long pass = passes.merge(peer, 1L << 40 | peer.hashCode(), Long::sum);
        return new Link() {
            @Override
            public void tell(RaftMessage message) {
                sending.acquireUninterruptibly();
                sending.release();
                addresses.put(message, address);
                peers.get(peer).getRef().tell(message);
            }

            @Override
            public void bulk(RaftMessage message) {
                inBulk.put(message, true);
                tell(message);
            }

            @Override
            public void probe(RaftMessage message) {
                tell(message);
            }

            @Override
            public long pass() {
                return demandsPasses ? pass : 0;
            }

            @Override
            public boolean isProven() {
                return proven;
            }
        };
    }

    @Override
    public void close() {
        KIT.stop(server);
    }
}
