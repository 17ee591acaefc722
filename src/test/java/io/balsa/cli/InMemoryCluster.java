package io.balsa.cli;

import io.balsa.Applied;
import io.balsa.cli.cluster.Cluster;
import io.balsa.cli.failure.Failure;
import io.balsa.client.Administration;
import io.balsa.client.Connection;
import io.balsa.client.GroupAccess;
import io.balsa.client.NodeAdmin;
import io.balsa.client.ScriptedMembers;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.SessionMachine;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.Condition;
import io.balsa.protocol.reply.AdminReply.LogPage;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.SnapshotFiles;
import io.balsa.protocol.reply.AdminReply.SnapshotInfo;
import io.balsa.protocol.reply.AdminReply.SnapshotTaken;
import io.balsa.protocol.reply.AdminReply.Snapshots;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.AdminReply.Transferred;
import io.balsa.protocol.reply.AdminReply.Transferred.Refusal;
import io.balsa.show.ClusterView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A cluster without a network: the real key-value state machine and a log. Commands commit at once, in term 1. */
final class InMemoryCluster implements Cluster, NodeAdmin {
    static final Map<String, String> MEMBERS = Map.of("n1", "a1", "n2", "a2");

    private static final int PAGE = 2;

    private final NamedMachines machine = CoordinationMachines.beside(new KeyValueMachine());
    private final List<LogEntry> log = new ArrayList<>();

    /** The entries from index 2 up to the one before this are left out, as those of a damaged segment are. */
    long readableFrom = 1;

    /** How long ago n1 has heard n2, which answers no client, in ms. */
    long lastContact = 15;

    /** Whether the leader says that it uses {@code raft.discovery}. */
    Optional<Boolean> discovery = Optional.empty();

    /** The member that leads after a transfer, if it is not the one that was asked for. */
    Optional<String> winner = Optional.empty();

    /** The connection for the verbs that hold something. */
    Optional<Connection> locks = Optional.empty();

    int maxCommandBytes = 1000;
    Runnable beforeQuery = () -> {};

    /** The first session that cannot be closed, because the cluster does not answer. */
    long unclosable = Long.MAX_VALUE;

    private final Map<String, Applied> answered = new HashMap<>();
    private final Queue<Runnable> events = new ArrayDeque<>();
    private final ScriptedMembers scripted = new ScriptedMembers();
    private Duration timeout = Duration.ZERO;
    private Optional<RuntimeException> disturbance = Optional.empty();
    private RuntimeException failure;
    private RuntimeException commandFailure;
    private int commandsLeft = Integer.MAX_VALUE;
    private Optional<String> obstacle = Optional.empty();
    private boolean led = true;
    private long viewsUntilElected = Long.MAX_VALUE;
    private String roleWithoutLeader = "Candidate";
    private int unreadyRequests;
    private boolean unheard;
    private String leader = "n1";
    private long term = 1;
    private Optional<Refusal> refusal = Optional.empty();
    private Optional<String> refusalReason = Optional.empty();
    private final List<String> transferRequests = new ArrayList<>();
    private final List<Freshness> asked = new ArrayList<>();
    private final List<String> changes = new ArrayList<>();
    private Optional<MembersChanged.Refusal> changeRefusal = Optional.empty();
    private Optional<SnapshotFiles> snapshotFiles = Optional.empty();
    private boolean slow;
    private Optional<RuntimeException> afterChange = Optional.empty();
    private boolean silent;
    private boolean closed;

    InMemoryCluster() {
        this(FormatLevel.NEWEST);
    }

    /** Creates a cluster that holds back its format, as one with older nodes does. */
    InMemoryCluster(int formatLevel) {
        machine.formatLevel(formatLevel, 0);
        append(new Payload.NoOp());
    }

    void giveSnapshotFiles(int count, long bytes) {
        snapshotFiles = Optional.of(new SnapshotFiles(count, bytes));
    }

    /**
     * Adds something that happens while a query waits for a change. When a query waits and nothing more can happen, the
     * user interrupts the verb.
     */
    InMemoryCluster meanwhile(Runnable event) {
        events.add(event);
        return this;
    }

    /** Makes only the next request that waits fail. */
    void disturb(RuntimeException failed) {
        this.disturbance = Optional.of(failed);
    }

    /** Makes every further request fail. */
    void fail(RuntimeException withThis) {
        this.failure = withThis;
    }

    /** Makes commands fail after so many more. Queries are still answered. */
    void failCommandsAfter(int commands, RuntimeException withThis) {
        this.commandsLeft = commands;
        this.commandFailure = withThis;
    }

    /** Sets the reason why no member answers. */
    void obstruct(String why) {
        this.obstacle = Optional.of(why);
    }

    /** Leaves every further request without an answer. */
    void fallSilent() {
        this.silent = true;
    }

    /** Makes the leader refuse every further transfer. */
    void refuseTransfers(Refusal why) {
        this.refusal = Optional.of(why);
    }

