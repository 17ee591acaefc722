package io.balsa.sim.coordination;

import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedMap;
import io.balsa.coordination.TakenException;
import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.coordination.LockChecks.Hold;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A program that takes locks and permits with {@link Coordination}, and writes keys that expire. */
final class LockProgram extends ApiProgram {
    /** Fewer names than programs, so that there is nearly always a queue. */
    private static final List<String> NAMES = List.of("a", "a", "b", "b", LockChecks.SEMAPHORE);

    private static final List<String> KEYS = List.of("k1", "k2", "k3");
    private static final int LOCKS_AT_A_TIME = 2;
    private static final int LONGEST_HOLD_MILLIS = 2000;
    private static final int LONGEST_PATIENCE_MILLIS = 3000;
    private static final int LONGEST_TTL_MILLIS = 1500;
    private static final int LONGEST_PAUSE_MILLIS = 200;

    /** The cluster has this long to answer, even if the wait for a lock is shorter. */
    private static final Duration ACQUIRE_LIMIT = Duration.ofSeconds(3);

    /** A session repeats its commands as long as it lives, so this limit is only a generous one. */
    private static final Duration SESSION_LIMIT = Duration.ofSeconds(15);

    /** For the listeners, and then for the cluster. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(7);

    private final KeptSessions sessions;
    private final LockChecks checks;
    private final KeyChecks keys;
    private Coordination shared;
    private int working;
    private long writes;
    private boolean done;

    LockProgram(String name, Cluster cluster, KeptSessions sessions, LockChecks checks, KeyChecks keys) {
        super(name, cluster);
        this.sessions = sessions;
        this.checks = checks;
        this.keys = keys;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    protected void run(Connection connection) {
        shared = Coordination.of(connection, Duration.ofMillis(1000 + random().nextInt(1000)));
        shared.onLost(reason -> {
            note("has lost its session: " + reason);
            counts().add("sessionsLost", 1);
        });
        sessions.add(shared, process());
        working = LOCKS_AT_A_TIME;
        for (int i = 0; i < LOCKS_AT_A_TIME; i++) {
            later(this::acquire);
        }
        later(this::write);
    }

    private void acquire() {
        if (isClosing()) {
            if (--working == 0) {
                endWhenFree();
            }
            return;
        }
        String lock = NAMES.get(random().nextInt(NAMES.size()));
        int permits = lock.equals(LockChecks.SEMAPHORE) ? 1 + random().nextInt(2) : 1;
        if (random().nextInt(4) == 0) {
            tryAcquire(lock, permits);
        } else {
            await(lock, permits);
        }
    }

    private void tryAcquire(String lock, int permits) {
        CompletionStage<Optional<Held>> stage = lock.equals(LockChecks.SEMAPHORE)
                ? shared.semaphore(lock, LockChecks.PERMITS).tryAcquireAsync(permits)
                : shared.lock(lock).tryAcquireAsync();
        call(
                "tryAcquire",
                process().ofProgram().timeout(),
                stage,
                held -> held.ifPresentOrElse(own -> hold(lock, permits, own), () -> later(this::acquire)),
                failure -> later(this::acquire));
    }

    private void await(String lock, int permits) {
        Duration wait = Duration.ofMillis(random().nextInt(LONGEST_PATIENCE_MILLIS));
        CompletionStage<Held> stage = lock.equals(LockChecks.SEMAPHORE)
                ? shared.semaphore(lock, LockChecks.PERMITS).acquireAsync(permits, wait)
                : shared.lock(lock).acquireAsync(wait);
        if (random().nextInt(8) == 0) {
            later(() ->
                    counts().add("waitsCancelled", stage.toCompletableFuture().cancel(false) ? 1 : 0));
        }
        call("acquire", ACQUIRE_LIMIT, stage, held -> hold(lock, permits, held), failure -> {
            counts().add("waitsInVain", failure instanceof TakenException ? 1 : 0);
            later(this::acquire);
        });
    }

    private void hold(String lock, int permits, Held held) {
        note("holds " + held);
        Hold hold = new Hold(lock, permits, held, process());
        checks.granted(hold);
        held.onLost(reason -> checks.released(hold));
        // Most holds are short, and some outlast several renewals.
        int longest = 1 + random().nextInt(LONGEST_HOLD_MILLIS);
        process().after(random().nextInt(longest), () -> {
            checks.released(hold);
            call(
                    "release",
                    SESSION_LIMIT,
                    held.closeAsync(),
                    released -> later(this::acquire),
                    failure -> require(false, "A release never fails", failure));
        });
    }

    /**
     * Ends the program when the cluster has no claim of it any more, which a late grant must not prevent. Half of the
     * programs close their session; what is left of the others must expire.
     */
    private void endWhenFree() {
        if (checks.hasClaimOf(process())) {
            later(this::endWhenFree);
        } else if (random().nextBoolean()) {
            call(
                    "close",
                    CLOSE_LIMIT,
                    shared.closeAsync(),
                    closed -> done = true,
                    failure -> require(false, "A close never fails", failure));
        } else {
            done = true;
            stop();
        }
    }

    private void write() {
        if (isClosing()) {
            return;
        }
        String key = KEYS.get(random().nextInt(KEYS.size()));
        String value = name() + "/" + ++writes;
        call("write", SESSION_LIMIT, write(key, value), stored -> keys.checkConfirmed(value, stored), failure -> {});
        later(this::write);
    }

    /** Returns whether the value was stored. */
    private CompletionStage<Boolean> write(String key, String value) {
        SharedMap map = shared.map(KeyChecks.MAP);
        Duration timeToLive = Duration.ofMillis(1 + random().nextInt(LONGEST_TTL_MILLIS));
        String ofSession = "of-" + name();
        return switch (random().nextInt(6)) {
            case 0 -> map.removeAsync(key).thenApply(removed -> false);
            case 1 -> map.putWhileAliveAsync(ofSession, value).thenApply(stored -> true);
            case 2 ->
                shared.transaction()
                        .ifAbsent(KeyChecks.inMap(key))
                        .put(KeyChecks.inMap(key), value, timeToLive)
                        .remove(KeyChecks.inMap(ofSession))
                        .commitAsync();
            default -> map.putAsync(key, value, timeToLive).thenApply(stored -> true);
        };
    }

    private void later(Runnable action) {
        process().after(random().nextInt(LONGEST_PAUSE_MILLIS), action);
    }
}
