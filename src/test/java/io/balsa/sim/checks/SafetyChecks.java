package io.balsa.sim.checks;

import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.fixture.CheckedServer;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.BasicChecks;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageFullException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The five properties of Figure 3, and what each server must guarantee by itself, checked after every event.
 *
 * <p>{@link MessageChecks} checks what a server sends, at the moment when it sends it.
 */
public final class SafetyChecks implements ClusterServer.Watcher {

    private final BasicChecks basicChecks = new BasicChecks();
    private final MembershipChecks membershipChecks;
    private final ReferenceLog reference;
    private final Map<NodeId, ObservedServer> observedServers = new TreeMap<>();
    private final Map<NodeId, List<ObservedServer>> withLostDisks = new TreeMap<>();
    private final LeaderChecks leaderChecks;
    private final Map<NodeId, Long> snapshotsSeen = new TreeMap<>();
    private final List<Runnable> otherChecks = new ArrayList<>();
    private final ReplicaChecks replicaChecks = new ReplicaChecks();
    private Optional<Consumer<ClusterServer>> afterPoison = Optional.empty();
    private boolean scriptedPeers;
    private long elections;
    private long newestLeaderTerm;

    public SafetyChecks(Configuration bootstrap, Iterable<NodeId> servers) {
        membershipChecks = new MembershipChecks(bootstrap);
        reference = new ReferenceLog(membershipChecks);
        leaderChecks = new LeaderChecks(reference, membershipChecks, observedServers::get);
        servers.forEach(id -> observedServers.put(id, newServer(id, bootstrap)));
    }

    private ObservedServer newServer(NodeId id, Configuration first) {
        return new ObservedServer(id, reference, membershipChecks, first);
    }

    public MembershipChecks membershipChecks() {
        return membershipChecks;
    }

    /** A server that has never run begins without a configuration. */
    @Override
    public void askedToJoin(ClusterServer server) {
        boolean neverRan = observedServers.get(server.id()).term() == 0;
        if (neverRan) {
            observedServers.put(server.id(), newServer(server.id(), Configuration.NONE));
        }
    }

    @Override
    public void lostDisk(ClusterServer server) {
        lostFolder(server);
    }

    public void lostFolder(CheckedServer server) {
        withLostDisks.computeIfAbsent(server.id(), first -> new ArrayList<>()).add(observedServers.get(server.id()));
        membershipChecks.recordLostFolder(server.id());
        observedServers.put(server.id(), newServer(server.id(), Configuration.NONE));
    }

    public ReplicaChecks replicaChecks() {
        return replicaChecks;
    }

    /** Lets a process end because its state machine fails on a command; the listener is called then. */
    public void expectPoison(Consumer<ClusterServer> listener) {
        afterPoison = Optional.of(listener);
    }

    public ReferenceLog reference() {
        return reference;
    }

    public ObservedServer observed(NodeId id) {
        return observedServers.get(id);
    }

    public Set<NodeId> ids() {
        return observedServers.keySet();
    }

    /** The newest term for which a leader was elected. */
    public long newestLeaderTerm() {
        return newestLeaderTerm;
    }

    public long elections() {
        return elections;
    }

    public long snapshots() {
        return observedServers.values().stream()
                .mapToLong(ObservedServer::snapshots)
                .sum();
    }

    public long compactions() {
        return observedServers.values().stream()
                .mapToLong(ObservedServer::compactions)
                .sum();
    }

    public long truncations() {
        return observedServers.values().stream()
                .mapToLong(ObservedServer::truncations)
                .sum();
    }

    /** The test sends the messages of most servers, so nothing is known of what a majority holds. */
    public void expectScriptedPeers() {
        scriptedPeers = true;
        replicaChecks.expectOtherHistories();
        observedServers.values().forEach(ObservedServer::expectScriptedPeers);
    }

    boolean hasScriptedPeers() {
        return scriptedPeers;
    }

