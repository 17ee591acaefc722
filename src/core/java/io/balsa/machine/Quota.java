package io.balsa.machine;

import io.balsa.model.Payload;

/**
 * The limit for the size of the replicated state. It comes from a configuration in the log, and the size depends only
 * on the state, so all replicas refuse the same commands. The command that reaches the limit is still applied.
 *
 * <p>The limit applies to the {@link Sized} machines. Sessions, their replies and the kept changes of keys must not be
 * refused, because a delete needs them too. So each of the three has a share on top of the limit, in which new ones
 * replace old ones.
 */
final class Quota {
    private static final int SHARES = 8;
    private static final long SMALLEST_SHARE = 1024 * 1024;

    /** Upper estimate of the heap of a session without replies, in bytes. */
    private static final int SESSION_BYTES = 512;

    private final NamedMachines machines;
    private final Sized[] sized;
    private long limit;

    Quota(NamedMachines machines) {
        this.machines = machines;
        this.sized = machines.all(Sized.class).toArray(Sized[]::new);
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
                && machine.mayGrow(command.session(), machines.contentOf(command.command()));
    }
}
