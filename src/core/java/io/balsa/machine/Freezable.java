package io.balsa.machine;

import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/** A state machine whose state can be written while it continues to apply commands. */
public interface Freezable {

    /**
     * Captures the current state, in a time that does not depend on its size.
     *
     * @return a function that writes that state in the format of {@link StateMachine#snapshot}. It may be called later
     *     and on any thread, and throws {@link UncheckedIOException} when the stream fails. It is called
     *     once, before the state is captured again
     */
    Consumer<OutputStream> freeze();
}
