package io.balsa.machine.quota;

import io.balsa.InternalApi;

/**
 * How much of its quota the state on disk uses. It is the same on all servers at one index.
 *
 * @param usedBytes the size of its keys and values
 * @param quotaBytes its limit; 0 for none
 * @param movableBytes what the key-value store would count on the heap, while it counts here
 */
@InternalApi
public record StoreUsage(long usedBytes, long quotaBytes, long movableBytes) {
    public static final StoreUsage NONE = new StoreUsage(0, 0, 0);
}
