package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.ShardSummary;
import io.balsa.model.Sharding;
import io.balsa.show.Answer;
import io.balsa.show.Console;
import io.balsa.show.TextTable;
import io.balsa.storage.FileDisk;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The backup of a cluster with shards: a folder with the ordinary backup of each group. That of the main group
 * is written last, and its layouts are the list of the others.
 */
record BackupFolder(Path path, Console console) {
    private static final String ENDING = ".backup";

    /** Returns the folder at a path; empty for anything else, such as the file of one group. */
    static Optional<BackupFolder> at(Path path, Console console) {
        return Optional.of(new BackupFolder(path, console)).filter(folder -> Files.exists(folder.ofMain()));
    }

    Path ofMain() {
        return path.resolve("cluster" + ENDING);
    }

    Path ofShard(String group) {
        return path.resolve(group + ENDING);
    }

    /** Returns the files of all groups that the folder has. */
    List<Path> files() {
        try (Stream<Path> all = Files.list(path)) {
            return all.filter(file -> file.toString().endsWith(ENDING)).toList();
        } catch (IOException e) {
            throw new StorageException("cannot read " + path, e);
        }
    }

    static Sharding shardingIn(Backup.Summary summary) {
        return summary.configuration()
                .map(members -> members.decisions().sharding())
                .orElse(Sharding.NONE);
    }

    /**
     * Saves all groups. The folder gets its name when it is complete, so that no job takes a part for a backup.
     */
    void save(BackupSource.HasShards groups, Function<String, BackupOutput.Source> sources) {
        Path draft = path.resolveSibling(path.getFileName() + ".draft");
        if (Files.exists(draft)) {
            throw new Failure(
                    ClientExitCode.UNSAFE, draft + " is an incomplete backup", "remove it, or choose another name");
        }
        List<Backup.Summary> saved = new BackupFolder(draft, console).fill(groups, sources);
        try {
            Files.move(draft, path);
            new FileDisk(path.toAbsolutePath().getParent()).forceDir("");
        } catch (IOException e) {
            throw new StorageException("cannot give the folder " + draft + " its name", e);
        }
        console.print(answer(saved));
    }

    /** A shard that cannot be reached does not keep the others from being saved. */
    private List<Backup.Summary> saveShards(List<String> shards, Function<String, BackupOutput.Source> sources) {
        List<Backup.Summary> saved = new ArrayList<>();
        List<String> failed = new ArrayList<>();
        for (String group : shards) {
            try {
                saved.add(
                        BackupOutput.save(sources.apply(group), BackupFile.toWrite(ofShard(group)), console.output()));
            } catch (Failure failure) {
                failed.add(group);
                remarkUnless(failed.size() > ShardSummary.FEW, group + ": " + failure.getMessage());
            }
        }
        remarkUnless(
                failed.size() <= ShardSummary.FEW,
                "not saved: " + ShardSummary.names(failed) + "; client.sh diagnose says why");
        return saved;
    }

    private void remarkUnless(boolean isOmitted, String remark) {
        if (!isOmitted) {
            console.output().remark(remark);
        }
    }

    private List<Backup.Summary> fill(BackupSource.HasShards groups, Function<String, BackupOutput.Source> sources) {
        List<Backup.Summary> saved = saveShards(groups.shards(), sources);
        saved.add(0, BackupOutput.save(sources.apply(groups.main()), BackupFile.toWrite(ofMain()), console.output()));
        Set<String> listed = shardingIn(saved.get(0)).shards().keySet();
        List<String> missing = Stream.concat(listed.stream(), groups.shards().stream())
                .distinct()
                .filter(group -> !listed.contains(group) || !Files.exists(ofShard(group)))
                .toList();
        if (!missing.isEmpty()) {
            throw lacks(missing, ClientExitCode.UNAVAILABLE).alsoHinting("then take .draft off the folder's name");
        }
        return saved;
    }

    /** Reads every byte of all files, and returns their summaries, that of the main group first. */
    List<Backup.Summary> check() {
        Backup.Summary main = new BackupInput(ofMain(), console).check();
        Set<String> groups = shardingIn(main).shards().keySet();
        if (groups.isEmpty()) {
            throw new Failure(
                    ClientExitCode.CORRUPTION,
                    ofMain() + " does not say which shards there are",
                    "copy that file from an older backup");
        }
        List<String> missing =
                groups.stream().filter(group -> !Files.exists(ofShard(group))).toList();
        if (!missing.isEmpty()) {
            throw lacks(missing, ClientExitCode.CORRUPTION);
        }
        return Stream.concat(
                        Stream.of(main),
                        groups.stream().map(group -> check(group, main.head().cluster())))
                .toList();
    }

    private Backup.Summary check(String group, String cluster) {
        Backup.Summary summary = new BackupInput(ofShard(group), console).check();
        if (!summary.head().group().equals(group) || !summary.head().cluster().equals(cluster)) {
            throw new Failure(
                    ClientExitCode.CORRUPTION,
                    ofShard(group) + " has " + summary.head().group() + " of cluster "
                            + summary.head().cluster(),
                    "put the backup of " + group + " of cluster " + cluster + " in its place");
        }
        return summary;
    }

    private Failure lacks(List<String> groups, ClientExitCode code) {
        return new Failure(
                code,
                "the backup in " + path + " lacks " + String.join(", ", groups),
                "add each: client.sh --group " + groups.get(0) + " backup save " + ofShard(groups.get(0))
                        + ", or copy it from an older backup");
    }

    Answer answer(List<Backup.Summary> summaries) {
        record Group(String group, long bytes, long lastIndex) {}
        record Fields(String folder, String cluster, List<Group> groups) {}
        List<Group> groups = summaries.stream()
                .map(one -> new Group(
                        one.head().group(), one.bytes(), one.head().last().index()))
                .toList();
        TextTable table = new TextTable("GROUP", "BYTES", "LAST");
        groups.forEach(one -> table.row(one.group(), one.bytes(), one.lastIndex()));
        String cluster = summaries.get(0).head().cluster();
        return Answer.of(
                new Fields(path.toString(), cluster, groups),
                path + " has all groups of cluster " + cluster + ", intact",
                table);
    }
}
