package io.balsa.role.replica;

import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Stored;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.quota.StoreUsage;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Advice;
import io.balsa.model.Allotment;
import io.balsa.model.Allotment.Resource;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.Payload;
import io.balsa.model.Sharding;
import io.balsa.protocol.Hello;
import io.balsa.protocol.QuotaOffer;
import io.balsa.protocol.QuotaOffer.Room;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * How large the state may grow. Each server tells the others what it allows, and the leader writes the smallest limits
 * into the configuration. {@code machine.quota.Quota} enforces those, so all replicas refuse the same commands.
 */
final class Quotas {
    private static final Advice CLOSE_SESSIONS =
            Advice.run("session list shows who holds what, and ", "session close ends a session");

    /** What a byte of a command, and a command as such, are expected to add to the state at most. */
    private static final int GROWTH_OF_BYTE = 4;

    private static final int GROWTH_OF_COMMAND = 768;

    private final Node node;
    private final PeerReplicas others;
    private final AppliedIndex applied;
    private final DiskQuota ofNodeOnDisk;
    private final Placement placement;

    /** The quotas that this group uses and shares with others; none unless the node has shards. */
    private final Map<Resource, SharedQuota> shared = new EnumMap<>(Resource.class);

    private long withheld;

    Quotas(Node node, PeerReplicas others, AppliedIndex applied, StateMachine machine, Placement placement) {
        this.placement = placement;
        this.node = node;
        this.others = others;
        this.applied = applied;
        Settings.Store store = node.settings().store();
        this.ofNodeOnDisk = Stored.anyOnDisk(machine, store)
                ? new DiskQuota(store.quotaBytes(), store.keyValuesOnDisk())
                : DiskQuota.NONE;
    }

    /** Renews this node's offer. Call it before each round of greetings. */
    void tick() {
        for (Resource resource : Resource.values()) {
            placement
                    .pool(resource)
                    .filter(any -> resource == Resource.HEAP || ofNodeOnDisk.bytes() > 0)
                    .ifPresentOrElse(
                            pool -> shared.computeIfAbsent(
                                            resource, first -> new SharedQuota(node, others, applied, resource, pool))
                                    .tick(),
                            () -> shared.remove(resource));
        }
        withheld = shared.values().stream()
                .flatMapToLong(quota -> quota.withheld().stream())
                .min()
                .orElse(0);
    }

    /** Does {@link SharedQuota#withheld} for the quotas that cannot rise; 0 if there is none. */
    long withheld() {
        return withheld;
    }

    /** Whether the node has shards. A server greets and may lead before its first tick, and needs an offer then. */
    private boolean isShared() {
        if (shared.isEmpty() && placement.pool(Resource.HEAP).isPresent()) {
            tick();
        }
        return !shared.isEmpty();
    }

    boolean hasWork() {
        return shared.values().stream().anyMatch(SharedQuota::hasWork);
    }

    BooleanSupplier news() {
        return shared.values().stream()
                .map(SharedQuota::news)
                .reduce((one, other) -> () -> one.getAsBoolean() || other.getAsBoolean())
                .orElse(() -> false);
    }

    Optional<QuotaOffer> offer() {
        return isShared()
                ? Optional.of(new QuotaOffer(
                        shared.get(Resource.HEAP).offer(),
                        sharedDisk().map(SharedQuota::offer).orElse(Room.fixed(0))))
                : Optional.empty();
    }

    private Optional<SharedQuota> sharedDisk() {
        return Optional.ofNullable(shared.get(Resource.DISK));
    }

    private boolean isAllotted() {
        return !shared.isEmpty() && node.configuration().decisions().allotment().isPresent();
    }

    /** Does {@link SharedQuota#awaitsRoom} for a request, before which so many bytes of entries are not applied. */
    boolean awaitsRoom(List<Payload> request, long unappliedBytes) {
        if (!isAllotted() || !(request.get(0) instanceof Payload.Command)) {
            return false;
        }
        long ahead = unappliedBytes;
        for (int i = 0; i < request.size() - 1; i++) {
            ahead += ((Payload.Command) request.get(i)).command().length;
        }
        long commands = node.log().last().index() - applied.get() + request.size() - 1;
        boolean waits = false;
        for (SharedQuota quota : shared.values()) {
            waits |= quota.awaitsRoom(GROWTH_OF_BYTE * ahead + GROWTH_OF_COMMAND * commands);
        }
        return waits;
    }

    /** Returns the usage for operators. Its limits are those that the state could reach, whatever is allotted now. */
    Usage usage() {
        Usage usage = applied.usage();
        if (!isAllotted()) {
            return usage;
        }
        StoreUsage onDisk = usage.onDisk();
        return new Usage(
                usage.usedBytes(),
                shared.get(Resource.HEAP).ceiling(),
                usage.sessions(),
                usage.alarms(),
                new StoreUsage(
                        onDisk.usedBytes(),
                        sharedDisk().map(SharedQuota::ceiling).orElse(onDisk.quotaBytes()),
                        onDisk.movableBytes()));
    }

