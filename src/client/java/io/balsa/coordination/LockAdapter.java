package io.balsa.coordination;

import io.balsa.client.UnavailableException;
import io.balsa.threads.Log;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/** A shared lock behind the interface of the JDK; see {@link SharedLock#asLock}. */
final class LockAdapter implements Lock {
    private static final Log LOG = new Log(SharedLock.class);

    /**
     * Each unlock and each grant changes this counter. That gives a thread the memory guarantee of a {@link Lock}: it
     * sees what the previous holder in this JVM wrote.
     */
    private static final AtomicLong HAND_OVERS = new AtomicLong();

    private final Context context;
    private final Wanted wanted;
    private final Map<Holder, Hold> holds;

    /** What the threads of one {@link Coordination} hold, whichever adapter they have used. */
    static final class Holds {
        private final Map<Holder, Hold> byHolder = new ConcurrentHashMap<>();
    }

    private record Holder(String name, Thread thread) {}

    /** What a thread holds, and how often it has locked it. */
    private static final class Hold {
        private final Held held;
        private long count = 1;

        Hold(Held held) {
            this.held = held;
        }
    }

    LockAdapter(Context context, Wanted wanted, Holds holds) {
        this.context = context;
        this.wanted = wanted;
        this.holds = holds.byHolder;
    }

    @Override
    public void lock() {
        if (!lockAgain()) {
            keep(within(Acquisition.FOREVER).awaitUninterruptibly());
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        throwIfInterrupted();
        if (!lockAgain()) {
            keep(within(Acquisition.FOREVER).awaitInterruptibly());
        }
    }

    @Override
    public boolean tryLock() {
        try {
            return lockAgain() || keep(Acquisition.ifFree(context, wanted).awaitUninterruptibly());
        } catch (UnavailableException failure) {
            return notLocked(failure);
        }
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        Duration wait = Duration.ofNanos(unit.toNanos(time));
        throwIfInterrupted();
        try {
            return lockAgain()
                    || keep((time > 0 ? within(wait) : Acquisition.ifFree(context, wanted)).awaitInterruptibly());
        } catch (UnavailableException failure) {
            return notLocked(failure);
        }
    }

    @Override
    public void unlock() {
        Hold hold = ownHold();
        boolean lost = !hold.held.isHeld();
        if (--hold.count == 0) {
            holds.remove(holder());
            HAND_OVERS.incrementAndGet();
            hold.held.close();
        }
        if (lost) {
            throw new IllegalMonitorStateException("the session has ended, and " + wanted.name() + " with it");
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a shared lock has no conditions; watch a key of a shared map instead");
    }

    long fence() {
        return ownHold().held.fence();
    }

    private Hold ownHold() {
        Hold hold = holds.get(holder());
        if (hold == null) {
            throw new IllegalMonitorStateException("this thread does not hold " + wanted.name());
        }
        return hold;
    }

    private Operation<Optional<Held>> within(Duration time) {
        return Acquisition.within(time, context, wanted, Acquisition.Patience.FOR_CLUSTER);
    }

    /** Counts one more lock of a thread that already holds it. Returns false if this thread does not hold it. */
    private boolean lockAgain() {
        Hold hold = holds.get(holder());
        if (hold == null) {
            return false;
        }
        if (!hold.held.isHeld()) {
            throw new IllegalMonitorStateException("this thread has lost " + wanted.name()
                    + " with its session, and another program may have it: unlock it before you lock it again");
        }
        hold.count++;
        return true;
    }

    private boolean keep(Optional<Held> granted) {
        granted.ifPresent(held -> {
            HAND_OVERS.incrementAndGet();
            holds.put(holder(), new Hold(held));
        });
        return granted.isPresent();
    }

    /**
     * Returns false for a {@code tryLock} that the cluster did not answer. Throws instead if the client is closed,
     * because a loop around {@code tryLock} would otherwise never end.
     */
    private boolean notLocked(UnavailableException failure) {
        if (context.session().isClosed()) {
            throw failure;
        }
        LOG.warn("tryLock answers false: {}", failure.getMessage());
        return false;
    }

    private Holder holder() {
        return new Holder(wanted.name(), Thread.currentThread());
    }

    private static void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
