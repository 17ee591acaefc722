package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.config.ShardSettings;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.show.Answer;
import io.balsa.show.TextTable;
import io.balsa.storage.Disk;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The recovery of one data folder: its check, its change, and the report on both. */
final class GroupRecovery {
    private final Disk disk;
    private final StorageOptions options;
    private final Configuration wanted;
    private final EntryId last;
    private final long knownCommitted;
    private final Optional<String> loss;
    private final Map<String, Object> json = new LinkedHashMap<>();
    private final TextTable details = new TextTable("WHAT", "FOUND");
    private boolean changed;

    private GroupRecovery(Disk disk, FolderCheck found, NodeConfig config) {
        Settings settings = config.settings();
        String group = found.identity().group();
        // A shard begins again on this node alone. Its leader then adds the other nodes by itself.
        boolean isShard = ShardSettings.of(config).groups().contains(group);
        this.disk = disk;
        this.options = options(settings, isShard ? group : settings.group());
        this.wanted = isShard ? Configuration.of(Map.of(settings.nodeId(), settings.address())) : settings.bootstrap();
        this.last = found.last();
        this.knownCommitted = found.knownCommitted();
        this.loss = found.acceptedLoss();
        requireUsable(found, options);
        describe(found);
    }

    /**
     * Checks a folder, and changes nothing.
     *
     * @throws Failure when it cannot be recovered with this configuration
     */
    static GroupRecovery check(Disk disk, NodeConfig config) {
        try (FolderCheck found = FolderCheck.beforeRecovery(disk)) {
            return new GroupRecovery(disk, found, config);
        }
    }

    String name() {
        return options.group();
    }

    /** Describes the committed entries that this folder is known to have lost, if any. */
    Optional<String> loss() {
        return loss.map(lacking -> "the disk has lost committed entries of " + name() + ": " + lacking);
    }

    void carryOut() {
        EntryId entry = ForcedConfiguration.recover(disk, options, wanted);
        changed = true;
        json.put("changed", true);
        json.put("entry", entry.index());
        json.put("entryTerm", entry.term());
        details.row("done", "the new members are entry " + entry);
    }

    Answer report() {
        return Answer.of(json, details);
    }

    /** Reports on several groups, with one row for each. */
    static Answer summary(List<GroupRecovery> groups) {
        TextTable table = new TextTable("GROUP", "KEPT UP TO", "KNOWN COMMITTED", "MEMBERS AFTER", "CHANGED");
        groups.forEach(group -> table.row(
                group.name(), group.last, group.knownCommitted, words(group.wanted), group.changed ? "yes" : "no"));
        return Answer.of(
                Map.of("groups", groups.stream().map(group -> group.json).toList()), table);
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

    private void describe(FolderCheck found) {
        Configuration before = found.configuration().map(Map.Entry::getValue).orElse(wanted);
        Set<Object> forgotten = new TreeSet<>(found.hardState().storageIds().keySet());
        json.put("folder", found.toString());
        json.put("lastIndex", found.last().index());
        json.put("lastTerm", found.last().term());
        json.put("term", found.hardState().currentTerm());
        json.put("membersBefore", before.members());
        json.put("membersAfter", wanted.members());
        json.put("forgotten", forgotten);
        json.put("tornTail", found.tornTail());
        loss.ifPresent(lacking -> json.put("loss", lacking));
        json.put("changed", false);
        details.row("folder", found)
                .row(
                        "kept",
                        "every entry of this disk, in log and snapshot, up to " + found.last() + ", committed or not")
                .row(
                        "known committed",
                        "up to " + found.knownCommitted() + "; all later entries will count as committed too")
                .row("lost", loss.orElse("entries that other nodes had acknowledged and this disk does not have"))
                .row(
                        "torn tail",
                        found.tornTail().map(tail -> "cut at " + tail.file()).orElse("none"))
                .row("given up", "the history " + found.history().describe() + "; its other nodes need empty folders")
                .row("members before", words(before))
                .row("members after", words(wanted))
                .row("ended", "all sessions with their locks")
                .row("forgotten", "the disks of " + forgotten);
    }

    private static String words(Configuration members) {
        return members.members().keySet().stream()
                .map(node -> node + (members.isVoter(node) ? "" : " (learner)"))
                .collect(Collectors.joining(", "));
    }
}
