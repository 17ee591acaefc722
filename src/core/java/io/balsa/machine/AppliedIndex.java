package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.store.Engine;
import java.util.Optional;

/**
 * How far a server has applied its log, and when something will expire. The {@link Applier} updates it once per batch;
 * any thread may read it.
 */
@InternalApi
public final class AppliedIndex {
    private volatile long index;
    private volatile long generation;
    private volatile long nextExpiry = SessionMachine.NEVER;
    private volatile Usage usage = Usage.NONE;
    private volatile Optional<Engine.Stats> engine = Optional.empty();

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

    void engineHas(Engine.Stats now) {
        engine = Optional.of(now);
    }

    void uses(Usage now) {
        usage = now;
    }

    /** Returns the generation of the applied entries; 0 before the first restore or forced recovery. */
    public long generation() {
        return generation;
    }

    void inGeneration(long next) {
        generation = next;
    }

    void advance(long to) {
        index = to;
    }

    void expiresAt(long logTime) {
        nextExpiry = logTime;
    }
}
