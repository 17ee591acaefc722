package io.balsa.model;

import io.balsa.InternalApi;

/**
 * How large the state on disk may grow: what one member allows, or what a leader has decided for all.
 *
 * @param bytes the limit for the keys and values; 0 for none
 * @param keyValues whether the key-value store counts towards it, and not towards the quota of the heap
 */
@InternalApi
public record DiskQuota(long bytes, boolean keyValues) {
    /** That of a member or a cluster without state on disk. */
    public static final DiskQuota NONE = new DiskQuota(0, false);
}
