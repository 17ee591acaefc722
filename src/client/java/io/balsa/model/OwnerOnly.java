package io.balsa.model;

import io.balsa.InternalApi;
import java.nio.file.FileSystems;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The permissions of new files and folders that contain keys and values: only their owner may read them. On file
 * systems without POSIX permissions the defaults apply.
 */
@InternalApi
public final class OwnerOnly {
    private static final boolean POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    private static final FileAttribute<?>[] FILE = attributes("rw-------");
    private static final FileAttribute<?>[] FOLDER = attributes("rwx------");

    private OwnerOnly() {}

    /** The attributes for a new file. */
    public static FileAttribute<?>[] file() {
        return FILE.clone();
    }

    /** The attributes for a new folder. */
    public static FileAttribute<?>[] folder() {
        return FOLDER.clone();
    }

    private static FileAttribute<?>[] attributes(String permissions) {
        return POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
