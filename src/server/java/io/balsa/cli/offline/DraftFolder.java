package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.model.NodeId;
import io.balsa.storage.Disk;
import io.balsa.storage.FileDisk;
import io.balsa.storage.FolderOwner;
import io.balsa.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * A new data folder under a temporary name. It gets its own name when it is complete, so that no node can start on an
 * incomplete one.
 */
final class DraftFolder {
    private final Path target;
    private final Path draft;

    private DraftFolder(Path target) {
        this.target = target;
        this.draft = target.resolveSibling(target.getFileName() + ".draft");
    }

    /**
     * Returns a draft of a node's data folder.
     *
     * @param typed the data folder itself, or {@code raft.data-dir}
     * @throws Failure when the folder or a draft of it has files already
     */
    static DraftFolder at(Path typed, NodeId node, String group) {
        Path whole = typed.toAbsolutePath().normalize();
        Path inside = Path.of(node.name(), group);
        DraftFolder folder = new DraftFolder(real(whole.endsWith(inside) ? whole : whole.resolve(inside)));
        requireEmpty(folder.target, "choose another folder, or move this one away");
        requireEmpty(folder.draft, "a restore was interrupted; remove it");
        return folder;
    }

    /** Returns the draft for a shard, beside the folder that {@link #at} gives to the main group. */
    static DraftFolder beside(Path typed, NodeId node, String main, String group) {
        Path whole = typed.toAbsolutePath().normalize();
        return at(whole.endsWith(Path.of(node.name(), main)) ? whole.resolveSibling(group) : whole, node, group);
    }

    /** Creates the draft, for the owner of the empty folder that it will replace, or else of its parent. */
    Disk disk() {
        try {
            FolderOwner.makeFolder(draft);
        } catch (IOException e) {
            throw new StorageException("cannot create the folder " + draft, e);
        }
        if (Files.exists(target)) {
            FolderOwner.copy(target, draft);
        }
        return new FileDisk(draft);
    }

    /** Renames the draft to its own name, and syncs the rename. */
    void publish() {
        try {
            Files.deleteIfExists(target);
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
            new FileDisk(target.getParent()).forceDir("");
        } catch (IOException e) {
            throw new StorageException("cannot give the folder " + draft + " its name", e);
        }
    }

    /** Resolves links, so that a link to a folder on another disk is kept. */
    private static Path real(Path folder) {
        try {
            return Files.exists(folder) ? folder.toRealPath() : folder;
        } catch (IOException e) {
            throw new StorageException("cannot look at the folder " + folder, e);
        }
    }

    private static void requireEmpty(Path folder, String hint) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            if (files.findAny().isPresent()) {
                throw new Failure(ClientExitCode.UNSAFE, "the folder " + folder + " is not empty", hint);
            }
        } catch (IOException e) {
            throw new StorageException("cannot look into the folder " + folder, e);
        }
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
