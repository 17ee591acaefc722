package io.balsa.shard;

import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.Sharding;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Derives the settings of each group from those of its node. The node's limits of memory and disk are divided,
 * as {@link Sharding#shareOfShard} says. Quotas stay whole here, because the server divides them anew after
 * each move. No part is smaller than a server needs, so with many shards the sum exceeds the node's limit.
 */
final class GroupSettings {
    private static final long MIB = 1 << 20;
    private static final long SMALLEST_ENGINE = 16 * MIB;

    private final Settings node;
    private final double share;

    private GroupSettings(Settings node, double share) {
        this.node = node;
        this.share = share;
    }

    static Settings ofMain(Settings node) {
        return new GroupSettings(node, Sharding.SHARE_OF_MAIN)
                .of(node.group(), node.dataDir(), node.bootstrap(), node.membership());
    }

    /** Its order gives a shard its priority; {@code raft.priority} is only for the main group. */
    static Settings ofShard(Settings node, Assignment shard, boolean founder) {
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
        return new GroupSettings(node, shard.share())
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
                node.replica(),
                part(node.store()));
    }

    private Settings.Storage part(Settings.Storage all) {
        return new Settings.Storage(
                all.sync(),
                (int) part(all.segmentBytes(), MIB),
                part(all.reuseBytes(), MIB),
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
                part(all.minLogBytes(), MIB),
                all.expansionFactor(),
                part(all.maxLogBytes(), MIB),
                all.maxLogEntries(),
                part(all.retainBytes(), MIB),
                all.retainEntries(),
                all.keep(),
                all.chunkBytes(),
                all.maxInFlight(),
                all.retry(),
                part(all.writeRate(), MIB));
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
        return Math.min(whole, Math.max(least, (long) (whole * share)));
    }

    /** Returns a part that has room for the largest command beside others. */
    private long buffer(long whole) {
        return part(whole, node.limits().maxCommandBytes() + MIB);
    }
}
