package io.balsa.it.hostile;

import static io.balsa.it.hostile.Mischief.join;

import io.balsa.coordination.Coordination;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedLock;
import io.balsa.coordination.shedlock.BalsaLockProvider;
import io.balsa.it.hostile.Ledger.Holder;
import io.balsa.pekko.BalsaLease;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** The ways in which one thread gets something, holds it for a while, and gives it back. */
final class Holding {
    static final int SEATS = 2;

    /** The threads inside the JDK's lock. It has no way to ask for its validity, but {@code unlock} tells. */
    private static final Set<Inside> INSIDE = ConcurrentHashMap.newKeySet();

    private final Ledger ledger;
    private final SplittableRandom random;

    /** A thread inside the JDK's lock, and those that were there before it. */
    private static final class Inside {
        private final Set<Inside> before = Set.copyOf(INSIDE);
        private final CompletableFuture<Boolean> keptToTheEnd = new CompletableFuture<>();
    }

    Holding(Ledger ledger, SplittableRandom random) {
        this.ledger = ledger;
        this.random = random;
    }

    Map<String, Consumer<Program>> actions() {
        return Map.of(
                "lock", this::lock,
                "semaphore", this::semaphore,
                "the JDK's lock", this::jdkLock,
                "ShedLock", this::shedLock,
                "lease", this::lease);
    }

    private void lock(Program program) {
        Coordination shared = program.shared();
        SharedLock lock = shared.lock("lock");
        Optional<Held> held = switch (random.nextInt(4)) {
            case 0 -> lock.tryAcquire();
            case 1 -> Optional.of(lock.acquire(patience()));
            case 2 -> Optional.of(join(lock.acquireAsync(patience())));
            default -> {
                CompletableFuture<Held> asked = lock.acquireAsync(patience()).toCompletableFuture();
                yield asked.cancel(false) ? Optional.empty() : Optional.of(asked.join());
            }
        };
        held.ifPresent(own -> hold(shared, "lock", own, 1));
    }

    private void semaphore(Program program) {
        Coordination shared = program.shared();
        hold(shared, "semaphore", shared.semaphore("semaphore", SEATS).acquire(1, patience()), SEATS);
    }

    private void hold(Coordination shared, String name, Held held, int limit) {
        Holder holder = new Holder(name, held.fence(), held::isHeld, new AtomicBoolean());
        Mischief mischief = Mischief.any(random);
        try (held) {
            held.onLost(reason -> told(holder, () -> mischief.inListener(shared, ledger)));
            work(holder, limit);
        }
    }

    private void told(Holder holder, Runnable mischief) {
        holder.told().set(true);
        ledger.count("told " + holder.name());
        mischief.run();
    }

    /** A holder that has lost its permit before it could listen was not promised to be told first. */
    private void work(Holder holder, int limit) {
        if (holder.valid().getAsBoolean()) {
            ledger.enter(holder, limit);
            Mischief.block(workTime());
            ledger.leave(holder);
        }
    }

    private void jdkLock(Program program) {
        Lock lock = program.shared().lock("jdk").asLock();
        if (!tryLock(lock)) {
            return;
        }
        Inside own = new Inside();
        INSIDE.add(own);
        ledger.count("granted jdk");
        Mischief.block(workTime());
        boolean again = isKept(() -> {
            lock.lock();
            try {
                ledger.count("locked again");
            } finally {
                lock.unlock();
            }
        });
        INSIDE.remove(own);
        boolean kept = isKept(lock::unlock);
        own.keptToTheEnd.complete(kept);
        if (kept && (!again || own.before.stream().anyMatch(other -> other.keptToTheEnd.join()))) {
            ledger.violate("the JDK's lock had two holders, or came back after a loss");
        }
    }

    private boolean tryLock(Lock lock) {
        try {
            return random.nextBoolean()
                    ? lock.tryLock()
                    : lock.tryLock(patience().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            return false;
        }
    }

    private static boolean isKept(Runnable call) {
        try {
            call.run();
            return true;
        } catch (IllegalMonitorStateException lost) {
            return false;
        }
    }

    private void shedLock(Program program) {
        Duration most = Program.TIME_TO_LIVE;
        long end = System.nanoTime() + most.toNanos();
        Optional<SimpleLock> lock = new BalsaLockProvider(program.shared())
                .lock(new LockConfiguration(ClockProvider.now(), "job", most, Duration.ZERO));
        if (lock.isPresent()) {
            work(new Holder("ShedLock", 0, () -> end - System.nanoTime() > 0, new AtomicBoolean()), 1);
            lock.get().unlock();
        }
    }

    private void lease(Program program) {
        Coordination shared = program.shared();
        BalsaLease lease = program.lease("lease", Thread.currentThread().getName());
        AtomicBoolean told = new AtomicBoolean();
        Mischief mischief = Mischief.any(random);
        try {
            boolean acquired = join(lease.acquire(why -> {
                told.set(true);
                mischief.inListener(shared, ledger);
            }));
            if (acquired) {
                lease.fence().ifPresent(fence -> work(new Holder("lease", fence, lease::checkLease, told), 1));
            }
        } finally {
            if (!join(lease.release())) {
                ledger.violate("release has answered false");
            }
        }
    }

    /** From less than a round trip to longer than an outage. */
    private Duration patience() {
        return Duration.ofNanos((long) Math.pow(10, random.nextDouble(4, 9.8)));
    }

    /** Before a fault for so long that others are granted what the holder has lost in it. */
    private Duration workTime() {
        return Duration.ofMillis(
                ledger.isFaultAhead() && random.nextBoolean() ? random.nextInt(7000, 10_000) : random.nextInt(20));
    }
}
