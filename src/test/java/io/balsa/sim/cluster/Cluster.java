package io.balsa.sim.cluster;

import io.balsa.Consistency;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.checks.CheckQuorumChecks;
import io.balsa.sim.checks.MessageChecks;
import io.balsa.sim.checks.SafetyChecks;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A cluster of production servers in one thread and virtual time, which a test controls step by step. Each method runs
 * the cluster just as far as it says, and no time passes between two calls. All properties are checked after every
 * event.
 *
 * <p>A test with the same seed and the same calls runs the same way each time.
 */
public final class Cluster {
    public static final NodeId S1 = NodeId.of("S1");
    public static final NodeId S2 = NodeId.of("S2");
    public static final NodeId S3 = NodeId.of("S3");
    public static final NodeId S4 = NodeId.of("S4");
    public static final NodeId S5 = NodeId.of("S5");

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClusterEnvironment environment;
    private final Map<NodeId, ClusterServer> servers = new TreeMap<>();
    private final SafetyChecks safety;
    private final MessageChecks messageChecks;
    private final ClusterState clusterState;
    private final DeliveryRule deliveryRule = new DeliveryRule();
    private final ClientEndpoint client;
    private final ClusterAdmin clusterAdmin;
    private final Map<Long, ClientReply> answers = new TreeMap<>();
    private final Map<String, Long> indexes = new TreeMap<>();

    /** @param unchecked makes the watcher of a cluster that lacks the usual checks */
    private Cluster(
            ClusterEnvironment environment,
            Collection<NodeId> ids,
            Collection<NodeId> spares,
            Optional<Function<SafetyChecks, ClusterServer.Watcher>> unchecked) {
        this.environment = environment;
        Configuration configuration = SimEnvironment.configuration(ids);
        Set<NodeId> all = new TreeSet<>(ids);
        all.addAll(spares);
        this.safety = new SafetyChecks(configuration, all);
        this.messageChecks = new MessageChecks(servers::get, safety);
        ClusterServer.Watcher watcher =
                unchecked.map(make -> make.apply(safety)).orElse(safety);
        ids.forEach(id -> servers.put(id, new ClusterServer(environment, id, configuration, servers::get, watcher)));
        spares.forEach(id ->
                servers.put(id, new ClusterServer(environment, id, configuration, servers::get, watcher).spare()));
        this.clusterState = new ClusterState(environment, servers, safety);
        this.client = new ClientEndpoint(
                "client", environment, servers.keySet(), reply -> answers.put(reply.request(), reply));
        environment.trace().useViews(id -> Optional.ofNullable(servers.get(id)).map(ClusterServer::view));
        this.clusterAdmin = new ClusterAdmin(this, new AdminClient(environment, servers.keySet()));
        if (unchecked.isEmpty()) {
            checkEverything();
        } else {
            environment.runtime().afterEvery(() -> safety.check(SimProcess.NONE, List.of()));
        }
    }

    private void checkEverything() {
        environment.network().rule(deliveryRule);
        environment.network().addTap(transmission -> environment.trace().onSend(transmission));
        environment.network().addTap(messageChecks);
        environment.network().addTap(new CheckQuorumChecks(servers::get, safety));
        environment
                .runtime()
                .afterEvery(() -> safety.check(environment.runtime().lastProcess(), servers.values()));
    }

    /** A cluster of these servers. All are started, and none is elected yet. */
    public static Cluster of(NodeId... ids) {
        return seeded(1, ids);
    }

    /** As {@link #of(NodeId...)}, with other random choices. */
    public static Cluster seeded(long seed, NodeId... ids) {
        return in(ClusterEnvironment.of(seed, Tuning.ORDINARY), Arrays.asList(ids), List.of())
                .boot();
    }

    /** A cluster whose servers are not started yet, so that a test can write to their disks first. */
    public static Cluster stopped(NodeId... ids) {
        return in(ClusterEnvironment.of(1, Tuning.ORDINARY), Arrays.asList(ids), List.of());
    }

    /** As {@link #of}, with more servers that are not started before they join. */
    public static Cluster withSpares(List<NodeId> ids, NodeId... spares) {
        return in(ClusterEnvironment.of(1, Tuning.ORDINARY), ids, Arrays.asList(spares))
                .boot();
    }

    /** A cluster in this environment, with more servers that are not started before they join. */
    public static Cluster in(ClusterEnvironment environment, Collection<NodeId> ids, Collection<NodeId> spares) {
        return new Cluster(environment, ids, spares, Optional.empty());
    }

    /**
     * A cluster for faults that are beyond what Raft tolerates. It only checks that no server ends by itself, so
     * it knows no leader and no configuration but the first.
     */
    public static Cluster unchecked(ClusterEnvironment environment, Collection<NodeId> ids) {
        Function<SafetyChecks, ClusterServer.Watcher> endsOnly = safety -> (server, why) -> safety.ended(server, why);
        return new Cluster(environment, ids, List.of(), Optional.of(endsOnly));
    }

