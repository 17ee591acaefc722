package io.balsa.cli.offline;

import io.balsa.cli.offline.OfflineFailure.Kind;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.Table;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageOptions;
import io.balsa.storage.offline.Backup;
import io.balsa.storage.offline.BackupHead;
import io.balsa.storage.offline.FolderCheck;
import io.balsa.storage.offline.ForcedConfiguration;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs {@code backup save}, {@code inspect} and {@code restore}. A backup is the log of a node in one file. */
@Command(
        name = "backup",
        description = "Saves a running cluster or a stopped node in one file, or restores it.",
        subcommands = {BackupTools.Save.class, BackupTools.Inspect.class, BackupTools.Restore.class})
public final class BackupTools {
    private static final int SEGMENT_BYTES = 16 << 20;

    /** Writes a backup. */
    @Command(
            name = "save",
            description = {
                "Writes a snapshot and the log after it into one file with checksums. The file gets its name only"
                        + " after it is synced and checked.",
                "Without --data, downloads them from the leader while clients go on writing; the file has every write"
                        + " that was acknowledged before. With --data, reads the folder of a stopped node and changes"
                        + " nothing in it; a torn tail is left out."
            })
    public static final class Save extends OfflineVerb {
        @Parameters(paramLabel = "FILE")
        private Path file;

        @ArgGroup(exclusive = false)
        private DataOption data;

        @Override
        void run(Console console) {
            Backup backup = BackupFile.toWrite(file);
            console.print(answer(file, data == null ? download(backup, (BackupSource) console) : copy(backup)));
        }

        private static Backup.Summary download(Backup backup, BackupSource cluster) {
            return cluster.downloadBackup(backup::save);
        }

        private Backup.Summary copy(Backup backup) {
            try (FolderCheck source = FolderCheck.of(data.disk())) {
                return backup.save(source);
            }
        }
    }

    /** Reads a backup and checks it. */
    @Command(name = "inspect", description = "Reads every byte of a backup and shows what it contains.")
    public static final class Inspect extends OfflineVerb {
        @Parameters(paramLabel = "FILE")
        private Path file;

        @Override
        void run(Console console) {
            console.print(answer(file, read(BackupFile.toRead(file))));
        }
    }

    /** Creates a data folder from a backup. */
    @Command(
            name = "restore",
            description = {
                "Creates the data folder for a node of a new cluster from a backup.",
                "The members are those of --peers, else of raft.peers in --config, else those of the backup. If"
                        + " there are several, restore all of them from the same file, with the same members,"
                        + " before you start any; or restore one, start it, and add the others to it.",
                "The new cluster ends all sessions with their locks, and grants larger fences than the old one."
            })
    public static final class Restore extends OfflineVerb {
        @Parameters(paramLabel = "FILE")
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
            Backup backup = BackupFile.toRead(file);
            Backup.Summary summary = read(backup);
            requireNewClusterId(summary.head().cluster());
            NodeId self = self();
            Configuration members = members(console, summary).atFormatLevel(formatLevel(console));
            if (!members.members().containsKey(self) || clusterId.isBlank()) {
                throw usage(
                        node + " is not among the members " + members.members().keySet());
            }
            StorageOptions options = new StorageOptions(
                    clusterId, summary.head().group(), self, true, SEGMENT_BYTES, 0, new SecureRandom()::nextLong);
            DraftFolder folder = DraftFolder.at(data, self, summary.head().group());
            EntryId entry = ForcedConfiguration.restore(backup, folder.disk(), options, members);
            folder.publish();
            record Restored(String folder, String cluster, String node, long lastIndex, long term) {}
            console.print(Answer.of(
                    new Restored(folder.toString(), clusterId, node, entry.index(), entry.term()),
                    "restored " + contents(summary) + " into " + folder + ", and added the voters " + members.voters()
                            + " as entry " + entry));
        }

        private void requireNewClusterId(String cluster) {
            if (clusterId.equals(cluster)) {
                throw new OfflineFailure(
                        Kind.UNSAFE,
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

        /** Returns the level that the new cluster begins with at least. A new generation needs level 4. */
        private static int formatLevel(Console console) {
            return console.configuration()
                    .map(file -> Recover.formatLevel(NodeConfig.load(file).settings(), console))
                    .orElse(FormatLevel.FOURTH);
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

        private static OfflineFailure usage(String message) {
            return new OfflineFailure(Kind.USAGE, message, "client.sh backup restore --help");
        }
    }

    /**
     * Reads every byte of a backup.
     *
     * @throws OfflineFailure when a checksum is wrong
     */
    private static Backup.Summary read(Backup backup) {
        try {
            return backup.read(block -> {});
        } catch (CorruptionException damaged) {
            throw new OfflineFailure(
                    Kind.CORRUPT,
                    damaged.getMessage(),
                    "use another backup, or make a new one: client.sh backup save FILE");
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
        Table table = new Table("WHAT", "FOUND")
                .row("file", file + ", " + summary.bytes() + " bytes")
                .row("of", head.node() + " of cluster " + head.cluster())
                .row("snapshot", head.base().index() == 0 ? "none: the log is whole" : snapshot(summary))
                .row("log", summary.entries() + " entries, the last " + head.last())
                .row("members", members)
                .row("verdict", "intact");
        return Answer.of(json, table);
    }
}
