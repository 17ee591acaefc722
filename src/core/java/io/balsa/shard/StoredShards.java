package io.balsa.shard;

import io.balsa.model.NodeId;
import io.balsa.model.ShardSet;
import io.balsa.role.Environment;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The folders of shards that a node finds at its start. */
record StoredShards(Environment node, NodeShards declared, ShardDisks disks) {
    ShardFolder folder(String group) {
        return new ShardFolder(group, disks.open(group), node.disk());
    }

    /** Reports the folders that are set up, and returns the names of the sets that have any folder here. */
    List<String> find(Consumer<Assignment> found) {
        List<String> stored = new ArrayList<>();
        for (ShardSet set : declared.sets()) {
            boolean any = false;
            for (String group : set.groups()) {
                any |= find(set, group, found);
            }
            if (any) {
                stored.add(set.name());
            }
        }
        return stored;
    }

    private boolean find(ShardSet set, String group, Consumer<Assignment> found) {
        try {
            finishDeleting(group);
            warnOfKeptFolders(group);
            Optional<ShardFolder.Claim> claim = folder(group).claim();
            claim.ifPresent(one -> requireInPlace(one, set, group));
            claim.map(ShardFolder.Claim::assignment).ifPresent(found);
            return folder(group).exists();
        } catch (IOException failed) {
            throw new ShardFailure(group, new StorageException("cannot read the folder", failed));
        } catch (CorruptionException damaged) {
            throw new ShardFailure(group, damaged);
        }
    }

    void warnOfKeptFolders(String group) throws IOException {
        for (Path folder : disks.kept(group)) {
            QueuedLogger.of(StoredShards.class)
                    .warn(
                            "{} is an old replica with entries that its shard may lack. Delete it, unless other"
                                    + " replicas were set back to old copies;"
                                    + " see shards.md#a-folder-stays-after-a-move",
                            folder);
        }
    }

    private void finishDeleting(String group) {
        try {
            disks.finishDeleting(group);
        } catch (IOException | UncheckedIOException failed) {
            QueuedLogger.of(StoredShards.class)
                    .warn("Delete the rest of an old replica of {} by hand: {}", group, failed.toString());
        }
    }

    private void requireInPlace(ShardFolder.Claim claim, ShardSet set, String group) {
        Assignment found = claim.assignment();
        Path folder = GroupSettings.folder(node.settings(), group);
        if (!found.group().equals(group)
                || !found.first().containsKey(node.settings().nodeId())) {
            throw new FolderRefusedException(folder + " has a replica of " + found.group() + " for one of "
                    + found.first().keySet() + ". Move it back to its place; nothing is lost");
        } else if (!found.set().equals(set)) {
            throw new FolderRefusedException(folder + " belongs to " + found.set() + ", but this node declares " + set
                    + ". A set cannot be changed, so declare it as before; nothing is lost");
        } else if (claim.keyValues() != declared.keyValues().contains(set)) {
            throw new FolderRefusedException(folder + " has run " + (claim.keyValues() ? "" : "another machine than ")
                    + "the key-value store. Give the set " + set.name()
                    + " its old state machine back; nothing is lost");
        }
    }

    /**
     * A shard that has begun takes the addresses of the settings, because an operator changes them there when all
     * nodes have moved. Before that, its founders must agree on the addresses.
     */
    Assignment atConfiguredAddresses(Assignment found) throws IOException {
        if (!folder(found.group()).hasCommitted()) {
            return found;
        }
        Map<NodeId, String> addresses =
                new HashMap<>(node.settings().bootstrap().members());
        Map<NodeId, String> known = new TreeMap<>(found.first());
        node.settings().membership().discovery().ifPresent(numbered -> Stream.concat(
                        known.keySet().stream(), found.order().nodes().stream())
                .forEach(replica -> addresses.putAll(numbered.peersOf(replica))));
        addresses
                .keySet()
                .removeIf(other ->
                        !known.containsKey(other) && !found.order().nodes().contains(other));
        known.putAll(addresses);
        return new Assignment(found.set(), found.shard(), known, found.order(), found.share(), false);
    }
}