    @Override
    public void recovered(ClusterServer server) {
        if (server.settings().membership().discovery().isPresent()) {
            observedServers.get(server.id()).discovers(server.settings().first());
        }
        checkRecovered(server);
    }

    /** Does {@link #recovered} for a server whose node gives it the members to begin with. */
    public void recoveredInNode(CheckedServer server) {
        Inspection now = server.inspection().orElseThrow();
        if (now.configurationIndex() == 0) {
            observedServers.get(server.id()).discovers(now.configuration());
        }
        checkRecovered(server);
    }

    private void checkRecovered(CheckedServer server) {
        membershipChecks.recordStorageId(
                server.id(), server.inspection().orElseThrow().storageId());
        reportViolationOf(() ->
                observedServers.get(server.id()).recovered(server.inspection().orElseThrow()));
    }

    @Override
    public void applied(ClusterServer server, long index, String word) {
        reportViolationOf(() -> reference.recordApplied(index, word));
    }

    @Override
    public void restored(ClusterServer server, List<String> words) {
        if (!scriptedPeers) {
            reportViolationOf(() -> reference.recordRestored(words));
        }
    }

    @Override
    public void ended(ClusterServer server, Optional<Throwable> cause) {
        boolean waitsForRoom = server.stoppedForLackOfRoom() && isCausedBy(cause, StorageFullException.class);
        if (server.damage().hasDamagedFile() && isRefusal(cause)) {
            server.damage().retire();
        } else if (afterPoison.isPresent() && isCausedBy(cause, PoisonCommandException.class)) {
            afterPoison.get().accept(server);
        } else if (!waitsForRoom && !server.diskFaults().hasFailed()) {
            basicChecks.reportEnd(server.id(), cause);
        }
    }

    /**
     * Whether the server has refused its disk. Damage may also make a folder look like one of a newer version.
     */
    private static boolean isRefusal(Optional<Throwable> cause) {
        return isCausedBy(cause, CorruptionException.class) || isCausedBy(cause, FolderRefusedException.class);
    }

    private static boolean isCausedBy(Optional<Throwable> end, Class<? extends Throwable> kind) {
        return Stream.iterate(end.orElse(null), Objects::nonNull, Throwable::getCause)
                .anyMatch(kind::isInstance);
    }

    /** Checks the server in which the last event happened. When it happened in none, no server has changed. */
    public void check(SimProcess process, Iterable<ClusterServer> servers) {
        basicChecks.check();
        otherChecks.forEach(Runnable::run);
        if (process == SimProcess.NONE) {
            return;
        }
        for (ClusterServer server : servers) {
            if (server.runsOn(process)) {
                server.inspection().ifPresent(now -> check(server, now));
            }
        }
    }

    /** Adds a check that runs after every event. */
    public void alsoCheck(Runnable check) {
        otherChecks.add(check);
    }

    /** Keeps a violation that was found inside an actor, to be thrown after the event, where no actor can catch it. */
    public void report(Violation violation) {
        basicChecks.report(violation);
    }

    public void reportViolationOf(Runnable check) {
        try {
            check.run();
        } catch (Violation violation) {
            report(violation);
        }
    }

    /** Checks a server that may have changed in the last event. */
    public void check(CheckedServer server) {
        basicChecks.check();
        server.inspection().ifPresent(now -> check(server, now));
    }

    private void check(CheckedServer server, Inspection now) {
        ObservedServer observed = observedServers.get(server.id());
        boolean ledBefore = observed.isLeading();
        observed.compare(now);
        if (observed.isLeading() && !ledBefore) {
            elections++;
            newestLeaderTerm = Math.max(newestLeaderTerm, now.currentTerm());
            checkElection(now);
        }
        checkSnapshot(server, now);
        replicaChecks.check(now);
        leaderChecks.checkMemory(now, server.settings());
        if (observed.isLeading() && !scriptedPeers) {
            leaderChecks.check(now, server.leadership(), server.settings());
        }
        List<EntryId> newlyCommitted = observed.newlyCommitted(now);
        for (EntryId entry : newlyCommitted) {
            if (reference.recordCommit(entry, now.currentTerm())) {
                membershipChecks.recordCommit(entry);
                checkQuorum(entry, now);
            }
        }
        if (observed.isLeading() && !scriptedPeers) {
            leaderChecks.checkMembershipChange(now, reference.committed().size());
        }
        checkOwnTerm(newlyCommitted, now, ledBefore);
    }

