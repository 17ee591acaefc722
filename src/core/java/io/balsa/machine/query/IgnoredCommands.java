package io.balsa.machine.query;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.session.CommandResult;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import io.balsa.protocol.AppliedCommands;
import io.balsa.protocol.reply.ClientReply.Status;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Remembers the committed commands that were not applied, so that their subscribers can leave them out: repetitions
 * (§8), and commands that a session, a quota, an operator or the state machine has refused.
 *
 * <p>This is not part of the replicated state. A server knows only the entries that it has applied itself, since it
 * last got a snapshot from a leader.
 */
@InternalApi
public final class IgnoredCommands {
    /** The most runs that are kept, which take less than a megabyte. Beyond it, the oldest entries become unknown. */
    static final int MOST_RUNS = 10_000;

    /** The most runs in an answer, which keeps it far below the size of a large message. */
    static final int MOST_RUNS_IN_ANSWER = 1_000;

    private final HostedMachines machines;
    private final HostedMachine[] distinct;

    /** The last index of each run of consecutive commands, by its first. */
    private final NavigableMap<Long, Long> runs = new TreeMap<>();

    private long firstKnown = 1;

    public IgnoredCommands(HostedMachines machines) {
        this.machines = machines;
        this.distinct = machines.all().toArray(HostedMachine[]::new);
    }

    /** Takes the result of each command, in the order of the log. Returns whether the command was ignored. */
    public boolean note(long index, byte[] command, CommandResult result) {
        if (result.status() == Status.DONE && result.index() == index && !isRefused(command, result.reply())) {
            return false;
        }
        Map.Entry<Long, Long> newest = runs.lastEntry();
        runs.put(newest != null && newest.getValue() == index - 1 ? newest.getKey() : index, index);
        if (runs.size() > MOST_RUNS) {
            firstKnown = runs.pollFirstEntry().getValue() + 1;
        }
        return true;
    }

    /** Looks at the reply first, because finding the state machine of a command allocates its name. */
    private boolean isRefused(byte[] command, byte[] reply) {
        for (HostedMachine machine : distinct) {
            if (machine.isRefusal(reply) && isFor(machine, command)) {
                return true;
            }
        }
        return false;
    }

    private boolean isFor(HostedMachine machine, byte[] command) {
        HostedMachine addressed = machines.machineFor(command);
        return addressed != null && addressed.code() == machine.code();
    }

    /** Forgets everything, because a snapshot up to this index has replaced the state. */
    public void restored(long index) {
        runs.clear();
        firstKnown = index + 1;
    }

    public void write(ByteWriter out) {
        out.number(firstKnown)
                .list(runs.entrySet(), (to, run) -> to.number(run.getKey()).number(run.getValue()));
    }

    /** Takes back what {@link #write} has written, up to the index that was {@link #restored}. */
    public <E extends Exception> void read(ByteReader<E> in, long upTo) throws E {
        firstKnown = Math.min(in.number(), upTo + 1);
        for (int left = in.count(); left > 0; left--) {
            runs.put(in.number(), Math.min(in.number(), upTo));
        }
        runs.tailMap(upTo, false).clear();
    }

    AppliedCommands answer(AppliedCommands.Query query, long generation, long lastApplied) {
        NavigableMap<Long, Long> listed = new TreeMap<>();
        long last = lastApplied;
        for (Map.Entry<Long, Long> run : runs.tailMap(Objects.requireNonNullElse(runs.floorKey(query.from()), 0L))
                .entrySet()) {
            if (listed.size() == MOST_RUNS_IN_ANSWER) {
                last = run.getKey() - 1;
                break;
            }
            listed.put(run.getKey(), run.getValue());
        }
        List<String> names = machines.aliasesOf(query.machine());
        boolean isTyped = machines.named(query.machine())
                .flatMap(HostedMachine::withSchemas)
                .isPresent();
        return new AppliedCommands(generation, names, isTyped, firstKnown, last, listed);
    }
}
