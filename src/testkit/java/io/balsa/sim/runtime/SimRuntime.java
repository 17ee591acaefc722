package io.balsa.sim.runtime;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.dispatch.Mailbox;

/**
 * Runs a real actor system in one thread and virtual time, from one seed.
 *
 * <p>Every task of every actor waits here for its turn. Of the tasks that are ready at the same virtual time, the seed
 * chooses the next; time passes only when no task is ready. An actor that waits for its disk ({@link #stall}) delays
 * only itself: what it sends, schedules and reads from the clock later in the same task happens after the wait.
 */
@InternalApi
public final class SimRuntime {
    /**
     * There is one for each thread, because the actor system creates executors, mailboxes and the scheduler by the
     * names of their classes.
     */
    private static final ThreadLocal<SimRuntime> OF_THREAD = ThreadLocal.withInitial(SimRuntime::new);

    private final Thread owner = Thread.currentThread();
    private final List<Runnable> ready = new ArrayList<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::order));
    private final IdentityHashMap<Mailbox, ActorState> actorStates = new IdentityHashMap<>();
    private SplittableRandom random = new SplittableRandom(0);
    private Runnable afterEvent = () -> {};
    private SimProcess runningProcess = SimProcess.NONE;
    private Optional<ActorState> runningActor = Optional.empty();
    private SimProcess lastProcess = SimProcess.NONE;
    private Runnable lastTask = () -> {};
    private boolean silencesDead;
    private long now;
    private long stalled;
    private long slowestBackground;
    private long order;
    private long events;
    private long actorTimers;
    private TraceHash traceHash = new TraceHash();

    private SimRuntime() {}

    /** Returns the runtime of this thread. */
    public static SimRuntime current() {
        return OF_THREAD.get();
    }

    /** One actor: its process, until when it waits for its disk, and how many of its messages leave only then. */
    private static final class ActorState {
        private final SimProcess process;
        private long busyUntil;
        private int unsent;

        /** Whether its next task has had its time on the processor. */
        private boolean computed;

        ActorState(SimProcess process) {
            this.process = process;
        }
    }

    /** Work of a process that belongs to no actor. It waits for the disk like one, and dies with its process. */
    private record BackgroundTask(ActorState state, Runnable work) implements Runnable {

        @Override
        public void run() {
            if (state.process.isUp()) {
                work.run();
            }
        }
    }

    /** An action at a later time, unless it is cancelled. */
    public static final class Timer {
        private final long at;
        private final long order;
        private Runnable action;

        Timer(long at, long order, Runnable action) {
            this.at = at;
            this.order = order;
            this.action = action;
        }

        public long at() {
            return at;
        }

        public long order() {
            return order;
        }

        /** Cancels the action; returns whether it was still to happen. */
        public boolean cancel() {
            boolean pending = isPending();
            action = null;
            return pending;
        }

        boolean isPending() {
            return action != null;
        }
    }

    /** Forgets all tasks and timers of an earlier run, and starts another one at time 0. */
    void reset(long seed) {
        checkThread();
        ready.clear();
        timers.clear();
        actorStates.clear();
        random = new SplittableRandom(seed);
        afterEvent = () -> {};
        traceHash = new TraceHash();
        runningProcess = SimProcess.NONE;
        runningActor = Optional.empty();
        silencesDead = false;
        now = 0;
        stalled = 0;
        slowestBackground = 0;
        events = 0;
        actorTimers = 0;
    }

    /** Lets the actors of a dead process take no more messages in this run: they would log that their disk fails. */
    public void silenceDeadProcesses() {
        silencesDead = true;
    }

    /** Whether the running actor must drop its messages. */
    boolean isSilenced() {
        return silencesDead && !runningProcess.isUp();
    }

    /** Sets the check that runs after every event. */
    public void afterEvery(Runnable check) {
        afterEvent = check;
    }

    /** Virtual time in nanoseconds since the run began, as the running task sees it. */
    public long nanos() {
        return now + stalled;
    }

    /**
     * How many events there were so far: an event is a task that ran or a timer that fired, such as a delivery or the
     * end of a sync.
     */
    public long events() {
        return events;
    }

    public TraceHash traceHash() {
        return traceHash;
    }

    /** Makes a task ready to run. All executors call this. */
    public void execute(Runnable task) {
        checkThread();
        ready.add(task);
    }

    /** Sets the longest time between the submission of a background task and its run. Tasks overtake each other. */
    public void slowBackground(Duration longest) {
        slowestBackground = longest.toNanos();
    }

    /** Runs a task in the running process, beside its actors. */
    void executeInBackground(Runnable work) {
        BackgroundTask task = new BackgroundTask(new ActorState(runningProcess), work);
        after(slowestBackground == 0 ? 0 : random.nextLong(slowestBackground), () -> ready.add(task));
    }

    /** Makes a task of a process ready. It waits while that process is paused, and is dropped if it is dead. */
    public void executeIn(SimProcess process, Runnable work) {
        execute(new BackgroundTask(new ActorState(process), work));
    }

    /** Returns how many timers actors have started, whether or not they have fired. */
    public long actorTimers() {
        return actorTimers;
    }

    void countActorTimer() {
        actorTimers++;
    }

    /** Runs an action after a delay, which is counted from the time that the running task sees. */
    public Timer after(long delayNanos, Runnable action) {
        checkThread();
        Timer timer = new Timer(nanos() + Math.max(0, delayNanos), order++, action);
        timers.add(timer);
        return timer;
    }

    /** Lets the running task wait for its disk. Only its own actor is delayed. */
    public void stall(long nanos) {
        stalled += nanos;
    }

    /**
     * Sends a message of a running task that has waited: after the wait, and before anything that the same actor does
     * later.
     */
    public void send(Runnable message) {
        Optional<ActorState> sender = runningActor;
        sender.ifPresent(actor -> actor.unsent++);
        after(0, () -> {
            sender.ifPresent(actor -> actor.unsent--);
            message.run();
        });
    }

    /** Whether the running task has waited for its disk. */
    public boolean isStalled() {
        return stalled > 0;
    }

    /** The process whose actor the running task belongs to. */
    SimProcess runningProcess() {
        return runningProcess;
    }

    /** The process of the last event; {@link SimProcess#NONE} for deliveries, other timers and faults. */
    public SimProcess lastProcess() {
        return lastProcess;
    }

    /** The actor of the last task; empty for work in the background. */
    public Optional<ActorPath> lastActor() {
        return lastTask instanceof Mailbox mailbox
                ? Optional.ofNullable(mailbox.actor()).map(cell -> cell.self().path())
                : Optional.empty();
    }

    public void runFor(Duration span) {
        long end = now + span.toNanos();
        runUntil(() -> false, span);
        now = Math.max(now, end); // a task that blocks may have run the simulation beyond the end
    }

    /**
     * Runs until the condition holds.
     *
     * @return whether it did within {@code limit} of virtual time
     */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = now + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (!step(end)) {
                return false;
            }
        }
        return true;
    }

    /** Runs all that is ready at this instant. */
    public void drain() {
        while (!ready.isEmpty()) {
            step(now);
        }
    }

    private boolean step(long end) {
        if (!ready.isEmpty()) {
            run(takeReady());
            return true;
        }
        Timer next = timers.peek();
        if (next == null || next.at() > end) {
            return false;
        }
        fire(timers.poll());
        return true;
    }

    private void fire(Timer timer) {
        if (!timer.isPending()) {
            return;
        }
        now = Math.max(now, timer.at());
        Runnable action = timer.action;
        timer.cancel();
        lastProcess = SimProcess.NONE;
        action.run();
        stalled = 0;
        finishEvent();
    }

    private Runnable takeReady() {
        int chosen = random.nextInt(ready.size());
        Runnable task = ready.get(chosen);
        int end = ready.size() - 1;
        ready.set(chosen, ready.get(end));
        ready.remove(end);
        return task;
    }

    private void run(Runnable task) {
        ActorState actor = ownerOf(task);
        if (actor != null && actor.process.isUp() && postpones(task, actor)) {
            return;
        }
        runningProcess = actor == null ? SimProcess.NONE : actor.process;
        lastProcess = runningProcess;
        lastTask = task;
        runningActor = Optional.ofNullable(actor);
        task.run();
        if (actor != null) {
            actor.busyUntil = now + stalled;
        }
        runningProcess = SimProcess.NONE;
        runningActor = Optional.empty();
        stalled = 0;
        finishEvent();
    }

    /** Puts a task off while its actor waits for the disk, its process is paused, or its processor works. */
    private boolean postpones(Runnable task, ActorState actor) {
        long busyUntil = Math.max(actor.busyUntil, actor.process.pausedUntil());
        if (busyUntil <= now && actor.unsent == 0) {
            busyUntil = actor.computed ? now : actor.process.finishTask(now);
            actor.computed = busyUntil > now;
            if (!actor.computed) {
                return false;
            }
        }
        after(busyUntil - now, () -> ready.add(task));
        return true;
    }

    /** Returns null for a task of the actor system itself. */
    private ActorState ownerOf(Runnable task) {
        if (task instanceof BackgroundTask background) {
            return background.state();
        }
        return task instanceof Mailbox mailbox ? actorStates.computeIfAbsent(mailbox, SimRuntime::stateOf) : null;
    }

    private static ActorState stateOf(Mailbox mailbox) {
        ActorCell cell = mailbox.actor();
        return new ActorState(
                cell == null ? SimProcess.NONE : SimProcess.of(cell.self().path()));
    }

    private void finishEvent() {
        events++;
        afterEvent.run();
    }

    private void checkThread() {
        if (Thread.currentThread() != owner) {
            throw new RejectedExecutionException(
                    "thread " + Thread.currentThread().getName() + " is no part of the simulation");
        }
    }
}
