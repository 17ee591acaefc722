package io.balsa.machine.replica;

/** Creates the failure of a state machine for tests in other packages. */
public final class PoisonCommandExamples {
    private PoisonCommandExamples() {}

    /** Returns the failure of the machine {@code orders}. */
    public static PoisonCommandException at(long index, Throwable cause) {
        return new PoisonCommandException("main", index, "orders", cause);
    }
}
