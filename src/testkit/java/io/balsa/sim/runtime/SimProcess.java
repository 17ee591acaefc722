package io.balsa.sim.runtime;

import io.balsa.InternalApi;
import io.balsa.model.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.actor.ActorPath;

/**
 * One incarnation of a process: a top actor and all actors below it. It runs, is paused, or is dead. What the actors of
 * a dead process still do, while they are being stopped, reaches no other process.
 */
@InternalApi
public final class SimProcess {
    /** For actors of the simulation itself: never paused, never dead. */
    public static final SimProcess NONE = new SimProcess("");

    private static final ThreadLocal<Map<String, SimProcess>> BY_NAME = ThreadLocal.withInitial(HashMap::new);

    private final String name;
    private boolean up = true;
    private long pausedUntil;
    private double rate = 1;
    private LongUnaryOperator processor = LongUnaryOperator.identity();
    private Consumer<Optional<Throwable>> onEnd = cause -> {};

    private SimProcess(String name) {
        this.name = name;
    }

    /** A new incarnation, whose top actor must be spawned under this name. */
    public static SimProcess boot(String name) {
        SimProcess process = new SimProcess(name);
        BY_NAME.get().put(name, process);
        return process;
    }

    /** The incarnation an actor belongs to. */
    public static SimProcess of(ActorPath path) {
        ActorPath top = path;
        while (top.parent().parent() != top.parent() && !top.parent().name().equals("user")) {
            top = top.parent();
        }
        return BY_NAME.get().getOrDefault(top.name(), NONE);
    }

    static void forgetAll() {
        BY_NAME.get().clear();
    }

    public String name() {
        return name;
    }

    public boolean isUp() {
        return up;
    }

    /**
     * Its top actor has stopped by itself.
     *
     * @param cause why it failed; null when it did not fail
     */
    public void ended(Throwable cause) {
        if (this != NONE) {
            die();
            onEnd.accept(Optional.ofNullable(cause));
        }
    }

    /** Sets what is called when the process ends by itself. */
    public void onEnd(Consumer<Optional<Throwable>> listener) {
        onEnd = listener;
    }

    public void die() {
        up = false;
        BY_NAME.get().remove(name);
    }

    /** Stops the process (as SIGSTOP does) until that virtual time. */
    public void pauseUntil(long nanos) {
        Invariant.check(this != NONE, "the simulation itself cannot be paused");
        pausedUntil = nanos;
    }

    /** Lets its tasks take time: the processor returns when a task is done that is ready at the given time. */
    public void runOn(LongUnaryOperator slow) {
        processor = slow;
    }

    /** Gives its processor a task that is ready now, and returns the virtual time at which the task is done. */
    long finishTask(long now) {
        return processor.applyAsLong(now);
    }

    /** Sets how fast its clock runs; 1 is the speed of virtual time. */
    public void drift(double clockRate) {
        rate = clockRate;
    }

    /** The time of its clock at a moment of virtual time, in nanoseconds. */
    public long clockAt(long nanos) {
        return rate == 1 ? nanos : (long) (nanos * rate);
    }

    /** How much virtual time passes until its clock has advanced by this time. */
    public long virtualNanos(long nanos) {
        return rate == 1 ? nanos : (long) (nanos / rate);
    }

    public long pausedUntil() {
        return pausedUntil;
    }
}
