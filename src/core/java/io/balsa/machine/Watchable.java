package io.balsa.machine;

import java.util.function.BooleanSupplier;

/**
 * A state machine whose queries can wait for a change, such as "answer when this key is no longer what I know". A
 * client that sends a query with a time to wait gets the answer as soon as the state has changed in the way that it
 * waits for, or when the time is over.
 */
public interface Watchable extends StateMachine {

    /**
     * Returns a condition that is true as soon as the query has the answer that its client waits for. {@link #query}
     * then gives the answer.
     *
     * <p>The host asks for the condition once for each waiting query, and evaluates it again after commands have been
     * applied. There may be thousands of them, so it must be cheap. It must look at the state through this machine,
     * because {@link #restore} may replace the state meanwhile.
     */
    BooleanSupplier readyFor(byte[] query);
}
