package io.balsa.machine.quota;

import io.balsa.machine.quota.Usage.Room;
import io.balsa.model.ByteSize;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.RefusedCommand;
import java.util.ArrayList;
import java.util.List;

/** Makes the {@link Usage} after each batch of entries. Allocates only what has changed since the last one. */
final class UsageReport {
    private static final int WARNING_PERCENT = 80;

    private static final String MORE_ON_DISK =
            "delete keys or data of your own state machine, start or remove a reader of events that is behind, or"
                    + " restart every node with a larger disk or a larger raft.store.quota";

    private static final Alarm HOLDERS = new Alarm(
            Alarm.SESSIONS_FULL,
            true,
            "so many sessions hold a lock, wait for one or have a value that ends with them, that no other session"
                    + " may begin to",
            RefusedCommand.Cause.SESSIONS_FULL.nextStep());

    private static final Alarm NO_SESSION = new Alarm(
            Alarm.SESSIONS_FULL,
            true,
            "all sessions hold something, so no client can open one, and clients without one cannot write",
            RefusedCommand.Cause.SESSIONS_FULL.nextStep());

    private Usage last = Usage.NONE;
    private long lastPercent;
    private Room lastRoom = Room.ENOUGH;

    Usage of(long used, long limit, int sessions, Room room, StoreUsage onDisk) {
        long percent = percent(used, limit);
        boolean sameOnDisk =
                onDisk.quotaBytes() == last.onDisk().quotaBytes() && percent(onDisk) == percent(last.onDisk());
        boolean sameAlarms = percent == lastPercent && limit == last.quotaBytes() && room == lastRoom && sameOnDisk;
        if (!sameAlarms || used != last.usedBytes() || sessions != last.sessions() || !onDisk.equals(last.onDisk())) {
            List<Alarm> alarms = sameAlarms ? last.alarms() : alarms(percent, limit, room, onDisk);
            last = new Usage(used, limit, sessions, alarms, onDisk);
            lastPercent = percent;
            lastRoom = room;
        }
        return last;
    }

    private static long percent(StoreUsage onDisk) {
        return percent(onDisk.usedBytes(), onDisk.quotaBytes());
    }

    private static long percent(long used, long limit) {
        return limit == 0 ? 0 : 100 * used / limit;
    }

    private static Alarm ofQuota(String state, long percent, long limit, String nextStep) {
        boolean full = percent >= 100;
        return new Alarm(
                full ? Alarm.QUOTA_EXCEEDED : Alarm.QUOTA_WARNING,
                full,
                state + " takes " + percent + " % of its quota of " + ByteSize.rounded(limit)
                        + (full ? ", so" : "; at 100 %") + " writes that make it grow are refused",
                nextStep);
    }

    /** Of the two quotas, the one that is nearer to its limit raises the alarm. */
    private static List<Alarm> alarms(long percent, long limit, Room room, StoreUsage onDisk) {
        List<Alarm> alarms = new ArrayList<>();
        if (Math.max(percent, percent(onDisk)) >= WARNING_PERCENT) {
            alarms.add(
                    percent >= percent(onDisk)
                            ? ofQuota("the state", percent, limit, RefusedCommand.Cause.QUOTA.nextStep())
                            : ofQuota("the state on disk", percent(onDisk), onDisk.quotaBytes(), MORE_ON_DISK));
        }
        if (room != Room.ENOUGH) {
            alarms.add(room == Room.NO_HOLDER ? HOLDERS : NO_SESSION);
        }
        return List.copyOf(alarms);
    }
}
