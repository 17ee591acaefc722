package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.Scope;
import io.balsa.model.ShardSet;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Covers;
import io.balsa.show.TextTable;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.BackupHead;
import io.balsa.storage.offline.BackupStream;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import io.balsa.storage.offline.StoredBackup;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs {@code backup save}, {@code inspect} and {@code restore}. A backup is the state of a group in one file. */
@Command(
        name = "backup",
        description = "Backs up a running cluster or a stopped node to one file, or restores a backup.",
        subcommands = {
            BackupTools.Save.class,
            BackupTools.Inspect.class,
            BackupComparison.class,
            BackupTools.Restore.class
        })
@InternalApi
public final class BackupTools {
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final String INPUT = "A file, a named pipe, or - for standard input.";

    /** Writes a backup. */
    @Command(
            name = "save",
            description = {
                "Writes the live data to one file, with checksums. The file gets its final name only after it is"
                        + " synced and verified.",
                "It downloads a new snapshot from the leader while clients keep writing; the file contains every"
                        + " write that was acknowledged before the backup began, and nothing that was deleted by"
                        + " then. With --data, it reads the folder of a stopped node without changing it, and omits"
                        + " a torn tail."
            })
    @Covers(Scope.CLUSTER)
    public static final class Save extends OfflineVerb {
        @Parameters(
                paramLabel = "FILE",
                description = "A file, a named pipe, or - for standard output, which then gets only the backup.")
        private Path file;

        @ArgGroup(exclusive = false)
        private DataOption data;

        @Option(
                names = "--with-deleted-data",
                description = "Saves the snapshot and the log that the node has, including deleted keys and values."
                        + " Needed with --data, and when the leader cannot take a snapshot.")
        private boolean withDeletedData;

        @Override
        void run(Console console) {
            BackupFile to = BackupFile.toWrite(file);
            BackupSource cluster = (BackupSource) console;
            try {
                Backup.Summary summary = BackupOutput.save(
                        data == null
                                ? checked(writer -> cluster.downloadBackup(withDeletedData, writer))
                                : writer -> copy(console, writer),
                        to,
                        console.output());
                remarkOnShards(summary, console);
                if (to.type() != BackupFile.Type.STANDARD) {
                    console.print(answer(file, summary));
                }
            } catch (BackupSource.HasShards groups) {
                if (to.type() != BackupFile.Type.MISSING) {
                    throw Failure.usage(
                            groups.getMessage(),
                            "name a path that does not exist yet, or save one group with --group NAME");
                }
                new BackupFolder(file, console)
                        .save(groups, group -> checked(writer -> groups.source().downloadBackup(group, writer)));
            }
        }

        private static BackupOutput.Source checked(BackupOutput.Source leader) {
            return writer -> download(leader, writer);
        }

        /** The leader checks what it reads, and refuses a piece if its own data is damaged. */
        private static Backup.Summary download(
                BackupOutput.Source leader, Function<Iterator<byte[]>, Backup.Summary> writer) {
            try {
                return leader.send(writer);
            } catch (CorruptionException damage) {
                throw new Failure(
                        ClientExitCode.UNAVAILABLE,
                        "the backup was changed on its way from the leader: " + damage.reason(),
                        "try again; if it happens again, check the proxies and the network in between");
            }
        }

        private Backup.Summary copy(Console console, Function<Iterator<byte[]>, Backup.Summary> writer) {
            try (FolderCheck source = FolderCheck.of(data.disk(console));
                    BackupStream pieces = source.backup()) {
                requireConsent();
                return writer.apply(pieces);
            }
        }

        /** Only the state machines of a running node can tell which part of a log is live. */
        private void requireConsent() {
            if (!withDeletedData) {
                throw new Failure(
                        ClientExitCode.UNSAFE,
                        "the files of a stopped node may contain deleted keys and values, and so would this backup",
                        "start the node and leave out --data for a backup of the live data, or add"
                                + " --with-deleted-data");
            }
        }
    }

