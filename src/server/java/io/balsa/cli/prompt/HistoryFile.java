package io.balsa.cli.prompt;

import io.balsa.InternalApi;
import io.balsa.model.OperatingSystem;
import io.balsa.model.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/** The file with the history of the prompt. It holds keys and values, so only its owner may read it. */
@InternalApi
public final class HistoryFile {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private HistoryFile() {}

    /**
     * Returns the file, and creates it if it is missing; empty when it cannot be written or protected from other users.
     */
    public static Optional<Path> open(Path file) {
        try {
            if (!Files.exists(file)) {
                Files.createFile(file, OwnerOnly.file());
            }
            if (!Files.isRegularFile(file)) {
                return Optional.empty();
            }
            if (!OperatingSystem.isWindows()) { // there the user's folder is closed to others
                Files.setPosixFilePermissions(file, OWNER_ONLY);
            }
        } catch (IOException | UnsupportedOperationException refused) {
            return Optional.empty();
        }
        return Optional.of(file).filter(Files::isWritable);
    }
}
