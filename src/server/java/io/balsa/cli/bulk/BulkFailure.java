package io.balsa.cli.bulk;

import io.balsa.InternalApi;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Why an export or import failed, and what to try next. */
@InternalApi
public final class BulkFailure extends RuntimeException {
    private final Kind kind;
    private final String hint;

    /** The kind of a failure. Each kind has its own exit code. */
    public enum Kind {
        /** The input or the options are wrong. */
        USAGE,
        /** Another client has written a key meanwhile. */
        OVERTAKEN,
        /** The verb would lose a value, a file or an expiry. */
        UNSAFE,
        DISK_FAILED
    }

    /**
     * @param message one line, without a full stop
     * @param hint the next command to try, or the next thing to look at
     */
    BulkFailure(Kind kind, String message, String hint) {
        super(message, null, false, false);
        this.kind = kind;
        this.hint = hint;
    }

    /** Returns the failure for a mistake in the input, which is found before anything is written. */
    static BulkFailure badInput(String message, String hint) {
        return new BulkFailure(Kind.USAGE, message + "; nothing was imported", hint);
    }

    static BulkFailure ofDisk(String message, IOException cause, String hint) {
        return new BulkFailure(Kind.DISK_FAILED, message + ": " + reason(cause), hint);
    }

    /** Two exceptions of files have only a path as their message. */
    private static String reason(IOException cause) {
        if (cause instanceof NoSuchFileException) {
            return "there is no such file or folder";
        }
        return cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
    }

    public Kind kind() {
        return kind;
    }

    public String hint() {
        return hint;
    }
}