    /** Reads a backup and checks it. */
    @Command(name = "inspect", description = "Reads every byte of a backup and shows what it contains.")
    @Covers(Scope.CLUSTER)
    public static final class Inspect extends OfflineVerb {
        @Parameters(paramLabel = "FILE", description = INPUT)
        private Path file;

        @Override
        void run(Console console) {
            Optional<BackupFolder> folder = BackupFolder.at(file, console);
            if (folder.isPresent()) {
                console.print(folder.get().answer(folder.get().check()));
                return;
            }
            Backup.Summary summary = new BackupInput(file, console).check();
            remarkOnShards(summary, console);
            console.print(answer(file, summary));
        }
    }

    /** Creates a data folder from a backup. */
    @Command(
            name = "restore",
            description = {
                "Creates the data folder for a node of a new cluster from a backup.",
                "The members come from --peers, or else from raft.peers in --config, or else from the"
                        + " backup. If there are several, restore all of them from the same file, with the same"
                        + " members, before you start any. Alternatively, restore one, start it, and add the others.",
                "The new cluster closes all sessions, releases their locks, and grants larger fences than the old one."
            })
    @Covers(Scope.CLUSTER)
    public static final class Restore extends OfflineVerb {
        @Parameters(paramLabel = "FILE", description = INPUT)
        private Path file;

        @Option(
                names = "--data",
                required = true,
                paramLabel = "DIR",
                description = "raft.data-dir of the node, or the folder NODE/GROUP in it, which must be empty.")
        private Path data;

        @Option(
                names = "--node",
                required = true,
                paramLabel = "ID",
                description = "The node that will use the data folder.")
        private String node;

        @Option(
                names = "--new-cluster-id",
                required = true,
                paramLabel = "ID",
                description = "An id that differs from the backup's, so that old and new nodes never mix.")
        private String clusterId;

        @Option(
                names = "--peers",
                paramLabel = "ID=HOST:PORT,…",
                converter = MembersConverter.class,
                description = "The members of the new cluster, all of them voters.")
        private Configuration peers;

        @Override
        void run(Console console) {
            BackupFolder.at(file, console)
                    .ifPresentOrElse(
                            this::restoreAll,
                            () -> new BackupInput(file, console)
                                    .use(data, (backup, summary) -> restore(backup, summary, console)));
        }

        /** No folder gets its name before all are complete. */
        private void restoreAll(BackupFolder backups) {
            Backup.Summary main = backups.check().get(0);
            String mainGroup = main.head().group();
            Map<String, Configuration> groups =
                    RestoredLayout.groupsOf(self(), main, checkedMembers(backups.console(), main));
            Map<String, DraftFolder> folders = new LinkedHashMap<>();
            groups.keySet().forEach(group -> folders.put(group, DraftFolder.beside(data, self(), mainGroup, group)));
            groups.forEach((group, members) -> new BackupInput(
                            group.equals(mainGroup) ? backups.ofMain() : backups.ofShard(group), backups.console())
                    .use(
                            data,
                            (backup, summary) -> ForcedConfiguration.restore(
                                    backup, folders.get(group).disk(), options(group), members)));
            folders.values().forEach(DraftFolder::publish);
            backups.console().output().remark("when all nodes of the new cluster run: client.sh shard balance");
            record Restored(String cluster, String node, Set<String> groups) {}
            backups.console()
                    .print(Answer.of(
                            new Restored(clusterId, node, groups.keySet()),
                            "restored " + String.join(", ", groups.keySet()) + " for " + node + " into " + data));
        }

        private Configuration checkedMembers(Console console, Backup.Summary summary) {
            requireNewClusterId(summary.head().cluster());
            NodeId self = self();
            Configuration members = members(console, summary);
            if (!members.members().containsKey(self) || clusterId.isBlank()) {
                throw usage(
                        node + " is not among the members " + members.members().keySet());
            }
            return members;
        }

        private StorageOptions options(String group) {
            // All shards of a node start at once, and each reads a whole segment into the heap.
            int segment = ShardSet.mayBeShard(group) ? 1 << 20 : SEGMENT_BYTES;
            return new StorageOptions(clusterId, group, self(), true, segment, 0, new SecureRandom()::nextLong);
        }