    void refuseTransfers(Refusal why, String reason) {
        refuseTransfers(why);
        this.refusalReason = Optional.of(reason);
    }

    /** Makes the leader step down at the first request for a transfer, and answer only a repeated one. */
    void stepDownWithoutAnswer() {
        this.unheard = true;
        this.refusal = Optional.of(Refusal.NOT_LEADER);
    }

    /** The requested transfers. */
    List<String> transferRequests() {
        return transferRequests;
    }

    /** The requested consistency of each read. */
    List<Freshness> asked() {
        return asked;
    }

    void loseLeader() {
        this.led = false;
    }

    /** Loses the leader, and elects it again when so many views have shown none. */
    void electAfter(int views) {
        loseLeader();
        this.viewsUntilElected = views;
    }

    /** Lets so many views show a leader that tries to hand over, and so names no leader. */
    void transferFor(int views) {
        electAfter(views);
        roleWithoutLeader = "Leader";
    }

    boolean isClosed() {
        return closed;
    }

    int entries() {
        return log.size();
    }

    @Override
    public Connection connection() {
        throw new UnsupportedOperationException("this cluster has no typed machine");
    }

    @Override
    public void requireKeyValues() {}

    @Override
    public CompletionStage<Applied> submit(byte[] command) {
        return submit(0, 0, command);
    }

