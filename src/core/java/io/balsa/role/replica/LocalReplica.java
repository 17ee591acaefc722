package io.balsa.role.replica;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.machine.DateUse;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.StateMachine;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.quota.StoreUsage;
import io.balsa.machine.quota.Usage;
import io.balsa.machine.version.MachineCodes;
import io.balsa.model.FormatLevel;
import io.balsa.model.MachineAddress;
import io.balsa.model.NodeId;
import io.balsa.protocol.AdminRequest;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Hello;
import io.balsa.protocol.Local;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.StoreStatus;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.Storage;
import io.balsa.store.Engine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * This server's {@link Replica}. It passes each event to the part that it concerns, and combines the answers of the
 * parts.
 */
@InternalApi
public final class LocalReplica implements Replica {
    /** The reason for refusing a peer whose version is too old. It follows the peer's name in a message. */
    public static final String TOO_OLD =
            " runs a version that cannot read what this cluster writes; start it with the version of the others";

    /** The same for a peer below the floor. */
    public static final String BELOW_FLOOR = " runs a release before " + FormatLevel.OLDEST_RELEASE
            + "; upgrade all nodes to that release first, or stop all nodes and start them with this version";

    final PeerReplicas others;
    final DigestCheck digestCheck;
    final Refill refill;
    final Poison poison;
    final StoreHealth store;
    final Quotas quotas;
    final FormatLevels levels;
    final MachineVersions versions;
    final Placement placement;
    final PeerMachines machines;
    final VoterClocks clocks;
    final Purge purge;

    /** The state machines in which a comparison can prove that a replica is wrong. */
    final Set<String> exactDigests;

    private final Node node;
    private final AppliedIndex applied;
    private final Runnable greet;
    private final Suspension suspension;

    private final AlarmLog alarmLog;
    private final EffectAlarms effectAlarms;
    private final GreetingNumber greetingNumber;
    private final Supplier<List<Alarm>> ofProcess;

    /** The index of the last snapshot from a leader. Late findings about the state before it do not count. */
    private long replacedAt;

    /** What the last tick has read. */
    private AppliedIndex.Effects effects;

    private long changes;

    /** The state machine with what it supports. Create it before the applier starts, because that calls the machine. */
    public record Code(StateMachine machine, MachineCode described, DateUse dateUse, Placement.Factory placement) {
        public static Code of(StateMachine machine, Placement.Factory placement, boolean isShard) {
            MachineCode described = isShard ? MachineCodes.ofShard(machine) : MachineCodes.of(machine);
            return new Code(machine, described, DateUse.of(machine), placement);
        }
    }

    /**
     * @param applied what the applier publishes of its state
     * @param greet sends the {@link #greeting} to the peers at once
     * @param ofProcess returns the alarms that are raised outside the raft actor
     * @throws io.balsa.storage.FolderRefusedException when the log has a version that the machines do not support
     */
    public LocalReplica(
            Node node,
            Code code,
            AppliedIndex applied,
            ReplicaFiles files,
            Runnable greet,
            Supplier<List<Alarm>> ofProcess) {
        this.ofProcess = ofProcess;
        this.node = node;
        this.applied = applied;
        this.greet = greet;
        this.others = new PeerReplicas(node);
        this.suspension = new Suspension(node, files);
        this.digestCheck = new DigestCheck(node, others, suspension);
        this.refill = new Refill(node, others);
        NextGeneration.reportClock(node);
        this.poison = new Poison(node, others);
        this.store = new StoreHealth(node);
        this.placement = code.placement().create(node, others, applied);
        this.quotas = new Quotas(node, others, applied, code.machine(), placement);
        this.levels = new FormatLevels(node, others);
        this.versions = new MachineVersions(node, others, levels, code, files);
        this.machines = new PeerMachines(node, others, code.described());

        this.exactDigests = MachineCodes.withExactDigest(code.machine());
        this.alarmLog = new AlarmLog(node);
        this.clocks = new VoterClocks(node, code.dateUse());
        this.effectAlarms = new EffectAlarms(node);
        this.greetingNumber = new GreetingNumber(node);
        this.purge = new Purge(node, applied, HostedMachines.of(code.machine()));
        applied.followsSegments(node.workers().storage().log()::bounds);
    }

