package io.balsa.cli.offline;

import io.balsa.cli.failure.ClientExitCode;
import io.balsa.cli.failure.Failure;
import io.balsa.show.Console;
import io.balsa.storage.CorruptionException;
import io.balsa.storage.FolderRefusedException;
import io.balsa.storage.StorageException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A verb of {@code client.sh} that works on a data folder or a backup, and asks no cluster. */
abstract class OfflineVerb implements Callable<Integer> {
    private static final String MANUAL = "see backup.md#disaster-tools";

    @Spec
    private CommandSpec spec;

    /**
     * Does the work of this verb, and prints its answer.
     *
     * @throws Failure when the verb cannot do it
     */
    abstract void run(Console console);

    @Override
    public final Integer call() {
        try {
            run((Console) spec.root().userObject());
            return 0;
        } catch (RuntimeException failure) {
            throw withHint(failure);
        }
    }

    /** Adds a hint to an exception of the storage; returns any other exception as it is. */
    private static RuntimeException withHint(RuntimeException failure) {
        if (failure instanceof CorruptionException damage && damage.isOfStore()) {
            return new Failure(
                    ClientExitCode.CORRUPTION,
                    failure.getMessage(),
                    "check the disk, and start the node: it refills itself from the leader. The only voter of a"
                            + " cluster needs a backup; see monitoring.md#a-damaged-file");
        }
        if (failure instanceof CorruptionException) {
            return new Failure(
                    ClientExitCode.CORRUPTION,
                    failure.getMessage(),
                    "check the disk, and keep the folder as it is; " + MANUAL);
        }
        if (failure instanceof FolderRefusedException) {
            return new Failure(
                    ClientExitCode.UNSAFE,
                    failure.getMessage(),
                    "stop the node if it runs; --data names its folder, as in --data data/node-1/main");
        }
        if (failure instanceof StorageException) {
            return new Failure(
                    ClientExitCode.STORAGE_FAILED,
                    failure.getMessage(),
                    "check the disk, the free space and the permissions");
        }
        return failure;
    }
}
