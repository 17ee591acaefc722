package io.balsa.it.hostile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** What all programs have been told, and the checks of it. */
final class Ledger {
    /** Ten times the longest time that any call here is allowed to wait. */
    static final Duration LONGEST_CALL = Duration.ofSeconds(70);

    static final String HANGS = "a call does not end: ";

    private final Map<String, List<Holder>> holders = new HashMap<>();
    private final Set<String> fences = new HashSet<>();
    private final Map<String, Long> newestFences = new HashMap<>();
    private final Map<String, Boolean> writes = new HashMap<>();
    private final Map<Object, Call> calls = new HashMap<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private volatile boolean faultAhead;

    /**
     * A program that has got a permit and has not begun to release it.
     *
     * @param fence 0 when it has none; then it is not told of a loss either
     * @param valid once false, it stays so
     */
    record Holder(String name, long fence, BooleanSupplier valid, AtomicBoolean told) {}

    private record Call(String what, long since) {}

    /** Notes a grant. All others were granted before this moment, so those that are valid later are valid now. */
    synchronized void enter(Holder holder, int limit) {
        List<Holder> present = holders.computeIfAbsent(holder.name(), name -> new ArrayList<>());
        present.add(holder);
        count("granted " + holder.name());
        if (present.stream().filter(one -> one.valid().getAsBoolean()).count() > limit) {
            violate("too many valid holders of " + holder.name() + ": " + present);
        }
        if (holder.fence() > 0 && !fences.add(holder.name() + holder.fence())) {
            violate("the fence " + holder.fence() + " of " + holder.name() + " was granted twice");
        }
        if (holder.fence() > 0
                && limit == 1
                && holder.valid().getAsBoolean()
                && newestFences.merge(holder.name(), holder.fence(), Math::max) > holder.fence()) {
            violate("the fence " + holder.fence() + " of " + holder.name() + " is smaller than an earlier one");
        }
        long untold = present.stream()
                .filter(one -> one.fence() < holder.fence() && !one.told().get())
                .count();
        if (untold >= limit) {
            violate(holder.name() + " has a new holder before an old one was told: " + present);
        }
    }

    synchronized void leave(Holder holder) {
        holders.get(holder.name()).remove(holder);
    }

    /** Notes a key whose write was answered with done, or with not done. */
    synchronized void written(String key, boolean done) {
        writes.put(key, done);
        count(done ? "written" : "not written");
    }

    /** Compares the answers with the keys that the cluster has in the end. */
    synchronized void checkWrites(Set<String> stored) {
        writes.forEach((key, done) -> {
            if (done != stored.contains(key)) {
                violate(key + (done ? " was confirmed, and is missing" : " was called not done, and is stored"));
            }
        });
    }

    /** Notes that a call has begun. Returns what notes its end. */
    synchronized Runnable begin(String what) {
        Object key = new Object();
        calls.put(key, new Call(what, System.nanoTime()));
        return () -> end(key);
    }

    private synchronized void end(Object key) {
        calls.remove(key);
    }

    synchronized boolean hasOpenCalls() {
        return !calls.isEmpty();
    }

    synchronized void checkCalls() {
        calls.values().stream()
                .filter(call -> System.nanoTime() - call.since() > LONGEST_CALL.toNanos())
                .findFirst()
                .ifPresent(call -> violate(HANGS + call.what()));
    }

    /** Holders that know of the next fault keep what they hold through it. */
    void announceFault(boolean ahead) {
        faultAhead = ahead;
    }

    boolean isFaultAhead() {
        return faultAhead;
    }

    synchronized void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    synchronized void violate(String what) {
        violations.add(what);
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
