package io.balsa.machine.session;

import io.balsa.machine.Holdings;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.model.Holding;
import io.balsa.model.Payload;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The sessions that hold something in one of the machines that are {@link Holdings}.
 *
 * <p>A session may hold something in several machines, so counting the holders means looking at every one. The count is
 * therefore cached, and adjusted when a session's own command changes it. Any other change can only remove holders. It
 * lowers the sum of the machines' numbers of holders, which shows that the cached count is out of date.
 */
final class Holders {
    private final HostedMachines machines;
    private final List<Holdings> holdings;
    private boolean counted;
    private int count;

    /** The sum of the machines' sizes for which the count is right. */
    private long countedSum;

    Holders(HostedMachines machines) {
        this.machines = machines;
        this.holdings = machines.all(HostedMachine::holdings);
    }

    /** Returns whether so many sessions hold something. Drops a count that is out of date. */
    boolean areAtLeast(int wanted) {
        long sum = sum();
        counted &= sum == countedSum;
        return sum >= wanted && count() >= wanted;
    }

    int count() {
        if (!counted || sum() != countedSum) {
            recount();
        }
        return count;
    }

    /** Counts each session once, in the first machine that has it. */
    private void recount() {
        count = holdings.isEmpty() ? 0 : holdings.get(0).holders().size();
        for (int i = 1; i < holdings.size(); i++) {
            for (Long session : holdings.get(i).holders()) {
                count += isInFirst(i, session) ? 0 : 1;
            }
        }
        countedSum = sum();
        counted = true;
    }

    /** Call this before a command of the session is applied or the session ends, and {@link #afterChange} after it. */
    void beforeChange(long session) {
        adjust(session, -1);
    }

    void afterChange(long session) {
        adjust(session, 1);
    }

    /** Call this when the machines restore a snapshot. */
    void forgetCount() {
        counted = false;
    }

    private void adjust(long session, int sign) {
        int machinesWithIt = 0;
        for (int i = 0; counted && i < holdings.size(); i++) {
            machinesWithIt += holdings.get(i).holders().contains(session) ? 1 : 0;
        }
        countedSum += (long) sign * machinesWithIt;
        count += machinesWithIt > 0 ? sign : 0;
    }

    private long sum() {
        long sum = 0;
        for (int i = 0; i < holdings.size(); i++) {
            sum += holdings.get(i).holders().size();
        }
        return sum;
    }

    /** Returns whether the command could add its session to the holders. */
    boolean mayAdd(Payload.Command command) {
        if (isInFirst(holdings.size(), command.session())) {
            return false;
        }
        Optional<Holdings> machine = machines.abilityFor(command.command(), HostedMachine::holdings);
        return machine.isPresent() && machine.get().mayHold(command.session(), machines.contentOf(command.command()));
    }

    Stream<Holding> heldBy(long session) {
        return holdings.stream().flatMap(machine -> machine.heldBy(session));
    }

    /** Returns what a session holds besides keys. */
    Stream<Holding> locksOf(long session) {
        return machines.all().stream()
                .filter(machine -> machine.stored().isEmpty())
                .flatMap(machine -> machine.holdings().stream())
                .flatMap(machine -> machine.heldBy(session));
    }

    long countHeldBy(long session) {
        return holdings.stream()
                .mapToLong(machine -> machine.countHeldBy(session))
                .sum();
    }

    private boolean isInFirst(int count, Long session) {
        for (int i = 0; i < count; i++) {
            if (holdings.get(i).holders().contains(session)) {
                return true;
            }
        }
        return false;
    }
}
