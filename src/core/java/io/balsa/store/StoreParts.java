package io.balsa.store;

import io.balsa.InternalApi;
import io.balsa.storage.Disk;
import io.balsa.storage.FilePool;
import java.util.concurrent.Executor;

/**
 * What a store on disk gets from its server.
 *
 * @param pool the files of the snapshots
 * @param memoryBytes for the engine
 * @param bufferBytes how much heap the writes may take that the engine does not have yet
 * @param executor may block
 * @param signal is run on any thread when the store has news for {@link BufferedStore#poll}
 */
@InternalApi
public record StoreParts(
        Disk disk,
        FilePool pool,
        Engine.Provider engines,
        long memoryBytes,
        long bufferBytes,
        Executor executor,
        Runnable signal) {}
