package io.balsa.machine;

import java.util.function.Supplier;

/**
 * Takes back an interrupt that a state machine leaves on its thread. It would close the next file that the thread
 * uses, and could make the next command fail on this replica alone.
 */
final class Interrupts {
    private Interrupts() {}

    static void clear() {
        Thread.interrupted();
    }

    /** Returns content that leaves the thread fit to write the rest of the file. */
    static SectionFile.Content clearing(SectionFile.Content content) {
        return out -> {
            try {
                content.write(out);
            } finally {
                clear();
            }
        };
    }

    static <T> T clearedAfter(Supplier<T> call) {
        try {
            return call.get();
        } finally {
            clear();
        }
    }
}
