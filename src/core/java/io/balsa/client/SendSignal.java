package io.balsa.client;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The message that makes a {@link RaftClient} send its waiting requests. At most one is in its mailbox, so an answer
 * and the command that its callback submits cost one message together. Any thread may raise it.
 */
final class SendSignal {
    private final AtomicBoolean raised = new AtomicBoolean();
    private final Runnable tell;

    /**
     * @param tell puts the message into the client's mailbox
     */
    SendSignal(Runnable tell) {
        this.tell = tell;
    }

    void raise() {
        if (raised.compareAndSet(false, true)) {
            tell.run();
        }
    }

    /** The client calls this before it looks for requests, so that a later request raises the signal again. */
    void clear() {
        raised.set(false);
    }
}
