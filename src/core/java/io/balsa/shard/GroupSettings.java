package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.Sharding;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Derives the settings of each group from those of its node. Buffers are divided as if the node had all shards, so they
 * stay right when it gets more. The limits of the log on disk follow {@link Sharding#shareOfShard}. Quotas stay whole,
 * because the groups share them. No buffer is smaller than a server needs, so with many shards their sum exceeds the
 * node's limit.
 */
final class GroupSettings {
    private static final long MIB = 1 << 20;

    /** Each shard needs a few segments, so one segment of each of a node's shards takes at most this much. */
    private static final long SEGMENTS_OF_ALL = 128 * MIB;

    private static final long SMALLEST_ENGINE = 16 * MIB;

    private final Settings node;
    private final double share;
    private final double shareOfMemory;

    private GroupSettings(Settings node, double share, double shareOfMemory) {
        this.shareOfMemory = shareOfMemory;
        this.node = node;
        this.share = share;
    }

    static Settings ofMain(Settings node) {
        return new GroupSettings(node, Sharding.SHARE_OF_MAIN, Sharding.SHARE_OF_MAIN)
                .of(node.group(), node.dataDir(), node.bootstrap(), node.membership());
    }

    /** Its order gives a shard its priority; {@code raft.priority} is only for the main group. */
    static Settings ofShard(Settings node, Assignment shard, boolean founder, int sets) {
        Settings.Membership usual = node.membership();
        Settings.Membership membership = new Settings.Membership(
                !founder,
                shard.order().priorityOf(node.nodeId()),
                usual.catchUpRounds(),
                usual.catchUpTimeout(),
                usual.maxUnknownNodes(),
                usual.formatLevel(),
                Optional.empty(),
                usual.listenBeforeFounding());
        Configuration members =
                Configuration.of(shard.at(Map.of(node.nodeId(), node.address())).first());
        return new GroupSettings(
                        node,
                        shard.share(),
                        (1 - Sharding.SHARE_OF_MAIN) / sets / shard.set().count())
                .of(shard.group(), folder(node, shard.group()), members, membership);
    }

    /** Returns the folder of a shard, which is beside that of the main group. */
    static Path folder(Settings node, String group) {
        return node.dataDir().resolveSibling(group);
    }

    private Settings of(String group, Path folder, Configuration members, Settings.Membership membership) {
        return new Settings(
                node.clusterId(),
                group,
                node.nodeId(),
                members,
                folder,
                node.timing(),
                part(node.storage()),
                part(node.replication()),
                part(node.limits()),
                part(node.sessions()),
                part(node.snapshots()),
                node.subscriptions(),
                membership,
                node.tracing(),
                node.tls(),
                group.equals(node.group()) ? node.replica() : ofShard(node.replica()),
                part(node.store()));
    }

    /** The main group alone raises the alarm for a choice that the whole node lacks. */
    private static Settings.Replica ofShard(Settings.Replica all) {
        Settings.Purging purging = new Settings.Purging(
                all.purging().within(), false, all.purging().snapshotsAreWhole());
        return new Settings.Replica(all.quotaBytes(), all.verifyInterval(), all.trustSnapshots(), purging);
    }

    private Settings.Storage part(Settings.Storage all) {
        return new Settings.Storage(
                all.sync(),
                (int) partOfDisk(all.segmentBytes()),
                partOfDisk(all.reuseBytes()),
                part(all.tailBytes(), MIB),
                buffer(all.maxUnsyncedBytes()),
                all.fullRetry());
    }

    private Settings.Replication part(Settings.Replication all) {
        return new Settings.Replication(
                all.maxBatchBytes(),
                all.maxInFlight(),
                all.maxInFlightEntries(),
                part(all.maxInFlightBytes(), MIB),
                part(all.maxInFlightTotal(), 4 * MIB));
    }

    private Settings.Limits part(Settings.Limits all) {
        return new Settings.Limits(
                all.maxCommandBytes(), buffer(all.maxPendingBytes()), (int) part(all.maxPendingReads(), 1000));
    }

    /** A client has a session in each shard that it uses, so only the shard's quota lowers their number. */
    private Settings.Sessions part(Settings.Sessions all) {
        return new Settings.Sessions(all.max(), all.window(), all.expireAfter(), buffer(all.maxReplyBytes()));
    }

    private Settings.Snapshots part(Settings.Snapshots all) {
        return new Settings.Snapshots(
                partOfDisk(all.minLogBytes()),
                all.expansionFactor(),
                partOfDisk(all.maxLogBytes()),
                all.maxLogEntries(),
                partOfDisk(all.retainBytes()),
                all.retainEntries(),
                all.keep(),
                all.chunkBytes(),
                all.maxInFlight(),
                all.retry(),
                partOfDisk(all.writeRate(), MIB));
    }

    private Settings.Store part(Settings.Store all) {
        return new Settings.Store(
                all.keyValuesOnDisk(),
                part(all.memoryBytes(), SMALLEST_ENGINE),
                part(all.bufferBytes(), MIB),
                all.quotaBytes(),
                all.readers(),
                all.checkInterval(),
                all.maxQueryTime());
    }

    /** A part is never larger than the whole, so 0 for "no limit" stays 0. */
    private long part(long whole, long least) {
        return Math.min(whole, Math.max(least, (long) (whole * shareOfMemory)));
    }

    private long partOfDisk(long whole) {
        return partOfDisk(whole, Math.min(MIB, (long) (SEGMENTS_OF_ALL * share)));
    }

    private long partOfDisk(long whole, long least) {
        return Math.min(whole, Math.max(least, (long) (whole * share)));
    }

    /** Returns a part that has room for the largest command beside others. */
    private long buffer(long whole) {
        return part(whole, node.limits().maxCommandBytes() + MIB);
    }
}
