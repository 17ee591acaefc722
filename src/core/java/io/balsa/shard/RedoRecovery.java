package io.balsa.shard;

import io.balsa.storage.CorruptionException;
import io.balsa.storage.Disk;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.RedoLog;
import io.balsa.storage.RedoReplay;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageIdentity;
import io.balsa.threads.QueuedLogger;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;

/**
 * Completes every folder that a crash has left depending on the node's redo log, before any shard starts. This includes
 * folders that were set aside, and those of sets that the node no longer declares.
 *
 * @param folder the name of the redo log's folder
 * @param declared the shards whose damage ends the start
 */
record RedoRecovery(ShardDisks disks, String folder, List<String> declared) {
    /** Deletes the redo log afterwards, unless a folder may still need it. */
    void run() {
        Disk redo = disks.open(folder);
        try {
            if (RedoLog.isIn(redo)) {
                replay(redo);
            }
        } catch (IOException failed) {
            throw new StorageException("cannot replay the redo log in " + redo, failed);
        }
    }

    private void replay(Disk redo) throws IOException {
        Disk.Lock lock = redo.lock();
        try (lock) {
            RedoReplay replay = new RedoReplay(redo, folder);
            List<String> open = new ArrayList<>(disks.folders());
            List<String> absent =
                    declared.stream().filter(group -> !open.contains(group)).toList();
            open.removeIf(name -> complete(name, replay));
            replay.tornTail()
                    .ifPresent(cut -> QueuedLogger.of(RedoRecovery.class).warn("{}", cut));
            open.addAll(replay.unreplayed(absent));
            if (!open.isEmpty() && redo.exists(RedoLog.FILE)) {
                QueuedLogger.of(RedoRecovery.class)
                        .warn(
                                "The folders {} are missing, empty or unreadable, and may need the redo log. It"
                                        + " stays as {} in {}; delete it when they are back or replaced, or if they"
                                        + " have moved to other nodes",
                                open,
                                replay.keep(),
                                redo);
            }
            replay.finish();
        }
    }

    /** Returns false if the folder may still need the redo log. An empty one may be a volume that is not mounted. */
    private boolean complete(String name, RedoReplay replay) {
        try {
            Disk disk = disks.open(name);
            replay.completeIfMarked(disk);
            return !declared.contains(name) || disk.exists(StorageIdentity.FILE);
        } catch (IOException failed) {
            return requireUnused(name, new StorageException("cannot replay the redo log", failed));
        } catch (CorruptionException | FolderRefusedException refused) {
            return requireUnused(name, refused);
        } catch (InvalidPathException notOfBalsa) {
            return true;
        }
    }

    /** A damaged folder that an operator has moved aside must not keep the node from starting. */
    private boolean requireUnused(String name, RuntimeException failure) {
        if (declared.contains(name)) {
            throw new ShardFailure(name, failure);
        }
        return false;
    }
}
