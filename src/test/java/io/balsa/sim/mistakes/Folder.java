package io.balsa.sim.mistakes;

import io.balsa.model.EntryId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What the checks know of one data folder. A server that is given another folder gets another object. */
final class Folder {
    /** A server need not remember over a crash what it has learnt to be committed within this time before. */
    private static final long UNSAVED_NANOS = Duration.ofSeconds(2).toNanos();

    /** Enough for a server to read a message and to save what follows from it, on the slowest disk. */
    static final long REACTION_NANOS = Duration.ofMillis(500).toNanos();

    private static final long NEVER = Long.MAX_VALUE;

    private long emptiedAt;
    private final NavigableMap<Long, Long> knownSince = new TreeMap<>();
    private final Map<EntryId, Long> offeredInTerm = new HashMap<>();
    private Beginning history = Beginning.NONE;
    private TreeEntry log;
    private TreeEntry durable;
    private long known;
    private long heardAt = NEVER;
    private long crashedAt = -1;

    /** @param emptiedAt when it took the place of another folder, as an empty one; negative if it did not */
    Folder(TreeEntry log, long emptiedAt) {
        this.log = log;
        this.durable = log;
        this.emptiedAt = emptiedAt;
    }

    /** Returns the folder as a power cut would leave it now. */
    Folder copy(long now) {
        Folder copy = new Folder(log, emptiedAt);
        copy.knownSince.putAll(knownSince);
        copy.offeredInTerm.putAll(offeredInTerm);
        copy.history = history;
        copy.durable = durable;
        copy.heardAt = heardAt;
        copy.onCrash(now);
        return copy;
    }

    void onCrash(long now) {
        crashedAt = now;
        knownSince.tailMap(now - UNSAVED_NANOS, false).clear();
        known = knownSince.isEmpty() ? 0 : knownSince.lastEntry().getValue();
        heardAt = hasHeardAt(now) ? heardAt : NEVER;
    }

    boolean hasCrashedSince(long nanos) {
        return crashedAt >= nanos;
    }

    Beginning history() {
        return history;
    }

    TreeEntry log() {
        return log;
    }

    TreeEntry durable() {
        return durable;
    }

    boolean isEmpty() {
        return log.isEmpty();
    }

    void hold(TreeEntry next, Beginning of) {
        log = next;
        history = next.isEmpty() ? Beginning.NONE : of;
    }

    /** The highest index that its server must know as committed. */
    long known() {
        return known;
    }

    void noteProgress(long committed, long synced, long now) {
        durable = log.upTo(synced);
        known = Math.max(known, committed);
        long lasting = Math.min(known, synced);
        if (lasting > (knownSince.isEmpty() ? 0 : knownSince.lastEntry().getValue())) {
            knownSince.put(knownSince.isEmpty() ? now : Math.max(now, knownSince.lastKey()), lasting);
        }
    }

    /** Whether its server can tell that its history has committed entries. */
    boolean isSettled() {
        return known > 0 || history.isForced();
    }

    /** It is a copy from before the first entry, which is as good as an empty folder. */
    Folder asEmptiedAt(long now) {
        emptiedAt = now;
        return this;
    }

    boolean wasEmptiedAfter(long nanos) {
        return emptiedAt >= nanos;
    }

    /** Its server has been told of a history with committed entries. */
    void hear(long now) {
        heardAt = Math.min(heardAt, now);
    }

    boolean hasHeardAt(long now) {
        return heardAt <= now - REACTION_NANOS;
    }

    /** The terms of the leaders that have sent it snapshots, by the ends of these. */
    Map<EntryId, Long> offeredInTerm() {
        return offeredInTerm;
    }

    @Override
    public String toString() {
        return "a folder of " + history + " up to " + log.id() + ", known as committed up to " + known;
    }
}
