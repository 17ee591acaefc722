package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.model.ShardLayout;
import io.balsa.model.ShardSet;
import io.balsa.model.Sharding;
import io.balsa.protocol.Hello;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.ReplicaFiles;
import io.balsa.storage.StorageException;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The folders of shards that a node finds at its start. */
@InternalApi
public record StoredShards(LocalShards shards, Disk mainDisk, ShardDisks disks) {
    /** Returns the folders in the file system. */
    public static StoredShards of(LocalShards shards) {
        return new StoredShards(
                shards, new FileDisk(shards.settings().dataDir()), new FileShardDisks(shards.settings()));
    }

    ShardFolder folder(String group) {
        return new ShardFolder(group, disks.open(group), mainDisk);
    }

    /** Reports the folders that are set up, and returns the names of the sets that have any folder here. */
    List<String> find(Consumer<Assignment> found) {
        List<String> stored = new ArrayList<>();
        for (ShardSet set : shards.declared().sets()) {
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
            check(set, group);
            folder(group).claim().map(ShardFolder.Claim::assignment).ifPresent(found);
            return folder(group).exists();
        } catch (IOException failed) {
            throw new ShardFailure(group, new StorageException("cannot read the folder", failed));
        } catch (CorruptionException | FolderRefusedException refused) {
            throw new ShardFailure(group, refused);
        }
    }

    /**
     * Checks that the folder of a shard, if there is one, may run as this node declares it. Changes nothing.
     *
     * @throws FolderRefusedException with the next step
     */
    public void check(ShardSet set, String group) throws IOException {
        Optional<ShardFolder.Claim> claim = folder(group).claim();
        claim.ifPresent(one -> requireInPlace(one, set, group));
        shards.declared().machines().get(set).require(group, claim.map(ShardFolder.Claim::keyValues));
    }

    /**
     * Checks this node's sets against those in the log of the main group.
     *
     * @param members what other nodes declare, as far as it is known
     * @throws FolderRefusedException when this node declares a set differently, or lacks one that it must run
     */
    public void requireDeclared(Sharding placed, Collection<Hello.DeclaredShards> members) {
        NodeId self = shards.settings().nodeId();
        for (ShardLayout layout : placed.layouts()) {
            ShardSet set = layout.set();
            Optional<ShardSet> own = shards.declared().sets().stream()
                    .filter(declared -> declared.name().equals(set.name()))
                    .findFirst();
            if (!own.map(set::equals).orElseGet(() -> layout.countOn(self) == 0)) {
                throw new FolderRefusedException("the cluster has the shards " + set + ", but " + self + " declares "
                        + own.map(ShardSet::toString).orElse("no such set") + ". Set raft.shards."
                        + declaration(set, members) + "; nothing is lost"
                        + (own.isPresent() ? "" : ". If the set was removed meanwhile, one such start is enough"));
            }
        }
    }

    private String declaration(ShardSet set, Collection<Hello.DeclaredShards> members) {
        Stream<String> recorded = set.groups().stream()
                .flatMap(group -> new ReplicaFiles(disks.open(group)).machines(ReplicaFiles.MACHINES).stream())
                .filter(line -> line.startsWith(Digests.MAIN))
                .map(line -> line.substring(Digests.MAIN.length()).strip());
        return Stream.concat(
                        recorded,
                        members.stream()
                                .flatMap(member -> member.machineOf(set).stream())
                                .map(Hello.SetMachine::type))
                .findFirst()
                .map(type -> set.name() + " { count = " + set.count() + ", replicas = " + set.replicas()
                        + ", state-machine = \"" + type + "\" }")
                .orElse(set + ", and add the state-machine that the set has run");
    }

    /** Sets the folders of a removed set aside if this node no longer declares it, so that no server can judge them. */
    void keepUndeclared(ShardSet removed) {
        if (shards.declared().sets().stream().map(ShardSet::name).noneMatch(removed.name()::equals)) {
            removed.groups().forEach(this::keep);
        }
    }

    private void keep(String group) {
        try {
            finishDeleting(group);
            if (folder(group).exists()) {
                disks.setAside(group);
            }
            warnOfKeptFolders(group);
        } catch (IOException | UncheckedIOException failed) {
            QueuedLogger.of(StoredShards.class)
                    .warn("Delete the folder of the removed shard {} by hand: {}", group, failed.toString());
        }
    }

    void warnOfKeptFolders(String group) throws IOException {
        disks.kept(group).forEach(shards.keptFolders()::add);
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
        Path folder = GroupSettings.folder(shards.settings(), group);
        if (!found.group().equals(group)
                || !found.first().containsKey(shards.settings().nodeId())) {
            throw new FolderRefusedException(folder + " has a replica of " + found.group() + " for one of "
                    + found.first().keySet() + ". Move it back to its place; nothing is lost");
        } else if (!found.set().equals(set)) {
            throw new FolderRefusedException(folder + " belongs to " + found.set() + ", but this node declares " + set
                    + ". A set cannot be changed, so declare it as before; nothing is lost");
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
                new HashMap<>(shards.settings().bootstrap().members());
        Map<NodeId, String> known = new TreeMap<>(found.first());
        shards.settings()
                .membership()
                .discovery()
                .ifPresent(numbered -> Stream.concat(known.keySet().stream(), found.order().nodes().stream())
                        .forEach(replica -> addresses.putAll(numbered.peersOf(replica))));
        addresses
                .keySet()
                .removeIf(other ->
                        !known.containsKey(other) && !found.order().nodes().contains(other));
        known.putAll(addresses);
        return new Assignment(found.set(), found.shard(), known, found.order(), found.share(), false);
    }
}
