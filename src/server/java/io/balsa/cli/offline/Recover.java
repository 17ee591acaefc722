package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.config.ShardSettings;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.Scope;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Covers;
import io.balsa.show.TextTable;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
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

    /** A folder that has been checked, its new members, and the report on it. */
    private record Plan(
            Disk disk,
            StorageOptions options,
            Configuration wanted,
            EntryId last,
            long knownCommitted,
            Map<String, Object> json,
            TextTable details) {}

    @Override
    void run(Console console) {
        NodeConfig config = configuration(console);
        List<Disk> groups = data.groupsOfNode(console);
        if (groups.isEmpty()) {
            recoverGroup(config, console);
        } else {
            recoverNode(groups, config, console);
        }
        requireConsent();
    }

    private void recoverGroup(NodeConfig config, Console console) {
        Plan plan = plan(data.disk(console), config);
        carryOut(List.of(plan), config, console);
        console.print(Answer.of(plan.json(), plan.details()));
        Path node = data.nodeFolder();
        if (plan.options().group().equals(config.settings().group())
                && shards(config).stream().map(node::resolve).anyMatch(Files::isDirectory)) {
            console.output()
                    .remark("this leaves out the shards in " + node + "; if no other node has survived, use --data "
                            + node + " to recover all groups");
        }
    }

    /** Checks all folders before it changes any. */
    private void recoverNode(List<Disk> groups, NodeConfig config, Console console) {
        if (config.settings().bootstrap().members().size() > 1) {
            throw Failure.usage(
                    "raft.peers has other nodes, which may have more of a shard than this one",
                    "if only this node has survived, remove them; otherwise name one group's folder in --data");
        }
        List<Plan> plans = groups.stream().map(disk -> plan(disk, config)).toList();
        Set<String> missing = missingGroups(plans, config);
        carryOut(plans, config, console);
        TextTable table = new TextTable("GROUP", "KEPT UP TO", "KNOWN COMMITTED", "MEMBERS AFTER", "CHANGED");
        for (Plan plan : plans) {
            table.row(
                    plan.options().group(),
                    plan.last(),
                    plan.knownCommitted(),
                    words(plan.wanted()),
                    writes() ? "yes" : "no");
        }
        console.print(Answer.of(Map.of("groups", plans.stream().map(Plan::json).toList()), table));
        if (!missing.isEmpty()) {
            console.output()
                    .remark("this node has no replica of " + String.join(", ", missing)
                            + "; recover each on another node, or restore a backup");
        }
    }

    /** A folder that cannot be read may have the only replica, so it does not count as missing. */
    private Set<String> missingGroups(List<Plan> plans, NodeConfig config) {
        Set<String> missing = new TreeSet<>(shards(config));
        missing.add(config.settings().group());
        plans.forEach(plan -> missing.remove(plan.options().group()));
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

    private static Plan plan(Disk disk, NodeConfig config) {
        Settings settings = config.settings();
        try (FolderCheck found = FolderCheck.of(disk)) {
            String group = found.identity().group();
            // A shard begins again on this node alone. Its leader then adds the other nodes by itself.
            boolean isShard = shards(config).contains(group);
            Plan plan = new Plan(
                    disk,
                    options(settings, isShard ? group : settings.group()),
                    isShard ? Configuration.of(Map.of(settings.nodeId(), settings.address())) : settings.bootstrap(),
                    found.last(),
                    found.knownCommitted(),
                    new LinkedHashMap<>(),
                    new TextTable("WHAT", "FOUND"));
            requireUsable(found, plan.options());
            describe(found, plan.wanted(), plan.json(), plan.details());
            return plan;
        }
    }

    private boolean writes() {
        return accepted && !dryRun;
    }

    private void carryOut(List<Plan> plans, NodeConfig config, Console console) {
        plans.forEach(plan -> plan.json().put("changed", writes()));
        if (!writes()) {
            return;
        }
        int level = formatLevel(config.settings(), console);
        for (Plan plan : plans) {
            EntryId entry = ForcedConfiguration.recover(
                    plan.disk(), plan.options(), plan.wanted().atFormatLevel(level));
            plan.json().put("entry", entry.index());
            plan.json().put("entryTerm", entry.term());
            plan.details().row("done", "the new members are entry " + entry);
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

    /** Returns the least level of a forced configuration: that of generations, unless the settings forbid it. */
    static int formatLevel(Settings settings, Console console) {
        if (settings.membership().formatLevel() >= FormatLevel.FOURTH) {
            return FormatLevel.FOURTH;
        }
        console.output()
                .remark("raft.format-level is below 4, so older data begins no generation, and fences may repeat");
        return FormatLevel.FIRST;
    }

    private static StorageOptions options(Settings settings, String group) {
        return new StorageOptions(
                settings.clusterId(),
                group,
                settings.nodeId(),
                true,
                settings.storage().segmentBytes(),
                settings.storage().reuseBytes(),
                () -> 0);
    }

    /** An empty folder has nothing to recover, and no other member could refill a damaged state on disk. */
    private static void requireUsable(FolderCheck found, StorageOptions options) {
        String group = found.identity().group();
        if (!group.equals(options.group())) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "nothing was changed: " + found + " has the group " + group + ", which --config does not declare",
                    "keep raft.shards and raft.group as they were in the node's configuration");
        }
        found.requireOwner(options);
        if (found.last().index() == 0 && found.history().settled()) {
            throw new Failure(
                    ClientExitCode.UNSAFE,
                    "nothing was changed: " + found + " has no log, but its node has heard of a cluster with one",
                    "check that its volume is mounted, or recover a node that still has its data");
        }
        found.storeFiles();
    }

    private static void describe(FolderCheck found, Configuration after, Map<String, Object> json, TextTable table) {
        Configuration before = found.configuration().map(Map.Entry::getValue).orElse(after);
        Set<Object> forgotten = new TreeSet<>(found.hardState().storageIds().keySet());
        json.put("folder", found.toString());
        json.put("lastIndex", found.last().index());
        json.put("lastTerm", found.last().term());
        json.put("term", found.hardState().currentTerm());
        json.put("membersBefore", before.members());
        json.put("membersAfter", after.members());
        json.put("forgotten", forgotten);
        json.put("tornTail", found.tornTail());
        table.row("folder", found)
                .row(
                        "kept",
                        "every entry of this disk, in log and snapshot, up to " + found.last() + ", committed or not")
                .row(
                        "known committed",
                        "up to " + found.knownCommitted() + "; all later entries will count as committed too")
                .row("lost", "entries that other nodes had acknowledged and this disk does not have")
                .row(
                        "torn tail",
                        found.tornTail().map(tail -> "cut at " + tail.file()).orElse("none"))
                .row("given up", "the history " + found.history().describe() + "; its other nodes need empty folders")
                .row("members before", words(before))
                .row("members after", words(after))
                .row("ended", "all sessions with their locks, from format level 4 on")
                .row("forgotten", "the disks of " + forgotten);
    }

    private static String words(Configuration members) {
        return members.members().keySet().stream()
                .map(node -> node + (members.isVoter(node) ? "" : " (learner)"))
                .collect(Collectors.joining(", "));
    }

    private static Failure usage(String message) {
        return Failure.usage(message, "name it with --config CONF; its raft.peers must be the new members");
    }
}