    /** A cluster for a run with checks of its own. The watcher must also report a server that ends by itself. */
    public static Cluster unchecked(
            ClusterEnvironment environment, Collection<NodeId> ids, ClusterServer.Watcher watcher) {
        return new Cluster(environment, ids, List.of(), Optional.of(safety -> watcher));
    }

    /** The operator, who changes the members and asks for another leader. */
    public ClusterAdmin members() {
        return clusterAdmin;
    }

    public ClusterState clusterState() {
        return clusterState;
    }

    /** Writes the disk of a stopped server: its current term, and a log whose entries have these terms. */
    public Cluster log(NodeId id, long currentTerm, long... terms) {
        servers.get(id).prepareDisk(currentTerm, SingleServer.entries(EntryId.NONE, terms));
        return this;
    }

    public ClusterEnvironment environment() {
        return environment;
    }

    public SafetyChecks safety() {
        return safety;
    }

    public MessageChecks messageChecks() {
        return messageChecks;
    }

    public ClusterServer server(NodeId id) {
        return servers.get(id);
    }

    public Collection<NodeId> ids() {
        return servers.keySet();
    }

    public Collection<ClusterServer> servers() {
        return servers.values();
    }

    /** Starts all servers that do not run. */
    public Cluster boot() {
        servers.values().stream().filter(server -> !server.isUp()).forEach(ClusterServer::boot);
        environment.runtime().drain();
        return this;
    }

    /**
     * Runs until this server leads and all servers that can hear it follow it; no other server may stand for election
     * meanwhile. New entries of its log, beginning with its no-op, stay on this server until a later call says which
     * servers get them.
     */
    public Cluster elect(NodeId id) {
        deliveryRule.allowOnly(id);
        servers.keySet().forEach(peer -> deliveryRule.limit(new SimRoute(id, peer), clusterState.lastCommon(id, peer)));
        until(() -> clusterState.leads(id), id + " is elected");
        long term = inspect(id).currentTerm();
        until(() -> clusterState.followers(id, term).containsAll(clusterState.reachable(id)), "all follow " + id);
        deliveryRule.allowAll();
        return this;
    }

    /** Sends a command to the leader, and runs until the leader has it on disk. */
    public Cluster submit(String word) {
        submitTo(leader(), word);
        NodeId leader = leader();
        environment.runtime().runFor(Duration.ofMillis(2));
        until(() -> inspect(leader).durable().equals(inspect(leader).last()), leader + " has \"" + word + "\" on disk");
        indexes.put(word, inspect(leader).last().index());
        return this;
    }

    /** Sends a command to any server; returns the number of the request. */
    public long submitTo(NodeId server, String word) {
        long request = client.nextRequest();
        byte[][] commands = {word.getBytes(StandardCharsets.UTF_8)};
        client.send(
                servers.get(server),
                to -> new ClientRequest.Submit(
                        SimEnvironment.TARGET, request, to, 0, 0, 0, commands, Optional.empty(), Optional.empty()));
        return request;
    }

    /** Sends a query to any server; returns the number of the request. */
    public long query(NodeId server, Consistency consistency, Duration... maxAge) {
        long request = client.nextRequest();
        long age = maxAge.length == 0 ? ClientRequest.Query.ANY_AGE : maxAge[0].toMillis();
        client.send(
                servers.get(server),
                to -> PlainRequests.query(SimEnvironment.TARGET, request, to, consistency, age, new byte[1][0]));
        return request;
    }

    /** Opens a session through the leader; returns its id. */
    public long openSession() {
        long request = client.nextRequest();
        client.send(servers.get(leader()), to -> PlainRequests.openSession(SimEnvironment.TARGET, request, to));
        return ((ClientReply.SessionOpened) awaitAnswer(request)).session();
    }

    /** Sends the leader a command of a session with this sequence number, and runs until it is answered. */
    public ClientReply.Submitted submitAs(long session, long sequence, String word) {
        return (ClientReply.Submitted)
                submitAs(session, sequence, 0, word.getBytes(StandardCharsets.UTF_8), Optional.empty());
    }

    /** Does the same for a client that acknowledges the replies below {@code floor}. */
    public ClientReply submitAs(long session, long sequence, long floor, byte[] command, Optional<Boolean> inOrder) {
        long request = client.nextRequest();
        byte[][] commands = {command};
        client.send(
                servers.get(leader()),
                to -> new ClientRequest.Submit(
                        SimEnvironment.TARGET,
                        request,
                        to,
                        session,
                        sequence,
                        floor,
                        commands,
                        Optional.empty(),
                        inOrder));
        return awaitAnswer(request);
    }

    /** Calls a listener for every message of this kind that any server sends from now on. */
    public <T> Cluster onEach(Class<T> kind, Consumer<T> listener) {
        environment.network().addTap(transmission -> {
            if (kind.isInstance(transmission.message())) {
                listener.accept(kind.cast(transmission.message()));
            }
        });
        return this;
    }

    /** The answer to a request; empty as long as there is none. */
    public Optional<ClientReply> answer(long request) {
        return Optional.ofNullable(answers.get(request));
    }

