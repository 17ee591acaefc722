package io.balsa.http.tunnel;

import io.balsa.client.tunnel.Frame;

/** Takes the frames for one channel of a tunnel. Thread-safe. */
interface FrameSink {
    /** Queues a frame. Returns false if there was no room for it, so that a failure was queued in its place. */
    boolean send(Frame frame);

    /**
     * Queues a frame that the client has not asked for. Returns false, and queues nothing, if the client has fallen
     * behind or is gone.
     */
    boolean offer(Frame frame);
}
