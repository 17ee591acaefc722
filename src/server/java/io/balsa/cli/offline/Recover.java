package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.config.NodeConfig;
import io.balsa.config.ShardSettings;
import io.balsa.model.Scope;
import io.balsa.show.Console;
import io.balsa.show.Covers;
import io.balsa.storage.Disk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The verb {@code recover}, for the permanent loss of a majority: one node continues with its own log, under a
 * configuration that no majority has agreed to.
 */
@Command(
        name = "recover",
        description = {
            "Recovers from the loss of a majority: sets the members in a stopped node's log to raft.peers of --config.",
            "Run it on only one node, the one with the most complete log. Start all others with an empty"
                    + " data folder and raft.join = on. Without --i-accept-data-loss, it only shows what would be lost"
                    + " and kept, and exits with 7.",
            "If only this node has survived, --data raft.data-dir/NODE recovers all its groups, including the shards."
        })
@InternalApi
@Covers(Scope.GROUP)
public final class Recover extends OfflineVerb {
    @Mixin
    private DataOption data;

    @Option(
            names = "--i-accept-data-loss",
            description = "Changes the log, even though acknowledged writes may be lost.")
    private boolean accepted;

    @Option(names = "--dry-run", description = "Only shows what would be lost and kept.")
    private boolean dryRun;

    @Override
    void run(Console console) {
        NodeConfig config = configuration(console);
        List<Disk> folders = data.groupsOfNode(console);
        if (folders.isEmpty()) {
            recoverGroup(config, console);
        } else {
            recoverNode(folders, config, console);
        }
        requireConsent();
    }

    private void recoverGroup(NodeConfig config, Console console) {
        GroupRecovery group = GroupRecovery.check(data.disk(console), config);
        carryOut(List.of(group), console);
        console.print(group.report());
        Path node = data.nodeFolder();
        if (group.name().equals(config.settings().group())
                && shards(config).stream().map(node::resolve).anyMatch(Files::isDirectory)) {
            console.output()
                    .remark("this leaves out the shards in " + node + "; if no other node has survived, use --data "
                            + node + " to recover all groups");
        }
    }

    /** Checks all folders before it changes any. */
    private void recoverNode(List<Disk> folders, NodeConfig config, Console console) {
        if (config.settings().bootstrap().members().size() > 1) {
            throw Failure.usage(
                    "raft.peers has other nodes, which may have more of a shard than this one",
                    "if only this node has survived, remove them; otherwise name one group's folder in --data");
        }
        List<GroupRecovery> groups =
                folders.stream().map(disk -> GroupRecovery.check(disk, config)).toList();
        Set<String> missing = missingGroups(groups, config);
        carryOut(groups, console);
        console.print(GroupRecovery.summary(groups));
        if (!missing.isEmpty()) {
            console.output()
                    .remark("this node has no replica of " + String.join(", ", missing)
                            + "; recover each on another node, or restore a backup");
        }
    }

    /** A folder that cannot be read may have the only replica, so it does not count as missing. */
    private Set<String> missingGroups(List<GroupRecovery> groups, NodeConfig config) {
        Set<String> missing = new TreeSet<>(shards(config));
        missing.add(config.settings().group());
        groups.forEach(group -> missing.remove(group.name()));
        List<String> unreadable = missing.stream().filter(data::hasEntry).toList();
        if (!unreadable.isEmpty()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "nothing was changed: the folders " + unreadable + " are empty, unreadable, or of other groups",
                    "check their mounts and permissions; to recover without them, move them away");
        }
        return missing;
    }

    private static List<String> shards(NodeConfig config) {
        return ShardSettings.of(config).groups();
    }

    private void carryOut(List<GroupRecovery> groups, Console console) {
        groups.forEach(group -> group.loss().ifPresent(loss -> console.output().remark("warning: " + loss)));
        if (accepted && !dryRun) {
            groups.forEach(GroupRecovery::carryOut);
        }
    }

    private static NodeConfig configuration(Console console) {
        NodeConfig config =
                NodeConfig.load(console.configuration().orElseThrow(() -> usage("the new configuration is missing")));
        config.requirePeers();
        return config;
    }

    private void requireConsent() {
        if (!accepted && !dryRun) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "nothing was changed: this can lose commands that a majority had acknowledged",
                    "--i-accept-data-loss makes the change; --dry-run only shows it");
        }
    }

    private static Failure usage(String message) {
        return Failure.usage(message, "name it with --config CONF; its raft.peers must be the new members");
    }
}
