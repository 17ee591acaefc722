package io.balsa.it.hostile;

import static io.balsa.it.hostile.Mischief.join;

import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Registration;
import io.balsa.coordination.Watch;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.support.LockException;

/** The ways in which one thread writes and watches. Each write has a key of its own, so its effect can be seen. */
final class Writing {
    /** ShedLock's keys are in this map too. */
    static final String MAP = "shedlock";

    private static final AtomicLong KEYS = new AtomicLong();

    private final Ledger ledger;
    private final SplittableRandom random;

    Writing(Ledger ledger, SplittableRandom random) {
        this.ledger = ledger;
        this.random = random;
    }

    Map<String, Consumer<Program>> actions() {
        return Map.of(
                "write", this::write,
                "read", this::read,
                "callback", this::callback,
                "watch", this::watch,
                "registration", this::register);
    }

    private void write(Program program) {
        int way = random.nextInt(6);
        Coordination shared = program.shared();
        noting(key -> {
            switch (way) {
                case 0 -> shared.map(MAP).put(key, "1");
                case 1 -> shared.map(MAP).putIfAbsent(key, "1");
                case 2 -> shared.counter(MAP + "/" + key).increment();
                case 3 ->
                    shared.transaction()
                            .ifAbsent(MAP + "/" + key)
                            .put(MAP + "/" + key, "1")
                            .commit();
                case 4 -> join(shared.map(MAP).putAsync(key, "1", Duration.ofDays(1)));
                default ->
                    new BalsaLockProvider(shared)
                            .lock(new LockConfiguration(ClockProvider.now(), key, Duration.ofDays(1), Duration.ZERO));
            }
        });
    }

    private void noting(Consumer<String> write) {
        String key = "key-" + KEYS.incrementAndGet();
        try {
            write.accept(key);
            ledger.written(key, true);
        } catch (RuntimeException failure) {
            Throwable cause = failure instanceof LockException ? failure.getCause() : Mischief.unwrapped(failure);
            if (cause instanceof UnavailableException
                    || cause instanceof RefusedException
                    || cause instanceof IllegalStateException) {
                ledger.written(key, false);
            }
            throw failure;
        }
    }

    private void read(Program program) {
        Coordination shared = program.shared();
        shared.election("election").leader();
        shared.map("ticks").entries();
        join(shared.counter("ticks/all").incrementAsync());
    }

    /** Submits a command whose callback blocks, throws, or calls a blocking method. */
    private void callback(Program program) {
        Mischief mischief = random.nextInt(20) == 0
                ? Mischief.BLOCKS
                : random.nextBoolean() ? Mischief.THROWS : Mischief.CALLS_BACK;
        Thread submitter = Thread.currentThread();
        Runnable ended = ledger.begin("a callback that " + mischief);
        program.connection()
                .submit(Program.stall(Duration.ZERO))
                .handle((applied, failure) -> {
                    if (mischief != Mischief.CALLS_BACK) {
                        mischief.inListener(program.shared(), ledger);
                    } else if (Thread.currentThread() != submitter) {
                        callBack(program.shared());
                    }
                    return null;
                })
                .whenComplete((done, failure) -> ended.run());
    }

    private void callBack(Coordination shared) {
        try {
            noting(key -> shared.map(MAP).put(key, "1"));
            ledger.violate("a blocking call in a callback was not refused");
        } catch (IllegalStateException refused) {
            ledger.count("refused in a callback");
        }
    }

    private void watch(Program program) {
        Coordination shared = program.shared();
        Mischief mischief = random.nextInt(4) == 0 ? Mischief.any(random) : Mischief.THROWS;
        AtomicLong last = new AtomicLong();
        AtomicBoolean closed = new AtomicBoolean();
        Watch watch = shared.map("ticks").watch("all", change -> {
            long tick = Long.parseLong(change.value().orElseThrow());
            long before = last.getAndSet(tick);
            if (closed.get() || tick <= before) {
                ledger.violate("a watch got " + tick + " after " + before + (closed.get() ? " and its close" : ""));
            }
            ledger.count(before == 0 ? "watched" : "watched changes");
            mischief.inListener(shared, ledger);
        });
        Mischief.block(Duration.ofMillis(random.nextInt(200)));
        watch.close();
        closed.set(true);
    }

    private void register(Program program) {
        String key = "key-" + KEYS.incrementAndGet();
        Coordination shared = program.shared();
        try (Registration registration = shared.map("registered").register(key, "up")) {
            ledger.count(registration.isRegistered() ? "registered" : "registered and lost");
        }
        shared.map("alive").putWhileAlive(Thread.currentThread().getName(), "up");
    }
}
