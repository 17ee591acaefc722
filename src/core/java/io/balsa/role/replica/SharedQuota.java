package io.balsa.role.replica;

import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.NodeId;
import io.balsa.protocol.QuotaOffer.Room;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.role.state.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One quota of a group that shares it with the other groups of its nodes. Each member offers room in its greetings, and
 * the leader writes the smallest offer into the log as an {@link Allotment}.
 */
final class SharedQuota {
    /** How long commands wait for a larger allotment before the replicas may refuse them. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** After so many rounds of greetings, the offers of the other members know what this node has seen. */
    private static final int ROUNDS_FOR_OFFERS = 4;

    private final Node node;
    private final PeerReplicas others;
    private final AppliedIndex applied;
    private final Resource resource;
    private final QuotaPool pool;
    private Room own = Room.fixed(0);

    /** The smallest ceiling of any member; 0 for none. */
    private long ceiling;

    /** The most growth that the commands of this round could have caused at once; 0 without commands. */
    private long burst;

    /** The last limit that was too small, and when that was first and last seen. */
    private long scarceLimit = -1;

    private long scarceSince;
    private long scarceUntil;
    private long roundsSinceFull;

    SharedQuota(Node node, PeerReplicas others, AppliedIndex applied, Resource resource, QuotaPool pool) {
        this.node = node;
        this.others = others;
        this.applied = applied;
        this.resource = resource;
        this.pool = pool;
    }

    Room offer() {
        return own;
    }

    /** Returns the size that the state could reach if no other group grew; 0 for no limit. */
    long ceiling() {
        return ceiling;
    }

    /** Renews the offer. A server that lags reserves room for the state that its peers have. */
    void tick() {
        long used = used();
        long demand = demand(used);
        burst = 0;
        List<Room> heard = others.otherMembers()
                .filter(member -> !node.peers().isQuiet(member))
                .flatMap(member -> lastOffer(member).stream())
                .toList();
        pool.watch(node.settings().group(), this::used);
        Room given = pool.offer(
                node.settings().group(),
                heard.stream().mapToLong(Room::used).reduce(used, Math::max),
                heard.stream().mapToLong(Room::demand).reduce(demand, Math::max),
                Math.max(
                        limit(),
                        node.committedConfiguration().decisions().limits().of(resource)));
        own = new Room(used, demand, given.offered(), given.ceiling());
        roundsSinceFull = own.ceiling() <= Math.max(limit(), used) ? 0 : roundsSinceFull + 1;
        ceiling = Quotas.smallest(offers().stream().mapToLong(Room::ceiling), true, 0);
    }

    /** A demand that the limit covers many times counts as none, because each change of it costs greetings. */
    private long demand(long used) {
        long demand = Math.max(own.demand() * 3 / 4, burst == 0 ? 0 : burst + 2 * Math.max(0, used - own.used()));
        return limit() == 0 || demand < (limit() - used) / Room.NEGLIGIBLE_PART ? 0 : demand;
    }

    /** A shard that rested with room in transit would free it late, because a node checks many shards in turns. */
    boolean hasWork() {
        return own.demand() > 0
                || isReachedBy(used())
                || pool.isOutdated(node.settings().group());
    }

    /**
     * Returns a test, for any thread, of whether other groups have changed what this node or a silent one can offer.
     */
    BooleanSupplier news() {
        String group = node.settings().group();
        List<NodeId> silent =
                others.otherMembers().filter(node.peers()::isQuiet).toList();
        Supplier<List<Optional<Long>>> standIns = () -> silent.stream()
                .map(member -> pool.standIn(member, group).map(Room::offered))
                .toList();
        List<Optional<Long>> known = standIns.get();
        return () ->
                pool.isOutdated(group) || (!silent.isEmpty() && !standIns.get().equals(known));
    }

    /** Returns the limit that all members allow. An offer below the size of the state may be about to rise. */
    long agreed(long now) {
        if (limit() > 0 && Placement.isReplaying(node, applied)) {
            return now; // after a restart, no member may know the size of the state yet
        }
        long used = used();
        List<Room> current = offers().stream()
                .filter(room -> room.offered() == 0 || room.offered() >= used || room.ceiling() <= used)
                .toList();
        boolean allKnown = current.size() > others.otherMembers().count();
        return Quotas.smallest(current.stream().mapToLong(Room::offered), allKnown, now);
    }

    private List<Room> offers() {
        return Stream.concat(Stream.of(own), others.otherMembers().flatMap(member -> offerOf(member).stream()))
                .toList();
    }

    private Optional<Room> offerOf(NodeId member) {
        Optional<Room> last = lastOffer(member);
        return last.isEmpty() || node.peers().isQuiet(member)
                ? pool.standIn(member, node.settings().group()).or(() -> last)
                : last;
    }

    private Optional<Room> lastOffer(NodeId member) {
        return others.of(member).map(replica -> replica.quotaOffer()
                .map(offer -> offer.of(resource))
                .orElseGet(() -> Room.fixed(
                        resource.of(replica.quotaBytes(), replica.diskQuota().bytes()))));
    }

    /**
     * Whether a leader should let a request wait for a larger allotment, because the replicas might refuse it although
     * their nodes have room.
     *
     * @param growth what may be added to the state before the request's last command is applied
     */
    boolean awaitsRoom(long growth) {
        burst = Math.max(burst, growth + 1);
        return isReachedBy(used() + growth) && mayRiseSoon();
    }

    private boolean isReachedBy(long size) {
        return limit() > 0 && size >= limit();
    }

    /** Data that another group has just deleted counts before the offers show it. */
    private boolean mayRiseSoon() {
        boolean hasRoom =
                ceiling > Math.max(limit(), used()) || (roundsSinceFull < ROUNDS_FOR_OFFERS && pool.hasRoom());
        if (!hasRoom || limit() > scarceLimit || !node.clock().isWithin(PATIENCE, scarceUntil)) {
            scarceSince = node.clock().now();
        }
        scarceLimit = limit();
        scarceUntil = node.clock().now();
        return hasRoom && node.clock().isWithin(PATIENCE, scarceSince);
    }

    /** Returns the alarm for a state that has reached its limit, and gets no more. */
    Optional<Alarm> alarm() {
        if (!isReachedBy(used()) || mayRiseSoon()) {
            return Optional.empty();
        }
        return Optional.of(new Alarm(
                Alarm.QUOTA_EXCEEDED,
                true,
                "the state takes " + RefusedCommand.size(used())
                        + ", and a node of this group has no more of its " + resource.setting()
                        + " for it, so writes that make it grow are refused",
                ceiling > used()
                        ? "start or drain the nodes that are down, so that other groups can give up room"
                        : "delete data in any group of that node, raise its quota, or add nodes and"
                                + " run client.sh shard balance"));
    }

    private long limit() {
        return node.configuration().decisions().limits().of(resource);
    }

    private long used() {
        return applied.usage().used(resource);
    }
}
