package io.balsa.typed;

import io.balsa.typed.protocol.CutShort;

/**
 * A stashed command received its timeout reply before its wait was over. Only a client
 * {@linkplain TypedClient#withStrictWaits with strict waits} gets this exception. The command was applied up to the
 * point where it was stashed, and never runs again.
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
