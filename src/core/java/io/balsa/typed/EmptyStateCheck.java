package io.balsa.typed;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;

/** Tries the empty state of a {@link TypedMachine} before a node starts with it. */
record EmptyStateCheck<S>(Class<?> machine, Codec<S> states) {
    /**
     * Returns the state as a node would have it after a restart. So a state that cannot be read back, or a handler that
     * changes its collections, fails on the first day.
     */
    S restored(S original) {
        try {
            return states.read(new ByteArrayInputStream(bytes(original)));
        } catch (IOException e) {
            throw new IllegalArgumentException("the empty state of " + machine.getName() + " cannot be read back", e);
        }
    }

    /** A log that begins with this version must give one state, on nodes with and without the earlier versions. */
    void requireSameBeginning(S empty, S migrated) {
        if (!Arrays.equals(bytes(empty), bytes(migrated))) {
            throw new IllegalArgumentException("the empty state of " + machine.getName() + " is " + empty
                    + ", and its migration makes " + migrated + " from the empty state before: let both give the same");
        }
    }

    private byte[] bytes(S first) {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try {
            states.write(first, snapshot);
        } catch (IOException e) {
            throw new IllegalArgumentException("the empty state of " + machine.getName() + " cannot be written", e);
        }
        return snapshot.toByteArray();
    }
}
