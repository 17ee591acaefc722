package io.balsa.machine.context;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.storage.Disk;
import io.balsa.store.Engine;
import java.time.Duration;

/**
 * The dependencies of an applier for state on disk.
 *
 * @param heapQuota this server's {@code raft.quota}; 0 for none
 * @param fullRetry interval between attempts on a full disk
 */
@InternalApi
public record DiskParts(
        Disk disk, Engine.Provider engines, Settings.Store settings, long heapQuota, Duration fullRetry) {
    public static DiskParts of(Disk disk, Engine.Provider engines, Settings all) {
        return new DiskParts(
                disk,
                engines,
                all.store(),
                all.replica().quotaBytes(),
                all.storage().fullRetry());
    }
}
