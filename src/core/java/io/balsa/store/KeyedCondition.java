package io.balsa.store;

import io.balsa.InternalApi;
import java.util.function.BooleanSupplier;

/**
 * The condition of a waiting query that knows which keys it has read. The host need not evaluate it again until one
 * of them is written, or the generation changes.
 */
@InternalApi
public interface KeyedCondition extends BooleanSupplier {

    /**
     * Runs an action once, when something is written that the last evaluation has read.
     *
     * @return cancels that
     */
    Runnable onChange(Runnable action);
}
