package io.balsa.protocol;

import io.balsa.InternalApi;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The largest message that may be sent to another process. Artery drops a larger one without telling either side, so
 * the sender checks first. Messages within one process have no limit.
 *
 * @param bytes the largest content of a message
 */
@InternalApi
public record FrameLimit(long bytes) {
    private static final String LARGE_FRAME = "pekko.remote.artery.advanced.maximum-large-frame-size";

    /** Generous estimate of what a message needs besides its content: paths, class names, numbers. */
    private static final long ENVELOPE = 16 * 1024;

    /** The limit of the connections for large messages. */
    public static FrameLimit of(ActorSystem<?> system) {
        return new FrameLimit(system.settings().config().getBytes(LARGE_FRAME) - ENVELOPE);
    }

    /** Whether a message with {@code size} bytes of content can be delivered to the receiver. */
    public boolean allows(long size, ActorRef<?> receiver) {
        return size <= bytes || !receiver.path().address().hasGlobalScope();
    }
}
