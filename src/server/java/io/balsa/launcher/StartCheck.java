package io.balsa.launcher;

import io.balsa.config.Settings;
import io.balsa.guard.GroupFolder;
import io.balsa.machine.version.ReplayTrial;
import io.balsa.machine.version.SupportedVersions;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.ShardSet;
import io.balsa.node.MachineGuard;
import io.balsa.shard.StoredShards;
import io.balsa.storage.AppliedFile;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageException;
import io.balsa.storage.offline.CopyOnWriteDisk;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Does for {@code --check} what a start does with the folders of all groups, without a change and without a lock. */
record StartCheck(NodeMachines machines, Consumer<String> warnings) {
    private static final int ATTEMPTS = 5;

    /** Throws what a start would. */
    void run() throws IOException {
        Settings node = machines.node();
        StoredShards shards = StoredShards.of(machines.shards());
        GroupFolder main = GroupFolder.of(node, node.group());
        machines.main().require(main, Optional.empty());
        Optional<Decisions> decisions = read(main, machines.main());
        machines.main().judgeTypes(main, decisions).forEach(warnings);
        decisions.ifPresent(newest -> shards.requireDeclared(newest.sharding(), List.of()));
        for (ShardSet set : machines.shards().declared().sets()) {
            for (String group : set.groups()) {
                check(shards, set, GroupFolder.of(node, group));
            }
        }
    }

    private void check(StoredShards shards, ShardSet set, GroupFolder folder) throws IOException {
        try {
            MachineGuard guard = machines.guardOf(set);
            Optional<Decisions> decisions = read(folder, guard);
            shards.check(set, folder.group());
            if (decisions.isPresent()) {
                guard.judgeTypes(folder, decisions)
                        .forEach(warning -> warnings.accept(folder.group() + ": " + warning));
            }
        } catch (FolderRefusedException refused) {
            throw folder.naming(refused);
        }
    }

    /**
     * Reads the log and the snapshot, and returns the newest decisions. The writes of a running node can look like
     * damage, but in another place each time.
     */
    private Optional<Decisions> read(GroupFolder folder, MachineGuard guard) {
        Set<String> problems = new HashSet<>();
        while (problems.size() < ATTEMPTS) {
            try {
                return folder.hasData() ? readOnce(folder, guard) : Optional.empty();
            } catch (CorruptionException | StorageException unreadable) {
                requireNew(unreadable, problems, folder);
            }
        }
        warnings.accept(
                "warning: the log in " + folder.path() + " changes too fast to be checked; stop the node first");
        return Optional.empty();
    }

    private void requireNew(RuntimeException problem, Set<String> earlier, GroupFolder folder) {
        if (!earlier.add(problem.getMessage())) {
            warnings.accept(folder.path().toAbsolutePath() + " cannot be read:");
            throw problem;
        }
    }

    private static Optional<Decisions> readOnce(GroupFolder folder, MachineGuard guard) {
        try (FolderCheck log = FolderCheck.of(folder.readOnly())) {
            log.identity()
                    .checkBelongsTo(
                            folder.node().clusterId(),
                            folder.group(),
                            folder.node().nodeId());
            log.replayedConfigurations()
                    .map(Configuration::decisions)
                    .forEach(SupportedVersions.of(guard.all())::require);
            tryReplay(folder, log, guard);
            return log.configuration().map(newest -> newest.getValue().decisions());
        }
    }

    private static void tryReplay(GroupFolder folder, FolderCheck log, MachineGuard guard) {
        AppliedFile applied = new ReplicaFiles(new CopyOnWriteDisk(folder.readOnly()))
                .openApplied(log.last().index());
        try {
            Optional<Configuration> first = log.snapshot().map(found -> found.members());
            long from = log.snapshot().map(found -> found.last().index()).orElse(0L) + 1;
            log.forEach(
                    from,
                    Long.MAX_VALUE,
                    new ReplayTrial(
                            guard.all(),
                            applied,
                            first,
                            log.configuration()
                                    .map(newest -> newest.getValue().decisions().skipped())
                                    .orElse(List.of())));
        } finally {
            applied.close();
        }
    }
}