    @Override
    public CompletionStage<Applied> submit(long session, long sequence, byte[] command) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (silent) {
            return new CompletableFuture<>();
        }
        if (commandsLeft-- <= 0) {
            return CompletableFuture.failedFuture(commandFailure);
        }
        String pair = session + "/" + (session == 0 ? log.size() : sequence);
        return CompletableFuture.completedFuture(answered.computeIfAbsent(pair, fresh -> {
            long index = append(new Payload.Command(session, sequence, 0, command));
            return new Applied(index, machine.apply(new SessionMachine.Origin(index, 0, session), command));
        }));
    }

    @Override
    public CompletionStage<byte[]> query(byte[] query, Freshness freshness) {
        asked.add(freshness);
        beforeQuery.run();
        machine.newestIndex(log.size());
        return answer(machine.query(query));
    }

    @Override
    public CompletionStage<Applied> await(byte[] query, Duration wait) {
        machine.newestIndex(log.size());
        BooleanSupplier ready = machine.readyFor(query);
        while (!ready.getAsBoolean() && disturbance.isEmpty() && !events.isEmpty()) {
            events.remove().run();
        }
        if (disturbance.isPresent()) {
            RuntimeException failed = disturbance.get();
            disturbance = Optional.empty();
            return CompletableFuture.failedFuture(failed);
        }
        if (!ready.getAsBoolean()) {
            Thread.currentThread().interrupt();
        }
        return answer(new Applied(log.size(), machine.query(query)));
    }

    @Override
    public Coordination coordination(Duration timeToLive) {
        return Coordination.of(locks.orElseThrow(() -> new UnavailableException("there is no network")), timeToLive);
    }

    @Override
    public CompletionStage<Long> openSession() {
        return answer(append(new Payload.OpenSession(10, 10)));
    }

    @Override
    public CompletionStage<Void> closeSession(long session) {
        if (session >= unclosable) {
            return CompletableFuture.failedFuture(new UnavailableException("no leader is known"));
        }
        append(new Payload.CloseSession(session));
        return answer(null);
    }

    @Override
    public ClusterView view() {
        if (failure != null) {
            throw Failure.of(failure);
        }
        led |= viewsUntilElected-- == 0;
        return ClusterView.of(MEMBERS, Map.of(MEMBERS.get(leader), status()));
    }

    @Override
    public NodeAdmin nodes() {
        return this;
    }

    /** The members that answer the requests about replicas. */
    ScriptedMembers scripted() {
        return scripted;
    }

    @Override
    public Map<String, String> firstMembers() {
        return Map.of("n1", "a1");
    }

    @Override
    public Administration administration() {
        Duration patience = scripted.hasSurveys() ? Duration.ZERO : timeout;
        return new Administration(new GroupAccess(this, this::survey, patience, Timers.OF_PROCESS));
    }

    private CompletionStage<Map<String, Status>> survey() {
        if (scripted.hasSurveys()) {
            var byAddress = Collectors.toMap((Status status) -> status.node().replace('n', 'a'), status -> status);
            return scripted.survey().thenApply(all -> all.stream().collect(byAddress));
        }
        return failure != null ? answer(Map.of()) : answer(view().answers().byAddress());
    }

    @Override
    public <T extends AdminReply> CompletionStage<T> ask(String address, AdminQuestion question, Class<T> kind) {
        return scripted.ask(address, question).thenApply(kind::cast);
    }

    @Override
    public List<ShardSet> shardSets() {
        return List.of();
    }

    @Override
    public boolean mayHaveKeys(ShardSet set) {
        return true;
    }

    void useTimeout(Duration limit) {
        timeout = limit;
    }

    @Override
    public CompletionStage<Status> status(String address) {
        return failure == null && !address.equals("a2")
                ? answer(status())
                : CompletableFuture.failedFuture(new UnavailableException("no answer"));
    }

    @Override
    public CompletionStage<Condition> condition(String address) {
        long now = System.currentTimeMillis();
        return failure == null && !address.equals("a2")
                ? answer(new Condition(
                        1, leader, "1.0", now, -1, 10, 500, 900, List.of(), Optional.empty(), Optional.empty()))
                : CompletableFuture.failedFuture(new UnavailableException("no answer"));
    }

    private Status status() {
        Peer self = new Peer("n1", "a1", true, false, log.size() + 1L, log.size(), 0, 0, "self");
        Peer peer = new Peer("n2", "a2", true, false, log.size() + 1L, log.size(), lastContact, 0, "replicating");
        return new Status(
                1,
                "demo",
                "main",
                leader,
                led ? "Leader" : roleWithoutLeader,
                term,
                Optional.of(leader),
                led ? Optional.of(leader) : Optional.empty(),
                led,
                last(),
                last(),
                log.size(),
                log.size(),
                1,
                0,
                "ok",
                List.of(self, peer),
                Optional.empty(),
                Optional.empty());
    }

    @Override
    public CompletionStage<LogPage> log(String address, long from, long to) {
        long first = from > 1 ? Math.max(from, readableFrom) : from;
        long last = Math.min(Math.min(to, first + PAGE - 1), log.size());
        List<LogEntry> page = first > last ? List.of() : log.subList((int) first - 1, (int) last);
        return answer(new LogPage(1, 1, log.size(), log.size(), Entries.of(page).toByteArray()));
    }

    @Override
    public CompletionStage<Transferred> transfer(String address, Optional<String> to) {
        transferRequests.add(address + " → " + to.orElse("any"));
        if (refusal.isEmpty() || unheard) {
            leader = winner.or(() -> to).orElse("n2");
            term++;
        }
        return answerChange(address, new Transferred(1, term, refusal, refusalReason));
    }

    /** The requested changes of members. */
    List<String> changes() {
        return changes;
    }

    /** Makes the leader refuse every further change of members. */
    void refuseChanges(MembersChanged.Refusal why) {
        this.changeRefusal = Optional.of(why);
    }

    /** Makes the leader refuse so many changes of members, as one does that has committed nothing yet. */
    void becomeReadyAfter(int requests) {
        this.unreadyRequests = requests;
    }

    /** Makes every further change of members or of the leader take longer than the client waits. */
    void delayChanges() {
        this.slow = true;
    }

    /** Makes all members fall silent when the leader has answered the next change. */
    void endAfterChange() {
        failAfterChange(new UnavailableException("no member answers"));
    }

    void failAfterChange(RuntimeException withThis) {
        this.afterChange = Optional.of(withThis);
    }

    private <T> CompletionStage<T> answerChange(String address, T value) {
        UnavailableException silence = new UnavailableException(address + " does not answer");
        CompletionStage<T> answer = slow ? CompletableFuture.failedFuture(silence) : answer(value);
        afterChange.ifPresent(this::fail);
        return answer;
    }

    @Override
    public CompletionStage<MembersChanged> changeMembers(String address, Members members) {
        changes.add(address + " " + members);
        Optional<MembersChanged.Refusal> why =
                changes.size() <= unreadyRequests ? Optional.of(MembersChanged.Refusal.NOT_READY) : changeRefusal;
        return answerChange(address, new MembersChanged(1, 7, why, Optional.empty(), discovery));
    }

    @Override
    public CompletionStage<SnapshotTaken> snapshot(String address) {
        return answerChange(address, new SnapshotTaken(1, last(), Optional.empty()));
    }

    @Override
    public CompletionStage<Snapshots> snapshots(String address) {
        SnapshotInfo only = new SnapshotInfo(last(), 9, 500, 100, 350, Map.copyOf(MEMBERS), snapshotFiles);
        return answer(new Snapshots(1, 1, List.of(only)));
    }

    @Override
    public CompletionStage<Void> subscribe(long from, Consumer<List<LogEntry>> subscriber) {
        if (silent) {
            return new CompletableFuture<>();
        }
        subscriber.accept(List.copyOf(log.subList((int) from - 1, log.size())));
        return answer(null);
    }

    @Override
    public Optional<String> unreachableReason() {
        return obstacle;
    }

    @Override
    public boolean isListening(String address) {
        return address.startsWith("http");
    }

    @Override
    public int maxCommandBytes() {
        return maxCommandBytes;
    }

    @Override
    public void close() {
        closed = true;
    }

    private EntryId last() {
        return log.get(log.size() - 1).id();
    }

    private long append(Payload payload) {
        long index = log.size() + 1L;
        log.add(new LogEntry(new EntryId(index, 1), 1_700_000_000_000L, payload));
        return index;
    }

    private <T> CompletionStage<T> answer(T value) {
        return failure == null ? CompletableFuture.completedFuture(value) : CompletableFuture.failedFuture(failure);
    }
}
