package io.balsa.role.replica;

import io.balsa.machine.context.AppliedIndex;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.ByteSize;
import io.balsa.model.NodeId;
import io.balsa.protocol.Hello;
import io.balsa.protocol.QuotaOffer.Room;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.role.state.Node;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One quota of a group that shares it with the other groups of its nodes. Each member offers room in its greetings, and
 * the leader writes the smallest offer into the log as an {@link Allotment}.
 *
 * <p>In place of an offer that {@link #isOutdated is outdated}, the leader uses its own estimate, from the reported
 * sizes of the member's groups.
 */
final class SharedQuota {
    /** After so many rounds of greetings, the offers of the other members know what this node has seen. */
    private static final int ROUNDS_FOR_OFFERS = 4;

    private final Node node;
    private final PeerReplicas others;
    private final AppliedIndex applied;
    private final Resource resource;
    private final QuotaPool pool;
    private final RoomWait wait = new RoomWait();
    private Room own = Room.fixed(0);

    /** The smallest ceiling of any member; 0 for none. */
    private long ceiling;

    /** The most growth that the commands of this round could have caused at once; 0 without commands. */
    private long burst;

    private long roundsSinceFull;
    private OptionalLong withheld = OptionalLong.empty();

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

    /** Renews the offer. A server that lags reserves room for the state of the peers that are ahead. */
    void tick() {
        long used = used();
        long demand = demand(used);
        burst = 0;
        pool.watch(node.settings().group(), this::used);
        Room given = pool.offer(
                node.settings().group(),
                heardFrom(applied.get()).mapToLong(Room::used).reduce(used, Math::max),
                heardFrom(0).mapToLong(Room::demand).reduce(demand, Math::max),
                Math.max(
                        limit(),
                        node.committedConfiguration().decisions().limits().of(resource)));
        own = new Room(used, demand, given.offered(), given.ceiling());
        roundsSinceFull = own.ceiling() <= Math.max(limit(), used) ? 0 : roundsSinceFull + 1;
        ceiling = Quotas.smallest(
                members().flatMap(member -> roomOn(member).stream()).mapToLong(Room::ceiling), true, 0);
        withheld = fullMembers()
                .mapToLong(pool::withheldOn)
                .map(bytes -> bytes > used / Room.NEGLIGIBLE_PART ? bytes : 0)
                .min();
    }

    /** Returns the members that allow no higher limit. */
    private Stream<NodeId> fullMembers() {
        long size = Math.max(limit(), used());
        return ceiling > size ? Stream.empty() : members().filter(member -> isFull(member, size));
    }

    /** The estimate must agree, because a member that lags still counts data that its groups have deleted. */
    private boolean isFull(NodeId member, long size) {
        return roomOn(member).filter(room -> room.endsAt(size)).isPresent()
                && estimate(member).stream().allMatch(room -> room.endsAt(size));
    }

    /**
     * Returns the room that this group would gain if all nodes were in reach; 0 if a member is really full. Empty while
     * its limit can still rise.
     */
    OptionalLong withheld() {
        return withheld;
    }

    /** Returns the offers of the members that are heard, and have applied this index. */
    private Stream<Room> heardFrom(long index) {
        return others.otherMembers()
                .filter(member -> !node.peers().isQuiet(member))
                .flatMap(member -> others.of(member).stream())
                .filter(replica -> replica.appliedIndex() >= index)
                .map(this::offerIn);
    }

    /** A demand that the limit covers many times counts as none, because each change of it costs greetings. */
    private long demand(long used) {
        long demand = Math.max(own.demand() * 3 / 4, burst == 0 ? 0 : burst + 2 * Math.max(0, used - own.used()));
        return limit() == 0 || demand < (limit() - used) / Room.NEGLIGIBLE_PART ? 0 : demand;
    }

    /** A shard that rested with room in transit would free it late, because a node checks many shards in turns. */
    boolean hasWork() {
        return own.demand() > 0
                || wait.hasStalled(node.clock().now())
                || isReachedBy(used())
                || pool.isOutdated(node.settings().group());
    }

    /** Returns a test, for any thread, of whether other groups have changed this node's offer or an estimate. */
    BooleanSupplier news() {
        String group = node.settings().group();
        List<NodeId> members = members().toList();
        List<NodeId> unreachable =
                members().filter(member -> !isReached(member)).toList();
        Supplier<List<Long>> estimates = () -> members.stream()
                .filter(member -> unreachable.contains(member) || pool.withheldOn(member) > 0)
                .flatMap(member -> pool.estimate(member, group).stream())
                .map(Room::offered)
                .toList();
        List<Long> known = estimates.get();
        return () -> pool.isOutdated(group) || !estimates.get().equals(known);
    }

    /** Returns the limit that all members allow. An offer that leaves the state no room may be about to rise. */
    long agreed(long now) {
        if (limit() > 0 && Placement.isReplaying(node, applied)) {
            return now; // after a restart, no member may know the size of the state yet
        }
        long used = used();
        List<Room> current = members()
                .flatMap(member -> roomOn(member).stream()
                        .filter(room -> room.offered() == 0 || room.offered() > used || isFull(member, used)))
                .toList();
        boolean allKnown = current.size() > others.otherMembers().count();
        return Quotas.smallest(current.stream().mapToLong(Room::offered), allKnown, now);
    }

    private Stream<NodeId> members() {
        return Stream.concat(Stream.of(node.id()), others.otherMembers());
    }

    private boolean isReached(NodeId member) {
        return member.equals(node.id()) || node.peers().worksBothWays(member);
    }

    /** Returns the member's offer, or the estimate in place of an outdated one. */
    private Optional<Room> roomOn(NodeId member) {
        Optional<Room> last = offerOf(member);
        return last.filter(offer -> !isOutdated(member, offer))
                .or(() -> estimate(member))
                .or(() -> last);
    }

    /**
     * An offer is outdated if its member does not hear this server, if groups of that member may grow unseen, or if it
     * keeps commands waiting although the estimate has more room.
     */
    private boolean isOutdated(NodeId member, Room offer) {
        return !isReached(member)
                || pool.withheldOn(member) > 0
                || (wait.hasStalled(node.clock().now())
                        && estimate(member).stream().anyMatch(room -> room.offered() > offer.offered()));
    }

    private Optional<Room> offerOf(NodeId member) {
        return member.equals(node.id()) ? Optional.of(own) : others.of(member).map(this::offerIn);
    }

    /** An estimate that lacks the size of a group gives no more than a member within reach has offered. */
    private Optional<Room> estimate(NodeId member) {
        Optional<Room> bound = offerOf(member).filter(any -> isReached(member) && !pool.knowsSizesOn(member));
        return pool.estimate(member, node.settings().group())
                .map(room -> bound.map(room::cappedAt).orElse(room));
    }

    private Room offerIn(Hello.Replica greeting) {
        return greeting.quotaOffer()
                .map(offer -> offer.of(resource))
                .orElseGet(() -> Room.fixed(
                        resource.of(greeting.quotaBytes(), greeting.diskQuota().bytes())));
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

    /**
     * Withheld room may come at any moment, because a node that is back can lead before it has current sizes. Data that
     * another group has just deleted counts before the offers show it.
     */
    private boolean mayRiseSoon() {
        boolean hasRoom = fullMembers().allMatch(member -> pool.withheldOn(member) > 0)
                || (roundsSinceFull < ROUNDS_FOR_OFFERS && pool.hasRoom());
        return wait.goesOn(
                hasRoom, limit(), used(), node.currentTerm(), node.clock().now());
    }

    /** Returns the alarm for a state that has reached its limit, and gets no more. */
    Optional<Alarm> alarm() {
        if (!isReachedBy(used()) || mayRiseSoon()) {
            return Optional.empty();
        }
        boolean isWithheld = withheld.orElse(0) > 0;
        return Optional.of(new Alarm(
                Alarm.QUOTA_EXCEEDED,
                true,
                "the state takes " + ByteSize.rounded(used())
                        + (isWithheld
                                ? ", and the rest of " + resource.setting() + " is kept for groups out of reach"
                                : ", and a node of this group has no more of its " + resource.setting() + " for it")
                        + ", so writes that make it grow are refused",
                isWithheld || ceiling > used()
                        ? RefusedCommand.RECONNECT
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
