package io.balsa.machine;

import io.balsa.InternalApi;

/** A state machine that hands out numbers which a restore or a forced recovery must not make ambiguous. */
@InternalApi
public interface GenerationAware {
    /**
     * Sets the generation of the following commands. Every replica gets this call at the same place of the log, unless
     * it restores a snapshot of a later place. Before the first call the generation is 0.
     *
     * @param index index of the entry that begins the generation; for the generation of a snapshot, which is restored
     *     after this call, the index of its last entry
     */
    void generation(long generation, long index);
}