    /** Returns the alarms for the limits that are near or reached, in a list that the caller may change. */
    List<Alarm> alarms() {
        List<Alarm> alarms = new ArrayList<>(applied.usage().alarms());
        alarms.replaceAll(alarm -> alarm.name().equals(Alarm.SESSIONS_FULL)
                ? new Alarm(
                        alarm.name(),
                        true,
                        alarm.problem(),
                        CLOSE_SESSIONS.in(node.settings().group()))
                : alarm);
        if (isAllotted()) {
            alarms.removeIf(alarm -> !alarm.name().equals(Alarm.SESSIONS_FULL));
            shared.values().stream()
                    .flatMap(quota -> quota.alarm().stream())
                    .findFirst()
                    .or(placement::quotaWarning)
                    .ifPresent(alarms::add);
        }
        return alarms;
    }

    /** How large this server lets the state on the heap grow. */
    long ownBytes() {
        return Sharding.quota(node.settings().replica().quotaBytes(), placement.share());
    }

    /** How large this server lets the state on disk grow. */
    DiskQuota ownOnDisk() {
        return new DiskQuota(Sharding.quota(ofNodeOnDisk.bytes(), placement.share()), ofNodeOnDisk.keyValues());
    }

    /** Gives a new log its limits. A founder that has not been heard is taken to keep its keys where this one does. */
    Configuration first(Configuration members) {
        return agreed(members.with(members.decisions().withDiskQuota(ownOnDisk())));
    }

    /** Returns the configuration with the limits that the members allow. */
    Configuration agreed(Configuration now) {
        Collection<Hello.Replica> known = others.ofMembers().values();
        boolean allKnown = known.size() >= now.members().size() - 1;
        LongStream onHeap =
                LongStream.concat(LongStream.of(ownBytes()), known.stream().mapToLong(Hello.Replica::quotaBytes));
        List<DiskQuota> onDisk = Stream.concat(
                        Stream.of(ownOnDisk()), known.stream().map(Hello.Replica::diskQuota))
                .toList();
        Decisions before = now.decisions();
        Decisions next = before.withQuota(smallest(onHeap, allKnown, before.quotaBytes()))
                .withDiskQuota(agreedOnDisk(onDisk, allKnown, before.diskQuota(), inFixedPart(before)));
        next = next.allotting(isShared() ? Optional.of(allotment(before.limits(), next)) : Optional.empty());
        return next.equals(before) ? now : now.with(next);
    }

    /** All groups of a node may move their keys to its heap at once, so none can count on the free room. */
    private Usage inFixedPart(Decisions now) {
        Usage usage = applied.usage();
        return now.allotment().isEmpty()
                ? usage
                : new Usage(usage.usedBytes(), now.quotaBytes(), usage.sessions(), usage.alarms(), usage.onDisk());
    }

    private Allotment allotment(Allotment now, Decisions fixed) {
        long onDisk = fixed.diskQuota().bytes();
        return new Allotment(
                shared.get(Resource.HEAP).agreed(now.heapBytes() > 0 ? now.heapBytes() : fixed.quotaBytes()),
                sharedDisk()
                        .map(quota -> quota.agreed(now.diskBytes() > 0 ? now.diskBytes() : onDisk))
                        .orElse(onDisk));
    }

    /**
     * Returns the smallest limit, or 0 for none. While the limit of a member is unknown, the present limit can only
     * shrink.
     */
    static long smallest(LongStream limits, boolean allKnown, long now) {
        return LongStream.concat(limits, LongStream.of(allKnown ? 0 : now))
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(0);
    }

    /**
     * Returns the quota on disk that the members agree on. Its size is the smallest limit of any member.
     *
     * <p>The key-value store begins to count toward this quota when all members keep it on disk. It ceases to count
     * when one member keeps it on the heap and it fits there, or when most members keep it on the heap. So one member
     * that was started with the wrong setting does not make the others refuse writes.
     *
     * @param members the quotas that are known
     * @param allKnown whether the quotas of all members are known; if not, the quota can only shrink
     * @param usage the usage of the leader's state
     */
    static DiskQuota agreedOnDisk(List<DiskQuota> members, boolean allKnown, DiskQuota now, Usage usage) {
        long smallest = smallest(members.stream().mapToLong(DiskQuota::bytes), allKnown, now.bytes());
        boolean fitsHeap =
                usage.quotaBytes() == 0 || usage.usedBytes() + usage.onDisk().movableBytes() <= usage.quotaBytes();
        boolean allOnDisk = members.stream().allMatch(DiskQuota::keyValues);
        long onDisk = members.stream().filter(DiskQuota::keyValues).count();
        boolean mostOnDisk = !allKnown || 2 * onDisk >= members.size();
        return new DiskQuota(
                smallest, now.keyValues() ? allOnDisk || (mostOnDisk && !fitsHeap) : allOnDisk && allKnown);
    }

    /** An allotment changes often, and is no news to an operator. */
    void logChange(Decisions next) {
        if (next.allotment().isPresent()) {
            return;
        }
        DiskQuota onDisk = next.diskQuota();
        String what = onDisk.keyValues() ? " bytes with the key-value store" : " bytes";
        String andOnDisk = onDisk.equals(DiskQuota.NONE) ? "" : ", and that on disk to " + onDisk.bytes() + what;
        node.logger().info("{} changes the quota to {} bytes{}", node.id(), next.quotaBytes(), andOnDisk);
    }
}
