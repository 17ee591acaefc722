package io.balsa.machine;

import io.balsa.InternalApi;

/** A state machine that keeps something besides its replicated state, and keeps less of it under a small quota. */
@InternalApi
public interface QuotaAware {

    /** Sets the limit for the heap that the machine uses besides its replicated state, in bytes. */
    void limitCache(long bytes);
}
