package io.balsa.cli.offline;

import io.balsa.show.Console;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A verb of {@code client.sh} that works on a data folder or a backup, and asks no cluster. */
abstract class OfflineVerb implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    /**
     * Does the work of this verb, and prints its answer.
     *
     * @throws OfflineFailure when the verb cannot do it
     */
    abstract void run(Console console);

    @Override
    public final Integer call() {
        try {
            run((Console) spec.root().userObject());
            return 0;
        } catch (RuntimeException failure) {
            throw OfflineFailure.of(failure);
        }
    }
}
