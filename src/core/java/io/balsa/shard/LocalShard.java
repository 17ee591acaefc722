package io.balsa.shard;

import io.balsa.machine.StateMachine;
import io.balsa.model.Allotment;
import io.balsa.model.NodeId;
import io.balsa.model.OwnKeys;
import io.balsa.model.ShardOrder;
import io.balsa.monitor.RaftEventCounts;
import io.balsa.protocol.MachineCode;
import io.balsa.protocol.ShardReport;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.NodeView;
import io.balsa.role.peer.Presence;
import io.balsa.role.replica.QuotaPool;
import io.balsa.trace.RaftEvent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One shard on this node, from a start of its server to its end. Any thread may read it. */
final class LocalShard {
    private final LocalShards all;
    private final String group;
    private final NodeView view = new NodeView();
    private final Presence presence;
    private final RaftEventCounts events = new RaftEventCounts();
    private volatile Assignment saved;
    private volatile Optional<Reported> last = Optional.empty();
    private volatile boolean full;
    private volatile boolean hung;
    private volatile Optional<StateMachine> machine = Optional.empty();
    private volatile BooleanSupplier emptiness = () -> false;

    private record Reported(ShardReport report, boolean leads, FormerReplica.Fate fate) {}

    LocalShard(LocalShards all, Assignment saved) {
        this.all = all;
        this.presence = new Presence(all.news());
        this.group = saved.group();
        this.saved = saved;
    }

    NodeView view() {
        return view;
    }

    RaftEventCounts events() {
        return events;
    }

    QuotaPool pool(Allotment.Resource resource) {
        return all.quota(resource);
    }

    /** Whether the state is known to hold no data. It may be asked after the server has stopped. */
    boolean isEmpty() {
        return emptiness.getAsBoolean();
    }

    void isEmptyWhen(BooleanSupplier test) {
        emptiness = test;
    }

    /** Creates the state machine of this start. */
    StateMachine createMachine() {
        machine = Optional.of(all.declared().machines().get(saved.set()).create(saved.group()));
        return machine.get();
    }

    Optional<StateMachine> machine() {
        return machine;
    }

    boolean isFull() {
        return full;
    }

    void onSaved(Assignment newer) {
        saved = newer;
    }

    /** Empty while the server reads its folder. */
    Optional<ShardReport> lastReport() {
        return last.map(Reported::report);
    }

    FormerReplica.Fate fate() {
        return last.map(Reported::fate).orElse(FormerReplica.Fate.STAY);
    }

    /** Returns the last report if the server leads, and does not hang. */
    Optional<ShardReport> reportAsLeader() {
        return last.filter(one -> one.leads() && view.isLeader() && !hung).map(Reported::report);
    }

    Presence presence() {
        return presence;
    }

    boolean isHung() {
        return hung;
    }

    void setHung(boolean now) {
        if (hung != now) {
            hung = now;
        }
    }

    /** Returns a test of whether the node has learned something since this call that a resting server must act on. */
    BooleanSupplier newsFromNowOn(boolean needsClocks) {
        Assignment known = saved;
        long code = all.news().codeChanges();
        long clocks = all.news().clockChanges();
        return () -> !Objects.equals(saved, known)
                || all.news().codeChanges() != code
                || (needsClocks && all.news().clockChanges() != clocks)
                || successor().isPresent();
    }

    /** The newest order that the folder has saved. No older one will delete the folder. */
    ShardOrder order() {
        return saved.order();
    }

    OwnKeys ownKeys() {
        return new OwnKeys(saved.set(), saved.shard());
    }

    double share() {
        return saved.share();
    }

    /** The addresses of all nodes, as far as the main group knows them. */
    Map<NodeId, String> addresses() {
        return all.map().members();
    }

    /** The leader of the shard, once the shard has left this folder. */
    Optional<NodeId> successor() {
        return all.map()
                .leader(group)
                .filter(leader -> leader.hasLeft(all.settings().nodeId(), order()))
                .map(ShardReport::node);
    }

    void report(ShardReport report, FormerReplica.Fate fate) {
        if (last.isEmpty()) {
            Stream.of(Allotment.Resource.values())
                    .forEach(resource -> all.quota(resource).started(group));
        }
        last = Optional.of(new Reported(report, view.isLeader(), fate));
    }

    void hear(RaftEvent event) {
        events.hear(event);
        if (event instanceof RaftEvent.StorageFull storage) {
            full = storage.full();
        }
    }

    /** Whether the shard's leader reports that its replicas differ. */
    boolean isDisputed() {
        return all.map()
                .leader(group)
                .filter(leader -> leader.alarms().contains(Alarm.REPLICAS_DIFFER))
                .isPresent();
    }

    Map<NodeId, String> zones() {
        Map<NodeId, String> zones = all.map().zones();
        zones.put(all.settings().nodeId(), all.declared().zone());
        return zones;
    }

    Optional<List<MachineCode>> codeOfHosts() {
        return all.map().codeOfAll(saved.set());
    }

    /** Returns how the state machine that another node declares differs from this one, with the next step. */
    Optional<String> codeDifference(NodeId node) {
        return all.map()
                .codeDifference(saved.set(), node, all.settings().nodeId())
                .map(difference -> difference + "; " + PlacementAlarms.SAME_CODE);
    }
}
