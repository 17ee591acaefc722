package io.balsa.machine;

import io.balsa.model.Holding;
import io.balsa.model.Payload;
import java.util.List;
import java.util.stream.Stream;

/** The sessions that hold something in one of the machines that are {@link Holdings}. */
final class Holders {
    private final NamedMachines machines;
    private final List<Holdings> holdings;

    Holders(NamedMachines machines) {
        this.machines = machines;
        this.holdings = machines.all(Holdings.class);
    }

    /** Returns whether so many sessions hold something. Counts them only when the sizes of the machines leave doubt. */
    boolean areAtLeast(int wanted) {
        long sum = 0;
        int largest = 0;
        for (int i = 0; i < holdings.size(); i++) {
            int size = holdings.get(i).holders().size();
            sum += size;
            largest = Math.max(largest, size);
        }
        return largest >= wanted || (sum >= wanted && count() >= wanted);
    }

    /** Counts each session once, in the first machine that has it. */
    int count() {
        int count = holdings.isEmpty() ? 0 : holdings.get(0).holders().size();
        for (int i = 1; i < holdings.size(); i++) {
            for (Long session : holdings.get(i).holders()) {
                count += isInFirst(i, session) ? 0 : 1;
            }
        }
        return count;
    }

    /** Returns whether the command could add its session to the holders. */
    boolean mayAdd(Payload.Command command) {
        return !isInFirst(holdings.size(), command.session())
                && machines.machineFor(command.command()) instanceof Holdings machine
                && machine.mayHold(command.session(), machines.contentOf(command.command()));
    }

    Stream<Holding> heldBy(long session) {
        return holdings.stream().flatMap(machine -> machine.heldBy(session));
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
