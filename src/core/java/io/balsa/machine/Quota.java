package io.balsa.machine;

import io.balsa.model.DiskQuota;
import io.balsa.model.Payload;

/**
 * The limit for the size of the replicated state. It comes from a configuration in the log, and the size depends only
 * on the state, so all replicas refuse the same commands. The command that reaches the limit is still applied.
 *
 * <p>The limit applies to the {@link Sized} machines. Sessions, their replies and the kept changes of keys must not be
 * refused, because a delete needs them too. So each of the three has a share on top of the limit, in which new ones
 * replace old ones.
 *
 * <p>The {@link Stored} machines have a limit of their own. The key-value store counts towards that one when the log
 * says so, wherever this server has it.
 */
final class Quota {
    private static final int SHARES = 8;
    private static final long SMALLEST_SHARE = 1024 * 1024;

    /** Upper estimate of the heap of a session without replies, in bytes. */
    private static final int SESSION_BYTES = 512;

    private final NamedMachines machines;
    private Sized[] sized;
    private Stored[] stored;
    private DiskQuota onDisk;
    private long limit;

    Quota(NamedMachines machines) {
        this.machines = machines;
        limitDisk(DiskQuota.NONE);
    }

    void limitDisk(DiskQuota next) {
        onDisk = next;
        sized = machines.all(Sized.class).stream()
                .filter(machine -> !countsOnDisk(machine))
                .toArray(Sized[]::new);
        stored = machines.all(Stored.class).stream().filter(this::countsOnDisk).toArray(Stored[]::new);
    }

    private boolean countsOnDisk(Object machine) {
        return machine instanceof Stored one && (!one.isMovable() || onDisk.keyValues());
    }

    StoreUsage usedOnDisk() {
        long movable = 0;
        for (Stored machine : stored) {
            movable += machine.isMovable() && machine instanceof Sized heap ? heap.usedBytes() : 0;
        }
        return stored.length == 0 ? StoreUsage.NONE : new StoreUsage(storedBytes(), onDisk.bytes(), movable);
    }

    private long storedBytes() {
        long bytes = 0;
        for (Stored machine : stored) {
            bytes += machine.storedBytes();
        }
        return bytes;
    }

    boolean isDiskFull() {
        return onDisk.bytes() > 0 && storedBytes() >= onDisk.bytes();
    }

    /** Returns whether a command may make the state on disk grow. */
    boolean mayGrowOnDisk(SessionMachine.Origin origin, byte[] command) {
        return machines.machineFor(command) instanceof Stored machine
                && countsOnDisk(machine)
                && machine.mayGrow(origin, machines.contentOf(command));
    }

    /** Sets the limit in bytes; 0 for none. */
    void limit(long bytes) {
        limit = bytes;
        machines.all(QuotaAware.class).forEach(machine -> machine.limitCache(share()));
    }

    long limit() {
        return limit;
    }

    long used() {
        long bytes = 0;
        for (Sized machine : sized) {
            bytes += machine.usedBytes();
        }
        return bytes;
    }

    /** Returns the limit for all kept replies, and for the cache of a machine, in bytes. */
    long share() {
        return limit == 0 ? Long.MAX_VALUE : Math.max(SMALLEST_SHARE, limit / SHARES);
    }

    /** Returns how many sessions fit into their share. */
    int maxSessions() {
        return (int) Math.min(Integer.MAX_VALUE, share() / SESSION_BYTES);
    }

    boolean refuses(Payload.Command command) {
        return limit > 0
                && used() >= limit
                && machines.machineFor(command.command()) instanceof Sized machine
                && !countsOnDisk(machine)
                && machine.mayGrow(command.session(), machines.contentOf(command.command()));
    }
}
