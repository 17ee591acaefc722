package io.balsa.machine;

import java.io.IOException;
import java.io.InputStream;

/**
 * A state machine whose rules can change in a rolling upgrade. Versions count from 1, and every other machine runs
 * version 1.
 *
 * <p>A cluster runs one version of a machine, and its log says which. A new log begins with the oldest version of its
 * first leader. When all members have said that they support a newer one, the leader appends an entry, and every
 * replica calls {@link #upgrade} there. A cluster never goes back. A node refuses to start, or ends, when its log or
 * snapshot has a version that its machine does not support.
 *
 * <p>While a machine runs a version, it must do exactly what all earlier code did for that version: the same replies,
 * also to commands that only a later version knows, and the same snapshots.
 */
public interface Versioned extends StateMachine {

    /** Returns the oldest version that this code supports, from 1 on. A new object runs it, with an empty state. */
    int oldestVersion();

    /** Returns the newest version that this code supports. It supports all from the oldest to this one. */
    int newestVersion();

    /**
     * Migrates the state, and runs the next version from now on. It must be as deterministic as {@link #apply}, and
     * an exception stops the node.
     *
     * @param version one more than the version that ran before
     */
    void upgrade(int version);

    /**
     * Does what {@link StateMachine#restore} does, and runs the version of the snapshot from now on.
     *
     * @param version that ran when the snapshot was written
     */
    void restore(int version, InputStream in) throws IOException;

    /** Restores a snapshot of the newest version. Not called by the host. */
    @Override
    default void restore(InputStream in) throws IOException {
        restore(newestVersion(), in);
    }
}
