package io.balsa.typed;

import io.balsa.typed.protocol.CutShort;

/**
 * A stashed command has got its reply for the end of the wait, although the wait was not over. Only a client
 * {@linkplain TypedClient#withStrictWaits with strict waits} fails so. The command was applied up to its stashing, and
 * never runs again.
 */
public final class WaitCutShortException extends RuntimeException {
    private final CutShort reason;

    WaitCutShortException(CutShort reason) {
        super(reason.sentence());
        this.reason = reason;
    }

    /**
     * Returns {@code stash-full}, {@code longest-wait}, {@code disconnected}, {@code session-ended} or {@code skip}.
     * Later versions may add others.
     */
    public String reason() {
        return reason.word();
    }
}