    /** Counts the ticks and the greetings of peers. */
    long changes() {
        return changes;
    }

    /** Whether this server must answer no read, because its state is wrong or is being replaced. */
    boolean isSuspended() {
        return suspension.reason().isPresent() || refill.isUnderWay() || machines.hasWrongMain();
    }

    /**
     * Returns whether a member may lead. A server with a damaged state may still lead in order to hand over: it may be
     * the only one that can be elected, and only another leader can refill it.
     */
    @Override
    public Eligibility eligibility(NodeId member) {
        if (member.equals(node.id()) && NextGeneration.awaitsClock(node)) {
            return Eligibility.INELIGIBLE;
        } else if (member.equals(node.id())) {
            return refill.damage().isPresent()
                    ? Eligibility.ONLY_TO_HAND_OVER
                    : eligibility(isSuspended(), poison.index());
        }
        return others.of(member)
                .map(other -> eligibility(other.suspended(), other.poisonIndex()))
                .orElse(Eligibility.ELIGIBLE);
    }

    private static Eligibility eligibility(boolean suspended, long poisonIndex) {
        if (suspended) {
            return Eligibility.INELIGIBLE;
        }
        return poisonIndex == 0 ? Eligibility.ELIGIBLE : Eligibility.LAST_CHOICE;
    }

    @Override
    public int priority() {
        return isSuspended() || poison.isOvertaken() ? 0 : placement.priority();
    }

    @Override
    public boolean defersTo(NodeId peer) {
        int own = priority();
        return node.peers().link(peer).priority() > own && (own == 0 || placement.isToLead(peer));
    }

    @Override
    public boolean mayReplicateTo(NodeId member) {
        return node.configuration().isVoter(member) || (placement.mayReplicateTo(member) && machines.mayGetLog(member));
    }

    @Override
    public boolean mayAnswer(ClientRequest request) {
        if (request instanceof ClientRequest.Subscribe) {
            return NextGeneration.isApplied(node, applied.get());
        }
        if (machines.pauses(request) || missesName(request)) {
            return false;
        }
        return !isSuspended() && (!poison.isBlocked() || acceptsAnyAge(request));
    }

    /** Until this server has applied a configuration, its main machine would get a stale query for a named one. */
    private boolean missesName(ClientRequest request) {
        return request instanceof ClientRequest.Query query
                && query.consistency() == Consistency.STALE
                && !node.log()
                        .configurationAt(
                                Math.max(applied.get(), node.log().base().index()))
                        .rules()
                        .hasNamedMachines()
                && Stream.of(query.queries()).anyMatch(MachineAddress::namesMachine);
    }

    private static boolean acceptsAnyAge(ClientRequest request) {
        return request instanceof ClientRequest.Query query
                && query.consistency() == Consistency.STALE
                && !query.hasMaxAge();
    }

    @Override
    public void onGreeting(Hello hello) {
        changes++;
        clocks.onGreeting(hello);
        machines.compare();
    }

    @Override
    public Optional<String> objectionTo(NodeId peer) {
        return levels.objectionTo(peer);
    }

    /**
     * Keeps the log for a member that lags, if the state is on disk, because such a state takes long to send as a
     * snapshot. The log may grow by the size of that state. Every server keeps it, because any of them may lead when
     * the member is back. That much log also lasts for the transfer of a snapshot, unless clients write faster than a
     * follower can receive.
     */
    @Override
    public Optional<Retention> retention() {
        long stateBytes = applied.usage().onDisk().usedBytes();
        if (stateBytes == 0 || store.isFull()) {
            return Optional.empty();
        }
        long leastApplied =
                others.leastApplied().orElse(node.logCompaction().last().index());
        return Optional.of(new Retention(
                leastApplied + 1, stateBytes + node.settings().snapshots().maxLogBytes()));
    }

    @Override
    public Hello.Formats formats() {
        return levels.own();
    }

    @Override
    public long greetingNumber() {
        return greetingNumber.of(priority(), greeting());
    }