    /**
     * The snapshot that a server counts on, and for which it has compacted its log, would survive a power cut (§7).
     */
    private void checkSnapshot(CheckedServer server, Inspection now) {
        ObservedServer observed = observedServers.get(server.id());
        long changes = observed.snapshots() + observed.compactions();
        if (!Long.valueOf(changes).equals(snapshotsSeen.put(server.id(), changes))) {
            EntryId left = SyncedLog.snapshotOf(server);
            boolean safe = left.index() >= now.snapshot().index();
            if (!safe) {
                throw new Violation("Snapshots are durable", server.id() + " " + now.snapshot() + ", not " + left);
            }
        }
    }

    private void checkElection(Inspection now) {
        if (!scriptedPeers) {
            leaderChecks.checkElection(now);
        }
    }

    /**
     * A committed entry is on the synced disks of a majority of the configuration that the leader used. A disk that
     * held the entry and was then lost still counts, because no server can know of the loss at once. The disk in its
     * place counts too, unless the configuration names another one for this server: with a disk that is not named the
     * server grants no vote, so a new leader has the vote of another server of the majority that holds the entry.
     */
    private void checkQuorum(EntryId entry, Inspection by) {
        Configuration configuration = observedServers.get(by.id()).previousConfiguration();
        TreeSet<NodeId> holders = new TreeSet<>(observedServers.keySet());
        holders.removeIf(id -> !hasHeld(id, entry, configuration));
        if (!scriptedPeers && !MembershipChecks.isMajority(configuration, holders::contains)) {
            String seen = by.id() + " commits " + entry + ", safe only on " + holders + " of " + configuration;
            throw new Violation("Committed on a majority", seen);
        }
    }

    private boolean hasHeld(NodeId id, EntryId entry, Configuration configuration) {
        List<ObservedServer> perDisk = perDisk(id);
        return IntStream.range(0, perDisk.size())
                .filter(folder -> !configuration.storageIds().containsKey(id)
                        || membershipChecks.counts(configuration, id, folder))
                .anyMatch(folder -> perDisk.get(folder).holdsDurably(entry));
    }

    /** Whether a server has this entry on its synced disk, or had it on a disk that it lost. */
    boolean hasHeld(NodeId id, EntryId entry) {
        return perDisk(id).stream().anyMatch(folder -> folder.holdsDurably(entry));
    }

    /** The configurations that a server has used from this index on, also with disks that it lost. */
    List<Configuration> configurationsFrom(NodeId id, long index) {
        return perDisk(id).stream()
                .flatMap(folder -> folder.configurationsFrom(index).stream())
                .toList();
    }

    /** One server as observed with each disk that it has had, in their order. */
    private List<ObservedServer> perDisk(NodeId id) {
        List<ObservedServer> perDisk = new ArrayList<>(withLostDisks.getOrDefault(id, List.of()));
        perDisk.add(observedServers.get(id));
        return perDisk;
    }

    /** Only log entries from the leader's current term are committed by counting replicas (§5.4.2). */
    private static void checkOwnTerm(List<EntryId> newlyCommitted, Inspection now, boolean ledBefore) {
        if (!newlyCommitted.isEmpty() && ledBefore && now.role().equals("Leader")) {
            EntryId last = newlyCommitted.get(newlyCommitted.size() - 1);
            if (last.term() != now.currentTerm()) {
                throw new Violation("§5.4.2", now.id() + " commits " + last + " in term " + now.currentTerm());
            }
        }
    }
}
