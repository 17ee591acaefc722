package io.balsa.machine.context;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.quota.Usage;
import io.balsa.model.EffectReport;
import io.balsa.store.Engine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * How far a server has applied its log, and when something will expire. The applier updates it once per batch;
 * any thread may read it.
 */
@InternalApi
public final class AppliedIndex {
    private volatile long index;
    private volatile long lastChange;
    private volatile long lastDeletion;
    private volatile Map<String, CommandRuns> commands = Map.of();
    private volatile Supplier<long[]> segmentBounds = () -> new long[0];
    private volatile long generation;
    private volatile long date;
    private volatile long nextExpiry = SessionMachine.NEVER;
    private volatile Usage usage = Usage.NONE;
    private volatile Optional<Engine.Stats> engine = Optional.empty();

    private volatile Effects effects = new Effects(0, 0, List.of());

    /**
     * The reports of the typed state machines after an entry, which may be half a second older than the last one.
     *
     * @param appliedAt when that entry was applied, by the server's monotonic clock
     */
    public record Effects(long index, long appliedAt, List<EffectReport> reports) {}

    /** Returns the date of the last applied stamp; 0 before the first, and {@code NEVER} if the group needs none. */
    public long date() {
        return date;
    }

    public void reachesDate(long next) {
        date = next;
    }

    public Effects effects() {
        return effects;
    }

    public void reports(Effects now) {
        effects = now;
    }

    /** Returns the last applied index, 0 before the first. */
    public long get() {
        return index;
    }

    /**
     * Returns the log time at which something in the state will expire, or {@link SessionMachine#NEVER}. It expires
     * when the first entry with this time or a later one is applied.
     */
    public long nextExpiry() {
        return nextExpiry;
    }

    /** Returns how much of its limits the state uses. */
    public Usage usage() {
        return usage;
    }

    /** Returns the figures of this server's engine; empty when it has no state on disk. */
    public Optional<Engine.Stats> engine() {
        return engine;
    }

    public void engineHas(Engine.Stats now) {
        engine = Optional.of(now);
    }

    public void uses(Usage now) {
        usage = now;
    }

    /** Returns the generation of the applied entries; 0 before the first restore or forced recovery. */
    public long generation() {
        return generation;
    }

    public void inGeneration(long next) {
        generation = next;
    }

    /** Returns the last applied entry that may have changed the state. It is never older than {@link #get}. */
    public long lastChange() {
        return lastChange;
    }

    /** Returns the last applied entry that may have deleted something. It is never older than {@link #get}. */
    public long lastDeletion() {
        return lastDeletion;
    }

    public void changedAt(long change, long deletion) {
        lastChange = change;
        lastDeletion = deletion;
    }

    /** Returns the last applied command before a segment for each name of a state machine; 0 where there is none. */
    public Map<String, Long> lastCommandsUpTo(long base) {
        Map<String, Long> last = new TreeMap<>();
        commands.forEach((name, runs) -> last.put(name, runs.lastUpTo(base)));
        return last;
    }

    public void hasCommands(Map<String, CommandRuns> byName) {
        commands = byName;
    }

    /** See {@link io.balsa.storage.SegmentedLog#bounds}. */
    public long[] segmentBounds() {
        return segmentBounds.get();
    }

    public void followsSegments(Supplier<long[]> bounds) {
        segmentBounds = bounds;
    }

    public void advance(long to) {
        index = to;
    }

    public void expiresAt(long logTime) {
        nextExpiry = logTime;
    }
}
