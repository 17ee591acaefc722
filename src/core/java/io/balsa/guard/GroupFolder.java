package io.balsa.guard;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageIdentity;
import io.balsa.storage.offline.FolderCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The data folder of one group of a node, as the checks before a start see it.
 *
 * @param group the main group, or a shard
 */
@InternalApi
public record GroupFolder(Settings node, String group, Path path) {
    public static GroupFolder of(Settings node, String group) {
        return new GroupFolder(
                node,
                group,
                group.equals(node.group()) ? node.dataDir() : node.dataDir().resolveSibling(group));
    }

    public boolean isShard() {
        return !group.equals(node.group());
    }

    /** Returns whether any server has used the folder. */
    public boolean hasData() {
        return Files.exists(path.resolve(StorageIdentity.FILE));
    }

    /** Returns whether the folder has the data of this node and group. */
    public boolean isOwn() {
        if (!hasData()) {
            return false;
        }
        try {
            StorageIdentity found = StorageIdentity.read(readOnly());
            return found.nodeId().equals(node.nodeId())
                    && found.clusterId().equals(node.clusterId())
                    && found.group().equals(group);
        } catch (IOException | CorruptionException | FolderRefusedException unreadable) {
            return false;
        }
    }

    /** Returns whether its server waits for the log of others, and has no entry yet. Reads the whole log. */
    boolean awaitsFirstEntry() {
        if (!isShard() && !node.membership().join()) {
            return false;
        }
        try (FolderCheck log = FolderCheck.of(readOnly())) {
            return log.last().index() == 0;
        } catch (StorageException | CorruptionException unreadable) {
            return false;
        }
    }

    public Disk readOnly() {
        return FileDisk.readOnly(path);
    }

    /** Returns a refusal that says which folder it is about, unless that is the main group's. */
    public FolderRefusedException naming(FolderRefusedException refused) {
        return isShard() ? new FolderRefusedException(path.toAbsolutePath() + ": " + refused.getMessage()) : refused;
    }
}
