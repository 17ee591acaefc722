package io.balsa.cli.offline;

import io.balsa.InternalApi;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;

/** Why a verb for data folders failed, and what to try next. */
@InternalApi
public final class OfflineFailure extends RuntimeException {
    private static final String MANUAL = "see Disaster tools in backup.md";

    private final Kind kind;
    private final String hint;

    /** The kind of a failure. Each kind has its own exit code. */
    public enum Kind {
        USAGE,
        UNAVAILABLE,
        CORRUPT,
        UNSAFE,
        DISK_FAILED
    }

    /**
     * @param message one line, without a full stop
     * @param hint the next command to try, or the next thing to look at
     */
    OfflineFailure(Kind kind, String message, String hint) {
        super(message, null, false, false);
        this.kind = kind;
        this.hint = hint;
    }

    static OfflineFailure usage(String message, String hint) {
        return new OfflineFailure(Kind.USAGE, message, hint);
    }

    /** Adds a hint to an exception of the storage; returns any other exception as it is. */
    static RuntimeException of(RuntimeException failure) {
        if (failure instanceof CorruptionException damage && damage.isOfStore()) {
            return new OfflineFailure(
                    Kind.CORRUPT,
                    failure.getMessage(),
                    "check the disk, and start the node: it refills itself from the leader. The only voter of a"
                            + " cluster needs a backup; see A damaged file in monitoring.md");
        }
        if (failure instanceof CorruptionException) {
            return new OfflineFailure(
                    Kind.CORRUPT, failure.getMessage(), "check the disk, and keep the folder as it is; " + MANUAL);
        }
        if (failure instanceof FolderRefusedException) {
            return new OfflineFailure(
                    Kind.UNSAFE,
                    failure.getMessage(),
                    "stop the node if it runs; --data names its folder, as in --data data/node-1/main");
        }
        if (failure instanceof StorageException) {
            return new OfflineFailure(
                    Kind.DISK_FAILED, failure.getMessage(), "check the disk, the free space and the permissions");
        }
        return failure;
    }

    public Kind kind() {
        return kind;
    }

    public String hint() {
        return hint;
    }
}