    /** Runs until the request is answered. */
    public ClientReply awaitAnswer(long request) {
        until(() -> answers.containsKey(request), "request " + request + " is answered");
        return answers.get(request);
    }

    /** Lets these servers get the leader's log up to its present end, and runs until they have it on disk. */
    public Cluster reachesOnly(NodeId... ids) {
        NodeId leader = leader();
        long last = inspect(leader).last().index();
        for (NodeId id : ids) {
            deliveryRule.limit(new SimRoute(leader, id), last);
        }
        for (NodeId id : ids) {
            until(() -> clusterState.holdsAsFarAs(leader, id, last), id + " holds entry " + last);
        }
        return acknowledge();
    }

    /** The newest entries of the leader reach no other server. */
    public Cluster staysWithLeader() {
        return acknowledge();
    }

    /** Lets a server get the leader's log up to this command, and runs until it has it on disk. */
    public Cluster getsTo(NodeId id, String word) {
        NodeId leader = leader();
        long index = indexes.get(word);
        deliveryRule.limit(new SimRoute(leader, id), index);
        until(() -> clusterState.holdsAsFarAs(leader, id, index), id + " holds \"" + word + "\"");
        return acknowledge();
    }

    /** Lets servers acknowledge what they have stored. */
    private Cluster acknowledge() {
        return runFor(Duration.ofMillis(60));
    }

    /**
     * Lets all entries through again, and runs until all servers that are up have the same log, committed and applied.
     */
    public Cluster settle() {
        deliveryRule.removeLimits();
        deliveryRule.allowAll();
        until(clusterState::isSettled, "all logs are equal");
        return this;
    }

    /** Kills these processes ({@code kill -9}). */
    public Cluster crash(NodeId... ids) {
        for (NodeId id : ids) {
            servers.get(id).crashProcess();
            deliveryRule.removeLimits(id);
        }
        environment.runtime().drain();
        return this;
    }

    /** Cuts the power of these servers: what they had not synced may be lost. */
    public Cluster crashPower(NodeId... ids) {
        for (NodeId id : ids) {
            servers.get(id).crashPower(environment.random());
            deliveryRule.removeLimits(id);
        }
        environment.runtime().drain();
        return this;
    }

    /** Starts crashed servers again, on their disks. */
    public Cluster restart(NodeId... ids) {
        for (NodeId id : ids) {
            servers.get(id).boot();
        }
        environment.runtime().drain();
        return this;
    }

    /** Stops the process for a while, as SIGSTOP does. */
    public Cluster pause(NodeId id, Duration span) {
        servers.get(id).pauseFor(span.toNanos());
        return this;
    }

    /** These servers and the others no longer hear each other. */
    public Cluster partition(NodeId... side) {
        environment.network().partition(List.of(side), servers.keySet());
        return this;
    }

    /** The second server no longer hears the first; the first still hears the second. */
    public Cluster silence(NodeId from, NodeId to) {
        environment.network().cut(new SimRoute(from, to));
        return this;
    }

    /** These servers see the connection from another one end, whether or not that one runs. */
    public Cluster reset(NodeId from, NodeId... to) {
        for (NodeId id : to) {
            servers.get(id).receive(ClusterEnvironment.closedConnection(from));
        }
        return this;
    }

    public Cluster heal() {
        environment.network().heal();
        return this;
    }

    public Cluster runFor(Duration span) {
        environment.runtime().runFor(span);
        return this;
    }

    /** Runs until a majority follows one leader. */
    public NodeId awaitLeader() {
        until(clusterState::hasLeader, "there is a leader");
        return clusterState.establishedLeader().orElseThrow();
    }

    /** Runs until the condition holds; fails when it does not within half a minute of virtual time. */
    public Cluster until(BooleanSupplier condition, String what) {
        if (!environment.runtime().runUntil(condition, TIMEOUT)) {
            throw new AssertionError("waited in vain until " + what + "; " + this + "\n" + environment.trace());
        }
        return this;
    }

    public ServerAssert expect(NodeId id) {
        environment.runtime().drain();
        return new ServerAssert(this, servers.get(id));
    }

    /** The leader of the newest term. */
    public NodeId leader() {
        return clusterState.leader();
    }

    /** The virtual time since the test began. */
    public Duration now() {
        return Duration.ofNanos(environment.runtime().nanos());
    }

    /** How many events there were since the test began: deliveries, timers and disk completions. */
    public long events() {
        return environment.runtime().events();
    }

    /** How often all disks together have synced since the test began. */
    public long syncs() {
        return servers.values().stream()
                .mapToLong(server -> server.diskFaults().syncs())
                .sum();
    }

    public long lastIndex(NodeId id) {
        return inspect(id).last().index();
    }

    public static String address(NodeId id) {
        return SimEnvironment.address(id);
    }

    public String roleOf(NodeId id) {
        return inspect(id).role();
    }

    public long term(NodeId id) {
        return inspect(id).currentTerm();
    }

    private Inspection inspect(NodeId id) {
        return clusterState.inspect(id);
    }

    @Override
    public String toString() {
        return clusterState.toString();
    }
}