    @Override
    public Hello.Replica greetingTo(NodeId peer) {
        return greeting(placement.declaredTo(peer));
    }

    Hello.Replica greeting() {
        return greeting(Optional.empty());
    }

    private Hello.Replica greeting(Optional<Hello.DeclaredShards> shards) {
        return new Hello.Replica(
                quotas.ownBytes(),
                digestCheck.digested().digests(),
                isSuspended(),
                applied.get(),
                poison.index(),
                refill.wantedAfter(),
                node.committedConfiguration().decisions().skipped(),
                versions.running(),
                quotas.ownOnDisk(),
                Optional.of(machines.code().machines()),
                shards,
                placement.savedRevision(),
                Optional.of(machines.code().schemas()),
                digestCheck.hasDivergedAsLearner() ? Optional.of(true) : Optional.empty(),
                Optional.of(node.committedConfiguration().decisions().skipCauses())
                        .filter(causes -> !causes.isEmpty()),
                clocks.own(),
                quotas.offer(),
                purge.wantedEntry().or(store::wantedEntry));
    }

    @Override
    public AdminReply.Replica status() {
        measureEffects();
        Usage usage = quotas.usage();
        List<String> removedSets = node.committedConfiguration().decisions().sharding().removed().stream()
                .map(removed -> removed.set().name())
                .toList();
        return new AdminReply.Replica(
                node.committedConfiguration().decisions().generation(),
                usage.usedBytes(),
                usage.quotaBytes(),
                usage.sessions(),
                digestCheck.digested().digests(),
                digestCheck.differences().agreedIndex(),
                poison.index(),
                refill.isUnderWay(),
                alarms(),
                versions.running(),
                applied.engine().map(engine -> storeStatus(usage.onDisk(), engine)),
                placement.sets(),
                Optional.empty(),
                Optional.of(removedSets).filter(names -> !names.isEmpty()),
                droppedCommands());
    }

    private Optional<Map<String, Long>> droppedCommands() {
        long base = node.log().base().index();
        return base > 0 && applied.get() >= base ? Optional.of(applied.lastCommandsUpTo(base)) : Optional.empty();
    }

    private StoreStatus storeStatus(StoreUsage usage, Engine.Stats engine) {
        return new StoreStatus(
                usage.usedBytes(),
                usage.quotaBytes(),
                quotas.ownOnDisk().keyValues(),
                node.committedConfiguration().decisions().diskQuota().keyValues(),
                engine.tableBytes(),
                engine.memoryBytes(),
                engine.compactionBytes(),
                store.damages());
    }

    private List<Alarm> alarms() {
        List<Alarm> alarms = quotas.alarms();
        digestCheck.alarm().ifPresent(alarms::add);
        refill.alarm(suspension.reason()).ifPresent(alarms::add);
        alarms.addAll(ofProcess.get());
        store.folderAlarm().ifPresent(alarms::add);
        store.roomAlarm().ifPresent(alarms::add);
        poison.alarm().ifPresent(alarms::add);
        store.snapshotAlarm().ifPresent(alarms::add);
        purge.alarm().ifPresent(alarms::add);
        alarms.addAll(node.otherHistories().alarms(node.settings().membership().join()));
        node.peers().addresses().alarm().ifPresent(alarms::add);
        machines.alarm().ifPresent(alarms::add);
        alarms.addAll(placement.alarms());
        clocks.alarm().ifPresent(alarms::add);
        alarms.addAll(effectAlarms.of(node.measures().effects()));
        return alarms;
    }

    @Override
    public AdminReply handle(AdminRequest request, Optional<NodeId> leader) {
        if (request instanceof AdminRequest.ListShards) {
            return placement.list(request);
        } else if (request instanceof AdminRequest.Purge asked) {
            return purge(asked);
        } else if (!(request instanceof AdminRequest.Refill)) {
            return Answers.notLeader(request);
        }
        AdminReply.Begun answer =
                leader.map(known -> refill.request(request, known)).orElseGet(() -> Answers.notReady(request));
        if (answer.refusal().isEmpty()) {
            greet.run();
        }
        return answer;
    }

