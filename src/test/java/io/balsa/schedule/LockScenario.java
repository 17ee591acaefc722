package io.balsa.schedule;

import io.balsa.client.UnavailableException;
import io.balsa.coordination.Held;
import io.balsa.coordination.SharedLock;
import io.balsa.coordination.TakenException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Three threads of two programs want one lock. They give up, are interrupted or cancel as the grant comes, and a holder
 * is cut off. There are never two holders, a loss is reported once and before the next grant, and no grant is left.
 */
final class LockScenario {
    private static final Duration LONG = Duration.ofSeconds(10);

    private final Run run;
    private final FakeLeader leader = new FakeLeader();
    private final Program one = Program.of(leader);
    private final Program other = Program.of(leader);
    private final List<Holder> holders = new CopyOnWriteArrayList<>();

    private final class Holder {
        private final Held held;
        private volatile boolean stopped;
        private volatile boolean told;

        Holder(Held held) {
            this.held = held;
        }

        void onLost(String reason) {
            run.check(!told, "a loss is reported once");
            told = true;
            stopped = true;
            run.saw("lost");
        }
    }

    LockScenario(Run run) {
        this.run = run;
    }

    void play() throws Exception {
        boolean cutsOff = run.oneIn(3);
        run.start("holder", () -> hold(lockOf(one).acquire(LONG), cutsOff));
        run.start("waiter", () -> hold(lockOf(other).acquire(LONG), false));
        run.start("impatient", () -> tryBriefly(lockOf(run.oneIn(2) ? one : other)));
        run.joinAll();
        hold(lockOf(other).acquire(LONG), false); // would wait in vain behind a grant that nobody has taken
        one.close();
        other.close();
        leader.close();
    }

    private static SharedLock lockOf(Program program) {
        return program.shared().lock("lock");
    }

    private void tryBriefly(SharedLock lock) throws Exception {
        try {
            Optional<Held> granted = switch (run.choose(4)) {
                case 0 -> lock.tryAcquire();
                case 1 -> Optional.of(lock.acquire(Duration.ofMillis(run.choose(40))));
                case 2 -> acquireUnlessCancelled(lock);
                default -> acquireUnlessInterrupted(lock);
            };
            granted.ifPresentOrElse(held -> hold(held, false), () -> run.saw("gave up"));
        } catch (TakenException | UnavailableException notHeld) {
            run.saw("gave up");
        }
    }

    private Optional<Held> acquireUnlessCancelled(SharedLock lock) {
        CompletableFuture<Held> stage = lock.acquireAsync(LONG).toCompletableFuture();
        run.pause(40);
        return stage.cancel(false) ? Optional.empty() : Optional.of(stage.join());
    }

    private Optional<Held> acquireUnlessInterrupted(SharedLock lock) {
        Thread waiter = Thread.currentThread();
        run.start("interrupter", () -> {
            run.pause(40);
            waiter.interrupt();
        });
        return Optional.of(lock.acquire(LONG));
    }

    private void hold(Held held, boolean cutsOff) {
        Holder holder = new Holder(held);
        held.onLost(holder::onLost);
        holders.add(holder);
        holders.stream().filter(known -> known != holder).forEach(known -> compare(known, holder));
        if (cutsOff) {
            run.sleep(one.cutOff(run));
        }
        run.pause(4);
        holder.stopped = true;
        held.close();
        run.check(!held.isHeld(), "a closed lock is not held");
    }

    private void compare(Holder some, Holder another) {
        run.check(some.held.fence() != another.held.fence(), "each grant has its own fence");
        Holder earlier = some.held.fence() < another.held.fence() ? some : another;
        run.check(!earlier.held.isHeld(), "a lock never has two holders");
        run.check(earlier.stopped, "a holder knows of its loss before the next grant");
    }
}
