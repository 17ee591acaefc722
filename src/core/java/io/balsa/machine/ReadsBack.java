package io.balsa.machine;

import io.balsa.InternalApi;
import java.util.Optional;
import java.util.function.Supplier;

/** A state machine that can try whether its state would come back from a snapshot. */
@InternalApi
public interface ReadsBack {

    /**
     * Captures the current state, in a time that does not depend on its size.
     *
     * @return a function for any thread that writes and reads that state, and says what is lost; empty when nothing is
     */
    Supplier<Optional<String>> captureReadBack();
}
