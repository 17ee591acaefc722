package io.balsa.machine.quota;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.Sized;
import io.balsa.machine.Stored;
import io.balsa.model.Configuration;
import io.balsa.model.Decisions;
import io.balsa.model.DiskQuota;
import io.balsa.model.Payload;
import io.balsa.protocol.reply.RefusedCommand;
import io.balsa.protocol.reply.RefusedCommand.Cause;
import java.util.Optional;

/**
 * The limit for the size of the replicated state. It comes from a configuration in the log, and the size depends only
 * on the state, so all replicas refuse the same commands. The command that reaches the limit is still applied.
 *
 * <p>The limit applies to the {@link Sized} machines. Sessions, their replies and the kept changes of keys must not be
 * refused, because a delete needs them too. So each of the three has a share on top of the limit, in which new ones
 * replace old ones.
 *
 * <p>From format level 8 on, a typed state on the heap that declares no size counts too, by its {@link StateGauge}.
 *
 * <p>The {@link Stored} machines have a limit of their own. The key-value store counts towards that one when the log
 * says so, wherever this server has it.
 */
@InternalApi
public final class Quota {
    private static final int SHARES = 8;
    private static final long SMALLEST_SHARE = 1024 * 1024;

    /** Upper estimate of the heap of a session without replies, in bytes. */
    private static final int SESSION_BYTES = 512;

    private final HostedMachines machines;
    private final UsageReport report = new UsageReport();
    private final StateGauges gauges;
    private Sized[] onHeap;
    private Stored[] stored;

    /** Those of the stored machines that a server may have on its heap. */
    private Sized[] movable;

    private DiskQuota onDisk;

    /** The limit on the heap in bytes; 0 for none. */
    private long limit;

    /** The same without an allotment, so that no session ends because another group grows. */
    private long fixedLimit;

    public Quota(HostedMachines machines) {
        this.machines = machines;
        this.gauges = new StateGauges(machines);
        limitDisk(DiskQuota.NONE);
        for (HostedMachine machine : machines.all()) {
            machine.effects()
                    .ifPresent(effects -> effects.underQuota(
                            machine.stored().isPresent() ? this::percentOfDisk : this::percentOfHeap));
        }
    }

    /** Uses the limits of a configuration, from the entry that holds it on. */
    public void use(Configuration configuration) {
        Decisions decisions = configuration.decisions();
        boolean hasQuota = configuration.rules().hasQuota();
        fixedLimit = hasQuota ? decisions.quotaBytes() : 0;
        limit = hasQuota ? decisions.limits().heapBytes() : 0;
        gauges.enable(configuration.rules().measuresState());
        machines.all().forEach(machine -> machine.aware().limitCache(share()));
        limitDisk(new DiskQuota(
                decisions.limits().diskBytes(), decisions.diskQuota().keyValues()));
    }

    /** Follows a command that was applied or refused at this log time, in ms. */
    public void afterCommand(long time, byte[] command, boolean wasApplied) {
        gauges.count(command, wasApplied);
        measureIfDue(time);
    }

    /** Must also be called at the beginning of each entry, because timers change a state too. */
    public void measureIfDue(long time) {
        if (gauges.isAnyDue(time) || (gauges.bytes() > 0 && isHeapFull())) {
            gauges.measureDue(time, limit, limit - heapBytes());
        }
    }

    /** Returns the gauges, whose readings are part of the replicated state. */
    public StateGauges gauges() {
        return gauges;
    }

    private long heapBytes() {
        return used(onHeap) + gauges.bytes();
    }

    private boolean isHeapFull() {
        return limit > 0 && heapBytes() >= limit;
    }

    private long percentOfHeap() {
        return limit > 0 ? percent(heapBytes(), limit) : 0;
    }

    private long percentOfDisk() {
        return onDisk.bytes() > 0 ? percent(storedBytes(), onDisk.bytes()) : 0;
    }

    private static long percent(long part, long whole) {
        return Math.min(part, Long.MAX_VALUE / 100) * 100 / whole;
    }

    private boolean isDiskFull() {
        return onDisk.bytes() > 0 && storedBytes() >= onDisk.bytes();
    }

    private void limitDisk(DiskQuota next) {
        onDisk = next;
        onHeap = machines.all(this::countedOnHeap).toArray(Sized[]::new);
        stored = machines.all(this::countedOnDisk).toArray(Stored[]::new);
        movable = machines.all(
                        one -> countedOnDisk(one).filter(Stored::isMovable).flatMap(any -> one.sized()))
                .toArray(Sized[]::new);
    }

    private Optional<Sized> countedOnHeap(HostedMachine machine) {
        return countedOnDisk(machine).isPresent() ? Optional.empty() : machine.sized();
    }

    private Optional<Stored> countedOnDisk(HostedMachine machine) {
        return machine.stored().filter(one -> !one.isMovable() || onDisk.keyValues());
    }

    /**
     * Returns why a command must not be applied; empty when it may. Call it once for each entry, because a gauge may
     * keep the command as a sample.
     *
     * @param time the log time of its entry, in ms
     */
    public Optional<RefusedCommand> refusal(long index, long time, Payload.Command command) {
        if (isHeapFull() && mayGrowOnHeap(new Origin(index, time, command.session()), command.command())) {
            return Optional.of(new RefusedCommand(Cause.QUOTA, heapBytes(), limit));
        }
        if (isDiskFull() && mayGrowOnDisk(new Origin(index, time, command.session()), command.command())) {
            return Optional.of(new RefusedCommand(Cause.QUOTA, storedBytes(), onDisk.bytes()));
        }
        return Optional.empty();
    }

    private boolean mayGrowOnHeap(Origin origin, byte[] command) {
        Optional<Sized> machine = machines.abilityFor(command, this::countedOnHeap);
        if (machine.isEmpty()) {
            return false;
        }
        byte[] content = machines.contentOf(command);
        return machine.get().mayGrow(origin.session(), content)
                || machines.abilityFor(command, HostedMachine::effects)
                        .filter(effects -> effects.wouldGrow(origin, content))
                        .isPresent()
                || !gauges.admit(origin, command, percentOfHeap());
    }

    private boolean mayGrowOnDisk(Origin origin, byte[] command) {
        Optional<Stored> machine = machines.abilityFor(command, this::countedOnDisk);
        return machine.isPresent() && machine.get().mayGrow(origin, machines.contentOf(command));
    }

    /** Returns how much of its limits the state uses, with so many open sessions. */
    public Usage usage(int sessions, Usage.Room room) {
        StoreUsage ofStore =
                stored.length == 0 ? StoreUsage.NONE : new StoreUsage(storedBytes(), onDisk.bytes(), used(movable));
        return report.of(heapBytes(), limit, sessions, room, ofStore);
    }

    private long storedBytes() {
        long bytes = 0;
        for (Stored machine : stored) {
            bytes += machine.storedBytes();
        }
        return bytes;
    }

    private static long used(Sized[] machines) {
        long bytes = 0;
        for (Sized machine : machines) {
            bytes += machine.usedBytes();
        }
        return bytes;
    }

    /** Returns the limit for all kept replies, and for the cache of a machine, in bytes. */
    public long share() {
        return fixedLimit == 0 ? Long.MAX_VALUE : Math.max(SMALLEST_SHARE, fixedLimit / SHARES);
    }

    /** Returns how many sessions fit into their share. */
    public int maxSessions() {
        return (int) Math.min(Integer.MAX_VALUE, share() / SESSION_BYTES);
    }
}
