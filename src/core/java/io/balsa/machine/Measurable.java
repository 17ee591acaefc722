package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import java.util.Optional;
import java.util.function.Supplier;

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

    /** How a command enlarges a state. The names are part of the format of snapshots. */
    enum Growth {
        NONE,
        /** It moves or enlarges elements, and adds none. */
        IN_PLACE,
        ELEMENTS
    }

    /**
     * What a command would do to the state.
     *
     * @param command its name in the log
     * @param addedElements the change of {@link #outerElements}
     * @param growth compares the two states, in a time that grows with them
     */
    record Trial(String command, long addedElements, Supplier<Growth> growth) {}

    /** Measures the state, in a time that grows with it. */
    Size size();

    /** Returns the number of elements in the outermost collections of the state, without visiting them. */
    long outerElements();

    /** Tries a command. Returns empty if it persists no state. */
    Optional<Trial> tryCommand(Origin origin, byte[] command);
}
