package io.balsa.sim.cluster;

import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** One production server, S1. The test sends the messages of its peers one by one. */
public final class SingleServer {
    private final Cluster cluster;
    private final ClusterServer server;
    private final List<Rpc> sent = new ArrayList<>();

    private SingleServer(Cluster cluster) {
        this.cluster = cluster;
        this.server = cluster.server(Cluster.S1);
        cluster.environment().network().addTap(transmission -> {
            if (transmission.message() instanceof Rpc rpc && rpc.from().equals(Cluster.S1)) {
                sent.add(rpc);
            }
        });
    }

    /** S1 in a cluster with these peers, none of which runs. Its log is empty, and it grants no votes yet. */
    public static SingleServer among(NodeId... others) {
        List<NodeId> all = new ArrayList<>(List.of(Cluster.S1));
        all.addAll(Arrays.asList(others));
        SingleServer singleServer =
                new SingleServer(Cluster.in(ClusterEnvironment.of(1, Tuning.ORDINARY), all, List.of()));
        singleServer.cluster.safety().expectScriptedPeers();
        singleServer.cluster.restart(Cluster.S1);
        return singleServer;
    }

    /** Waits until S1 may vote: a server that has just started grants no votes. */
    public SingleServer mayVote() {
        return runFor(Duration.ofMillis(300));
    }

    public SingleServer runFor(Duration span) {
        cluster.runFor(span);
        return this;
    }

    public SingleServer until(String role) {
        cluster.until(() -> server.view().role().equals(role), "S1 is " + role);
        return this;
    }

    public SingleServer restart() {
        cluster.crash(Cluster.S1).restart(Cluster.S1);
        return this;
    }

    /** Kills the process. The next one locks the data folder at once, but takes this long to start. */
    public SingleServer restartSlowly(Duration start) {
        cluster.crash(Cluster.S1);
        server.diskFaults().reserveLock(cluster.environment().runtime().nanos());
        runFor(start);
        cluster.restart(Cluster.S1);
        return this;
    }

    public SingleServer restartAfterPowerCut() {
        cluster.crashPower(Cluster.S1).restart(Cluster.S1);
        return this;
    }

    /** The next sync fails; the process is expected to end by itself. */
    public SingleServer breakDisk() {
        server.diskFaults().failNextSync();
        return this;
    }

    public boolean isUp() {
        return server.isUp();
    }

    public ServerAssert expect() {
        return cluster.expect(Cluster.S1);
    }

    public Cluster cluster() {
        return cluster;
    }

    public long term() {
        return cluster.term(Cluster.S1);
    }

    /** Delivers a message to S1 and runs everything that S1 does about it at once. */
    public SingleServer hears(RaftMessage message) {
        sent.clear();
        server.receive(message);
        cluster.environment().runtime().drain();
        return this;
    }

    /** The messages of this kind that S1 has sent since it last received one. */
    public <T extends Rpc> List<T> said(Class<T> kind) {
        return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** The only message of this kind that S1 has sent since then; fails when there are more or none. */
    public <T extends Rpc> T answer(Class<T> kind) {
        List<T> answers = said(kind);
        if (answers.size() != 1) {
            throw new AssertionError("expected one " + kind + ", got " + sent);
        }
        return answers.get(0);
    }

    public boolean grants(RequestVote.Request request) {
        return hears(request).answer(RequestVote.Response.class).granted();
    }

    public boolean grants(PreVote.Request request) {
        return hears(request).answer(PreVote.Response.class).granted();
    }

    public AppendEntries.Response answers(AppendEntries.Request request) {
        return hears(request).answer(AppendEntries.Response.class);
    }

    public Optional<AppendEntries.Response> lastAnswer() {
        List<AppendEntries.Response> answers = said(AppendEntries.Response.class);
        return answers.isEmpty() ? Optional.empty() : Optional.of(answers.get(answers.size() - 1));
    }

    public static Sender from(NodeId peer) {
        return new Sender(
                SimEnvironment.CLUSTER,
                SimEnvironment.GROUP,
                peer,
                Cluster.S1,
                peer.name().hashCode(),
                0);
    }

    public static RequestVote.Request requestVote(NodeId candidate, long term, EntryId last) {
        return new RequestVote.Request(from(candidate), term, last, false);
    }

    public static PreVote.Request preVote(NodeId candidate, long term, EntryId last) {
        return new PreVote.Request(from(candidate), term, last);
    }

    public static AppendEntries.Request heartbeat(NodeId leader, long term) {
        return append(leader, term, EntryId.NONE);
    }

    /**
     * A request with entries of these terms after {@code previous}. Each command names the index and the term of its
     * entry.
     */
    public static AppendEntries.Request append(NodeId leader, long term, EntryId previous, long... terms) {
        byte[] block = entries(previous, terms).toByteArray();
        return new AppendEntries.Request(from(leader), term, previous, block, 0, 1, Optional.empty());
    }

    /** The same request with another commit index. */
    public static AppendEntries.Request committing(long leaderCommit, AppendEntries.Request request) {
        return new AppendEntries.Request(
                request.sender(),
                request.term(),
                request.previous(),
                request.block(),
                leaderCommit,
                request.round(),
                Optional.empty());
    }

    /** Entries of these terms after {@code previous}. */
    static Entries entries(EntryId previous, long... terms) {
        List<LogEntry> entries = new ArrayList<>();
        long index = previous.index();
        for (long term : terms) {
            index++;
            byte[] word = (index + "@" + term).getBytes(StandardCharsets.UTF_8);
            entries.add(new LogEntry(new EntryId(index, term), 0, new Payload.Command(0, 0, 0, word)));
        }
        return terms.length == 0 ? Entries.EMPTY : Entries.of(entries);
    }
}
