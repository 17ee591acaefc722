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
import java.util.LinkedHashMap;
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
                    + " and kept, and exits with 7."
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
        Settings settings = config.settings();
        Disk disk = data.disk(console);
        StorageOptions options;
        Configuration wanted;
        Map<String, Object> json = new LinkedHashMap<>();
        TextTable table = new TextTable("WHAT", "FOUND");
        try (FolderCheck found = FolderCheck.of(disk)) {
            // A shard begins again on this node alone. Its leader then adds the other nodes by itself.
            boolean isShard =
                    ShardSettings.of(config).groups().contains(found.identity().group());
            options = options(settings, isShard ? found.identity().group() : settings.group());
            wanted = isShard ? Configuration.of(Map.of(settings.nodeId(), settings.address())) : settings.bootstrap();
            requireUsable(found, options);
            describe(found, wanted, json, table);
        }
        boolean writes = accepted && !dryRun;
        json.put("changed", writes);
        if (writes) {
            Configuration members = wanted.atFormatLevel(formatLevel(settings, console));
            EntryId entry = ForcedConfiguration.recover(disk, options, members);
            json.put("entry", entry.index());
            json.put("entryTerm", entry.term());
            table.row("done", "the new members are entry " + entry);
        }
        console.print(Answer.of(json, table));
        requireConsent();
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