        private void restore(StoredBackup backup, Backup.Summary summary, Console console) {
            Configuration members = checkedMembers(console, summary);
            remarkOnShards(summary, console);
            DraftFolder folder = DraftFolder.at(data, self(), summary.head().group());
            EntryId entry = ForcedConfiguration.restore(
                    backup, folder.disk(), options(summary.head().group()), members);
            folder.publish();
            record Restored(String folder, String cluster, String node, long lastIndex, long term) {}
            console.print(Answer.of(
                    new Restored(folder.toString(), clusterId, node, entry.index(), entry.term()),
                    "restored " + contents(summary) + " into " + folder + ", and added the voters " + members.voters()
                            + " as entry " + entry));
        }

        private void requireNewClusterId(String cluster) {
            if (clusterId.equals(cluster)) {
                throw new Failure(
                        ClientExitCode.UNSAFE,
                        "the backup is from cluster \"" + cluster + "\" itself, whose nodes could mix with the new"
                                + " ones",
                        "give the new cluster another name: --new-cluster-id " + cluster + "-2");
            }
        }

        private static String contents(Backup.Summary summary) {
            return (summary.head().base().index() == 0 ? "" : "the snapshot " + snapshot(summary) + " and ")
                    + summary.entries() + " entries";
        }

        private NodeId self() {
            try {
                return NodeId.of(node);
            } catch (IllegalArgumentException e) {
                throw usage(e.getMessage());
            }
        }

        private Configuration members(Console console, Backup.Summary summary) {
            if (peers != null) {
                return peers;
            }
            Optional<Path> file = console.configuration();
            if (file.isEmpty()) {
                return summary.configuration()
                        .map(Configuration::completed)
                        .map(old -> new Configuration(old.members(), old.voters(), new TreeSet<>())) // new disks
                        .orElseThrow(() -> usage("the backup holds no configuration; name the members with --peers"));
            }
            NodeConfig config = NodeConfig.load(file.get());
            config.requirePeers();
            Settings settings = config.settings();
            if (!settings.clusterId().equals(clusterId)) {
                throw usage(
                        "raft.cluster-id in " + file.get() + " is \"" + settings.clusterId() + "\", not the new one");
            }
            return settings.bootstrap();
        }

        private static Failure usage(String message) {
            return Failure.usage(message, "client.sh backup restore --help");
        }
    }

    private static void remarkOnShards(Backup.Summary summary, Console console) {
        if (!BackupFolder.shardingIn(summary).layouts().isEmpty()) {
            console.output()
                    .remark("warning: this is only the group " + summary.head().group()
                            + ", without its shards; see shards-operations.md");
        }
    }

    private static String snapshot(Backup.Summary summary) {
        return "up to " + summary.head().base()
                + (summary.files() == 0 ? "" : " with " + summary.files() + " files of state on disk");
    }

    private static Answer answer(Path file, Backup.Summary summary) {
        BackupHead head = summary.head();
        Map<NodeId, String> members =
                summary.configuration().map(Configuration::members).orElse(null);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("file", file.toString());
        json.put("bytes", summary.bytes());
        json.put("cluster", head.cluster());
        json.put("group", head.group());
        json.put("node", head.node());
        json.put("term", head.term());
        json.put("snapshotIndex", head.base().index());
        json.put("entries", summary.entries());
        json.put("lastIndex", head.last().index());
        json.put("lastTerm", head.last().term());
        json.put("members", members);
        if (summary.files() > 0) {
            json.put("files", summary.files());
        }
        TextTable table = new TextTable("WHAT", "FOUND")
                .row("file", file + ", " + summary.bytes() + " bytes")
                .row("of", head.node() + " of cluster " + head.cluster())
                .row("snapshot", head.base().index() == 0 ? "none: the log is whole" : snapshot(summary))
                .row("log", summary.entries() + " entries, the last " + head.last())
                .row("members", members)
                .row("verdict", "intact");
        return Answer.of(json, table);
    }
}
