package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;

/**
 * A state whose size the host can find out, although its state machine does not declare one. All answers depend only on
 * the replicated state, and no call changes it. A state that does declare its size counts as empty here.
 */
@InternalApi
public interface Measurable {
    /**
     * The result of a measurement.
     *
     * @param bytes an estimate of the heap that the state takes
     * @param values how many values the measurement has visited, which is its cost
     */
    record Size(long bytes, long values) {
        public static final Size NONE = new Size(0, 0);
    }

    /** Measures the state, in a time that grows with it. */
    Size size();

    /** Returns the number of elements in the outermost collections of the state, without visiting them. */
    long outerElements();

    /**
     * Tries a command, and returns whether it would enlarge the state.
     *
     * @param mayChange whether the command may move or enlarge elements, if it adds none
     */
    boolean wouldGrow(Origin origin, byte[] command, boolean mayChange);
}
