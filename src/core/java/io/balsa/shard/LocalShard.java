package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.model.ShardOrder;
import io.balsa.monitor.RaftEventCounts;
import io.balsa.protocol.ShardReport;
import io.balsa.role.NodeView;
import io.balsa.role.state.HostedShards;
import io.balsa.trace.RaftEvent;
import java.util.Map;
import java.util.Optional;

/** One shard on this node, from a start of its server to its end. Any thread may read it. */
final class LocalShard implements HostedShards.OfShard {
    private final LocalShards all;
    private final NodeView view = new NodeView();
    private final RaftEventCounts events = new RaftEventCounts();
    private volatile Assignment saved;
    private volatile Optional<Reported> last = Optional.empty();
    private volatile boolean full;

    /** @param at monotonic, ns */
    private record Reported(ShardReport report, boolean leads, HostedShards.Fate fate, long at) {}

    LocalShard(LocalShards all, Assignment saved) {
        this.all = all;
        this.saved = saved;
    }

    NodeView view() {
        return view;
    }

    RaftEventCounts events() {
        return events;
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

    HostedShards.Fate fate() {
        return last.map(Reported::fate).orElse(HostedShards.Fate.STAY);
    }

    /** Returns the last report if the server leads, and has not hung since this moment. */
    Optional<ShardReport> reportAsLeader(long since) {
        return last.filter(one -> one.leads() && view.isLeader() && one.at() - since >= 0)
                .map(Reported::report);
    }

    @Override
    public ShardOrder order() {
        return saved.order();
    }

    @Override
    public double share() {
        return saved.share();
    }

    @Override
    public Map<NodeId, String> addresses() {
        return all.map().members();
    }

    @Override
    public Optional<NodeId> successor() {
        return all.map()
                .leader(saved.group())
                .filter(leader -> leader.hasLeft(all.settings().nodeId(), order()))
                .map(ShardReport::node);
    }

    @Override
    public void report(ShardReport report, HostedShards.Fate fate) {
        last = Optional.of(new Reported(report, view.isLeader(), fate, all.nanos()));
    }

    @Override
    public void hear(RaftEvent event) {
        events.hear(event);
        if (event instanceof RaftEvent.StorageFull storage) {
            full = storage.full();
        }
    }
}
