package io.balsa.role.replica;

import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Stored;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.quota.Usage;
import io.balsa.model.Advice;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.FormatLevel;
import io.balsa.model.Sharding;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.state.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * How large the state may grow. Each server tells the others what it allows, and the leader writes the smallest limits
 * into the configuration. {@code machine.quota.Quota} enforces those, so all replicas refuse the same commands.
 */
final class Quotas {
    private static final Advice CLOSE_SESSIONS =
            Advice.run("session list shows who holds what, and ", "session close ends a session");

    private final Node node;
    private final PeerReplicas others;
    private final AppliedIndex applied;
    private final DiskQuota ofNodeOnDisk;
    private final DoubleSupplier share;

    /** @param share returns this group's part of the node's quotas, which changes when shards move */
    Quotas(Node node, PeerReplicas others, AppliedIndex applied, StateMachine machine, DoubleSupplier share) {
        this.share = share;
        this.node = node;
        this.others = others;
        this.applied = applied;
        Settings.Store store = node.settings().store();
        this.ofNodeOnDisk = Stored.anyOnDisk(machine, store)
                ? new DiskQuota(store.quotaBytes(), store.keyValuesOnDisk())
                : DiskQuota.NONE;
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
        return alarms;
    }

    /** How large this server lets the state on the heap grow. */
    long ownBytes() {
        return Sharding.quota(node.settings().replica().quotaBytes(), share.getAsDouble());
    }

    /** How large this server lets the state on disk grow. */
    DiskQuota ownOnDisk() {
        return new DiskQuota(Sharding.quota(ofNodeOnDisk.bytes(), share.getAsDouble()), ofNodeOnDisk.keyValues());
    }

    /** Returns the configuration with the limits that the members allow. */
    Configuration agreed(Configuration now) {
        if (now.formatLevel() < FormatLevel.FOURTH) {
            return now;
        }
        Collection<Hello.Replica> known = others.ofMembers().values();
        boolean allKnown = known.size() >= now.members().size() - 1;
        LongStream onHeap =
                LongStream.concat(LongStream.of(ownBytes()), known.stream().mapToLong(Hello.Replica::quotaBytes));
        List<DiskQuota> onDisk = Stream.concat(
                        Stream.of(ownOnDisk()), known.stream().map(Hello.Replica::diskQuota))
                .toList();
        Decisions before = now.decisions();
        Decisions next = before.withQuota(smallest(onHeap, allKnown, before.quotaBytes()))
                .withDiskQuota(agreedOnDisk(onDisk, allKnown, before.diskQuota(), applied.usage()));
        return next.equals(before) ? now : now.with(next);
    }

    /**
     * Returns the smallest limit, or 0 for none. While the limit of a member is unknown, the present limit can only
     * shrink.
     */
    private static long smallest(LongStream limits, boolean allKnown, long now) {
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

    void logChange(Decisions next) {
        DiskQuota onDisk = next.diskQuota();
        String what = onDisk.keyValues() ? " bytes with the key-value store" : " bytes";
        String andOnDisk = onDisk.equals(DiskQuota.NONE) ? "" : ", and that on disk to " + onDisk.bytes() + what;
        node.logger().info("{} changes the quota to {} bytes{}", node.id(), next.quotaBytes(), andOnDisk);
    }
}
