package io.balsa.history;

/**
 * Judges a history while it grows, with memory that does not depend on its length. A check ignores the lines that are
 * not about its keys, and throws a {@link BrokenPromise}.
 */
public interface HistoryCheck {
    /** Takes the next line. Those of one client come in their order. */
    void add(HistoryLine line);

    /** Judges what is left when the history has ended. */
    default void finish() {}
}
