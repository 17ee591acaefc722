package io.balsa.history;

/** A client of the long run was told something that {@code guarantees.md} rules out. */
public final class BrokenPromise extends AssertionError {
    private static final long serialVersionUID = 1L;

    public BrokenPromise(String promise, String seen) {
        super(promise + ": " + seen);
    }
}
