package io.balsa.dispatch;

import io.balsa.InternalApi;

/** Lets code that is about to wait for a disk tell the pool of its thread. */
@InternalApi
public final class BlockingCall {
    private BlockingCall() {}

    /** In the pool of the shards' journals, another thread takes this one's place until its task ends. */
    public static void announce() {
        GrowingPool.beforeBlocking();
    }
}
