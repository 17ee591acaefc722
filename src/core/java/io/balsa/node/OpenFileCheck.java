package io.balsa.node;

import io.balsa.config.BadConfigException;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.config.ShardSettings;
import io.balsa.guard.GroupFolder;
import io.balsa.model.ShardSet;
import io.balsa.storage.OpenFiles;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Refuses a start if the process may not open the files of its groups. The node would otherwise run until it opens one
 * too many.
 */
record OpenFileCheck(NodeConfig config) {
    /** The files for libraries and connections. */
    private static final int BESIDE_GROUPS = 256;

    /** Every process may open so many files for its groups. Asking for the limit would delay the start. */
    private static final int FEW = 32;

    /**
     * @param limit returns how many files the process may open
     * @throws BadConfigException when that is too few
     */
    void require(LongSupplier limit) {
        Settings node = config.settings();
        List<ShardSet> sets = ShardSettings.of(config).sets();
        int ofGroups = keptBy(GroupFolder.of(node, node.group()))
                + sets.stream().mapToInt(this::keptBy).sum();
        int needed = BESIDE_GROUPS + ofGroups;
        if (ofGroups > FEW && limit.getAsLong() < needed) {
            String key = sets.isEmpty()
                    ? "raft.data-dir"
                    : ShardSettings.SECTION + "." + sets.get(0).name();
            throw BadConfigException.of(
                    config.actorSystemConfig().getValue(key).origin(),
                    "the " + (sets.isEmpty() ? "data" : "shards") + " of this node will need about " + needed
                            + " open files, but the process may have only " + limit.getAsLong() + ": "
                            + OpenFiles.NEXT_STEP + " to " + Math.max(4096, 4 * Integer.highestOneBit(needed)));
        }
    }

    /**
     * Counts the replicas that are here, or else those of an even placement on {@code raft.peers}. That setting need
     * not list all members of a cluster that has grown.
     */
    private int keptBy(ShardSet set) {
        Settings node = config.settings();
        List<GroupFolder> stored = set.groups().stream()
                .map(group -> GroupFolder.of(node, group))
                .filter(GroupFolder::hasData)
                .toList();
        int members = Math.max(set.replicas(), node.bootstrap().members().size());
        boolean isToCome = stored.isEmpty() && !node.membership().join();
        int expected = isToCome ? (set.count() * set.replicas() + members - 1) / members : 0;
        return stored.stream().mapToInt(OpenFileCheck::keptBy).sum() + expected * OpenFiles.OF_SMALL_GROUP;
    }

    private static int keptBy(GroupFolder folder) {
        try {
            return OpenFiles.keptBy(folder.readOnly());
        } catch (IOException reportedWhenOpened) {
            return OpenFiles.OF_SMALL_GROUP;
        }
    }
}
