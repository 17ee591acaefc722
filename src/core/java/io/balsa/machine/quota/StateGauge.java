package io.balsa.machine.quota;

import io.balsa.machine.Measurable;
import io.balsa.machine.Measurable.Growth;
import io.balsa.machine.Measurable.Trial;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides when a {@link Measurable} state is measured, and keeps the last result. A measurement visits the whole state,
 * so it is repeated only when enough commands have paid for it, or when they may have used up much of the room that is
 * left. Replicas refuse commands by these rules, so they must not change.
 *
 * <p>At a full quota, the gauge also judges commands. That takes a measurement too, so in a large state, the first
 * command of each kind is a sample for the others until the next reading.
 */
final class StateGauge {
    /** The next measurement is due after one command for each value, but not before a few commands. */
    private static final long FEWEST_COMMANDS = 8;

    /** Between two measurements, the state is expected to grow by half the room, or by this part of the limit. */
    private static final long PARTS_OF_LIMIT = 32;

    /** A byte of a command is expected to take up to so many bytes of heap. */
    private static final long HEAP_PER_BYTE = 2;

    /** Timers may change a state without commands, so it is also measured after this many ms of log time. */
    private static final long LONGEST_INTERVAL = 60_000;

    /** At a full quota, a state of so many values is measured at each entry. */
    private static final long SMALL_STATE = 10_000;

    /** A larger one is measured after this many ms of log time, or when it has lost this part of its elements. */
    private static final long PAUSE = 1000;

    private static final long PARTS_OF_ELEMENTS = 64;

    /** The pause is at least 1 ms for so many values, so that measuring takes a small part of the time. */
    private static final long VALUES_PER_MILLISECOND = 1000;

    /** Up to this share of the limit, a state may grow in place, so that a full queue can be drained. */
    private static final int RESERVE_PERCENT = 110;

    /** A sample may not be typical. From this share on, it admits only commands that remove outer elements. */
    private static final int CEILING_PERCENT = 125;

    private final Measurable state;
    private Reading last = Reading.NONE;
    private long commands;
    private long commandBytes;

    /** The samples since the last reading, by the name of the command and the sign of the elements that it adds. */
    private SortedMap<String, Growth> samples = new TreeMap<>();

    /**
     * A measurement, and the plan for the next.
     *
     * @param time the log time in ms
     * @param maxCommands after so many commands the next one is due; 0 before the first
     * @param maxCommandBytes or after commands of this total size
     */
    record Reading(long bytes, long values, long outerElements, long time, long maxCommands, long maxCommandBytes) {
        static final Reading NONE = new Reading(0, 0, 0, 0, 0, 0);
    }

    /** All that a snapshot needs: the last reading, and what was applied since. */
    record Saved(Reading last, long commands, long commandBytes, SortedMap<String, Growth> samples) {
        static final Saved NONE = new Saved(Reading.NONE, 0, 0, new TreeMap<>());
    }

    StateGauge(Measurable state) {
        this.state = state;
    }

    Measurable state() {
        return state;
    }

    long bytes() {
        return last.bytes();
    }

    /** Returns whether the state has had a command. Other nodes may lack a state machine that has had none. */
    boolean isStarted() {
        return commands > 0 || last.maxCommands() > 0;
    }

    void count(int bytes) {
        commands++;
        commandBytes += bytes;
    }

    /** Decides whether a command is applied while this share of the limit is used, and may keep it as a sample. */
    boolean admit(Trial trial, long percent) {
        if (last.values() <= SMALL_STATE) {
            return fits(trial.growth().get(), percent);
        }
        String kind = trial.command() + " " + Long.signum(trial.addedElements());
        if (samples.containsKey(kind) && percent >= CEILING_PERCENT && trial.addedElements() >= 0) {
            return false;
        }
        return fits(samples.computeIfAbsent(kind, first -> trial.growth().get()), percent);
    }

    private static boolean fits(Growth growth, long percent) {
        return growth == Growth.NONE || (growth == Growth.IN_PLACE && percent < RESERVE_PERCENT);
    }

    boolean isDue(long time) {
        return isStarted()
                && (commands >= last.maxCommands()
                        || commandBytes >= last.maxCommandBytes()
                        || time - last.time() >= LONGEST_INTERVAL);
    }

    /**
     * Measures the state if that is due, or if the quota is full and the state may have shrunk.
     *
     * @param limit of all states together, in bytes; 0 for none
     * @param room what is left of that limit
     */
    void measureIfDue(long time, long limit, long room) {
        if (isDue(time) || (isStarted() && limit > 0 && room <= 0 && mayHaveMadeRoom(time))) {
            measure(time, limit, room);
        }
    }

    private boolean mayHaveMadeRoom(long time) {
        return last.values() <= SMALL_STATE
                || time - last.time() >= Math.max(PAUSE, last.values() / VALUES_PER_MILLISECOND)
                || (last.outerElements() - state.outerElements()) * PARTS_OF_ELEMENTS > last.outerElements();
    }

    private void measure(long time, long limit, long room) {
        Measurable.Size size = state.size();
        long growth = size.bytes() - last.bytes();
        long step = limit == 0 ? Long.MAX_VALUE : Math.max((room - growth) / 2, limit / PARTS_OF_LIMIT);
        long byCost = Math.max(FEWEST_COMMANDS, size.values());
        long byGrowth = step / Math.max(1, growth / Math.max(1, commands));
        last = new Reading(
                size.bytes(),
                size.values(),
                state.outerElements(),
                time,
                Math.max(1, Math.min(byCost, byGrowth)),
                Math.max(1, step / HEAP_PER_BYTE));
        commands = 0;
        commandBytes = 0;
        samples.clear();
    }

    Saved save() {
        return new Saved(last, commands, commandBytes, new TreeMap<>(samples));
    }

    void restore(Saved saved) {
        last = saved.last();
        commands = saved.commands();
        commandBytes = saved.commandBytes();
        samples = new TreeMap<>(saved.samples());
    }
}
