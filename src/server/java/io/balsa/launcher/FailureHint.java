package io.balsa.launcher;

import io.balsa.machine.replica.PoisonCommandException;
import io.balsa.model.UnknownEntryException;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.StorageException;
import io.balsa.storage.StorageFullException;
import java.nio.file.Path;
import java.util.Optional;

/** What an operator can do when a problem with the data folder, or a poison command, has ended a node. */
final class FailureHint {
    private FailureHint() {}

    /** Returns the next step for this failure or one of its causes; empty if none is known. */
    static Optional<String> after(Throwable failure, Path folder) {
        if (isCausedBy(failure, StorageFullException.class)) {
            return Optional.of("free space in " + folder + ", then start the node again");
        }
        Optional<StorageException> ofStorage = cause(failure, StorageException.class);
        if (ofStorage.isPresent()) {
            return Optional.of("check the disk and the permissions of " + folder + ", then start the node again")
                    .filter(any -> !ofStorage.get().lacksOpenFiles());
        }
        if (cause(failure, CorruptionException.class)
                .filter(CorruptionException::isOfStore)
                .isPresent()) {
            return Optional.of("check the disk, and run client.sh log verify --data " + folder + ". If it finds no"
                    + " damage, start the node again; otherwise the only voter of a cluster needs a backup");
        }
        if (isCausedBy(failure, CorruptionException.class)) {
            return Optional.of("check the disk of " + folder + " and keep the folder: the other members refuse a node"
                    + " that comes back without its votes and its log");
        }
        if (isCausedBy(failure, UnknownEntryException.class)) {
            return Optional.of(
                    "start the newest version of Balsa that any member runs; nothing in " + folder + " is lost");
        }
        return Optional.empty();
    }

    /** Returns the failure of a state machine on a command, which names its next step itself. */
    static Optional<PoisonCommandException> poisonIn(Throwable failure) {
        return cause(failure, PoisonCommandException.class);
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Throwable> kind) {
        return cause(failure, kind).isPresent();
    }

    private static <T extends Throwable> Optional<T> cause(Throwable failure, Class<T> kind) {
        Throwable cause = failure;
        while (cause != null && !kind.isInstance(cause)) {
            cause = cause.getCause();
        }
        return Optional.ofNullable(kind.cast(cause));
    }
}
