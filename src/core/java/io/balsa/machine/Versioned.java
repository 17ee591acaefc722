package io.balsa.machine;

import io.balsa.LowLevel;
import java.io.IOException;
import java.io.InputStream;

/**
 * A state machine whose rules can change in a rolling upgrade. Versions count from 1, and every other machine plays
 * version 1.
 *
 * <p>A cluster plays one version of a machine, and its log says which. A new log begins with the oldest version of its
 * first leader. When all members have said that they can play a newer one, the leader appends an entry, and every
 * replica calls {@link #upgrade} there. A cluster never goes back. A node refuses to start, or ends, when its log or
 * snapshot has a version that its machine cannot play.
 *
 * <p>While a machine plays a version, it must do exactly what all earlier code did for that version: the same replies,
 * also to commands that only a later version knows, and the same snapshots.
 */
@LowLevel
public interface Versioned extends StateMachine {

    /** Returns the oldest version that this code can play, from 1 on. A new object plays it, with an empty state. */
    int oldestVersion();

    /** Returns the newest version that this code can play. It can play all from the oldest to this one. */
    int newestVersion();

    /**
     * Migrates the state, and plays the next version from now on. It must be as deterministic as {@link #apply}, and
     * an exception ends the process.
     *
     * @param version one more than the version that was played before
     */
    void upgrade(int version);

    /**
     * Does what {@link StateMachine#restore} does, and plays the version of the snapshot from now on.
     *
     * @param version that was played when the snapshot was written
     */
    void restore(int version, InputStream in) throws IOException;

    /** Restores a snapshot of the newest version. Not called by the host. */
    @Override
    default void restore(InputStream in) throws IOException {
        restore(newestVersion(), in);
    }
}