    AdminReply purge(AdminRequest.Purge request) {
        AdminReply.Begun answer = poison.isBlocked() || node.hasLostFolder()
                ? Answers.refused(request, "it is blocked by a command, or has lost its folder; run client.sh diagnose")
                : purge.request(request, placement);
        if (answer.index() > 0) {
            greet.run();
        }
        return answer;
    }

    @Override
    public void onFinding(Local.Finding finding) {
        if (finding instanceof Local.StoreDamaged found
                && node.workers().storage().isDueToLoss(found.damage())) {
            return; // no refill can help, and a suspended server would send no backup
        }
        if (finding instanceof Local.Digested newest && newest.digests().index() > replacedAt) {
            digestCheck.onDigested(newest);
        } else if (finding instanceof Local.Blocked blocked) {
            poison.onFinding(blocked);
        } else if (finding instanceof Local.SkippedCommandApplied found && found.foundAt() > replacedAt) {
            suspension.begin("it has applied the command at index " + found.index() + ", which the others skip");
        } else if (finding instanceof Local.StoreDamaged found && found.appliedIndex() >= replacedAt) {
            refill.onDamage(found.damage());
            store.countDamage();
            alarmLog.update(alarms());
        } else if (finding instanceof Local.StoreFull room) {
            store.onRoom(room, purge.mayReplaceLog());
        } else if (finding instanceof Local.StateUnreadable found) {
            store.onUnreadable(found);
        } else if (finding instanceof Local.SnapshotDamaged found) {
            store.onSnapshotDamaged(found, purge.mayReplaceLog());
        } else if (finding instanceof Local.PurgeStep step) {
            purge.onStep(step);
        }
        greet.run();
    }

    @Override
    public void takeCleanSnapshot(long index, Consumer<Optional<String>> then) {
        purge.takeCleanSnapshot(index, then);
    }

    @Override
    public void onLeaderFound(NodeId leader) {
        poison.follow(leader);
    }

    @Override
    public void onLeaderLost() {
        refill.cancel();
    }

    @Override
    public void onCommit(long index) {
        versions.beforeApplying();
        poison.announceSkipped(index);
    }

    @Override
    public void onInstalled(long index) {
        replacedAt = index;
        purge.onInstalled();
        digestCheck.forgetDigests();
        if (refill.isUnderWay()) {
            digestCheck.differences().clear();
            refill.complete(index);
            suspension.end();
        } else {
            suspension.tellApplier();
        }
    }

    @Override
    public void tick() {
        changes++;
        refill.requireSource();
        suspension.tick();
        digestCheck.compare();
        versions.saveSchemas();
        machines.compare();
        effects = applied.effects();
        measureEffects();
        clocks.compare(effects.reports());
        quotas.tick();
        purge.tick();
        List<Alarm> alarms = alarms();
        alarmLog.update(alarms);
        placement.tick(alarms);
    }

    private void measureEffects() {
        AppliedIndex.Effects newest = applied.effects();
        long age = node.clock().millisSince(newest.appliedAt());
        node.measures()
                .effects(newest.reports().stream()
                        .map(report -> report.after(age))
                        .toList());
    }

    @Override
    public long untilWork() {
        return alarmLog.isAnyRaised() || clocks.hasProblem() || quotas.hasWork() || placement.hasWork()
                ? 0
                : Math.min(
                        Math.min(greetingNumber.untilChange(), purge.untilWork()),
                        EffectAlarms.untilOverdue(node.measures().effects()));
    }

    @Override
    public BooleanSupplier news() {
        long reported = effects.index();
        Storage storage = node.workers().storage();
        BooleanSupplier ofQuotas = quotas.news();
        BooleanSupplier ofPlacement = placement.news();
        return () -> applied.effects().index() != reported
                || storage.loss().isPresent()
                || ofQuotas.getAsBoolean()
                || ofPlacement.getAsBoolean();
    }

    @Override
    public Upkeep beginUpkeep(Proposer leader) {
        return new LeaderUpkeep(node, this, applied, leader);
    }
}
