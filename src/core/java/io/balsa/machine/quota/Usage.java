package io.balsa.machine.quota;

import io.balsa.InternalApi;
import io.balsa.model.Allotment.Resource;
import io.balsa.protocol.reply.Alarm;
import java.util.List;

/**
 * How much of its limits the replicated state uses.
 *
 * @param usedBytes the size of the state, as the quota counts it
 * @param quotaBytes its limit; 0 for none
 * @param sessions the number of open sessions
 * @param alarms the limits that are near or reached
 * @param onDisk the state on disk, which has its own quota
 */
@InternalApi
public record Usage(long usedBytes, long quotaBytes, int sessions, List<Alarm> alarms, StoreUsage onDisk) {
    public static final Usage NONE = new Usage(0, 0, 0, List.of(), StoreUsage.NONE);

    /** What the table of sessions has room for. */
    public enum Room {
        ENOUGH,
        NO_HOLDER,
        NO_SESSION
    }

    public long used(Resource resource) {
        return resource == Resource.HEAP ? usedBytes : onDisk.usedBytes();
    }
}
