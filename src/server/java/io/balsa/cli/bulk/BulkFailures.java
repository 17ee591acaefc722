package io.balsa.cli.bulk;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** The failures that several steps of an export or import have in common. */
final class BulkFailures {
    private BulkFailures() {}

    /** Returns the failure for a mistake in the input, which is found before anything is written. */
    static Failure badInput(String message, String hint) {
        return Failure.usage(message + "; nothing was imported", hint);
    }

    static Failure ofDisk(String message, IOException cause, String hint) {
        return new Failure(ClientExitCode.STORAGE_FAILED, message + ": " + reason(cause), hint);
    }

    /** Two exceptions of files have only a path as their message. */
    private static String reason(IOException cause) {
        if (cause instanceof NoSuchFileException) {
            return "there is no such file or folder";
        }
        return cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
    }
}
