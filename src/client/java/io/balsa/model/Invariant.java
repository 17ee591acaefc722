package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Locale;

/**
 * Checks of conditions that must always hold. A violation is a bug in this program, so the process ends instead of
 * continuing.
 *
 * <p>After a restart the server recovers its state from disk. It never continues with an empty memory.
 */
@InternalApi
public final class Invariant {
    private Invariant() {}

    /** Thrown when an invariant is violated. Only the actor system's guardian handles it, by ending the process. */
    public static final class Violated extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        Violated(String message) {
            super(message);
        }
    }

    /**
     * @throws Violated unless {@code holds}
     */
    public static void check(boolean holds, String rule) {
        if (!holds) {
            throw new Violated(rule);
        }
    }

    /**
     * The same as {@link #check(boolean, String)}, but formats the message only when it is needed.
     *
     * @throws Violated unless {@code holds}
     */
    public static void check(boolean holds, String rule, Object first, Object second) {
        if (!holds) {
            throw new Violated(String.format(Locale.ROOT, rule, first, second));
        }
    }
}
