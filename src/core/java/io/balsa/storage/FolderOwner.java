package io.balsa.storage;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Gives what root creates in another user's folder to that user. Only its owner can read a file of a data folder, so a
 * tool that root runs would otherwise lock the node out.
 */
@InternalApi
public final class FolderOwner {
    private static final Integer ROOT = 0;

    private FolderOwner() {}

    /** Creates a folder and its missing parents for the owner of the nearest folder that exists. */
    public static void makeFolder(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            makeFolder(parent);
        }
        FileDisk.makeFolder(path.toAbsolutePath());
        copy(parent, path);
    }

    /** Gives a new file or folder the owner and group of a folder, if root has created it for another user. */
    public static void copy(Path folder, Path created) {
        if (!folder.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return;
        }
        try {
            Map<String, Object> owner = Files.readAttributes(folder, "unix:uid,gid");
            if (!ROOT.equals(owner.get("uid"))
                    && ROOT.equals(Files.getAttribute(created, "unix:uid", NOFOLLOW_LINKS))) {
                Files.setAttribute(created, "unix:gid", owner.get("gid"), NOFOLLOW_LINKS);
                Files.setAttribute(created, "unix:uid", owner.get("uid"), NOFOLLOW_LINKS);
            }
        } catch (IOException notAllowed) {
            return; // a node that runs as root in a container may lack the right, and can use its own files
        }
    }
}
