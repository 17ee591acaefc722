package io.balsa.sim;

import io.balsa.machine.FormatLevelAware;
import io.balsa.machine.Freezable;
import io.balsa.machine.GenerationAware;
import io.balsa.machine.NewestIndexAware;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Watchable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Passes everything on to a state machine of production, and lets an observer see each step that changes its state. */
final class ObservedMachine<M extends SessionMachine & Watchable & Freezable>
        implements SessionMachine, Watchable, Freezable, FormatLevelAware, GenerationAware, NewestIndexAware {
    private final M machine;
    private final Observer observer;

    ObservedMachine(M machine, Observer observer) {
        this.machine = machine;
        this.observer = observer;
    }

    /** What the host has asked the machine to do. */
    enum Cause {
        COMMAND,
        END_OF_SESSION,
        EXPIRY
    }

    /**
     * One step of the machine.
     *
     * @param command empty unless the cause is a command
     */
    record Step(Cause cause, Origin origin, byte[] command) {
        @Override
        public String toString() {
            return cause + " at " + origin.index() + " of session " + origin.session();
        }
    }

    /** Sees a machine after each step. */
    @FunctionalInterface
    interface Observer {
        void after(Step step, StateMachine machine);
    }

    @Override
    public byte[] apply(Origin origin, byte[] command) {
        byte[] reply = machine.apply(origin, command);
        observer.after(new Step(Cause.COMMAND, origin, command), machine);
        return reply;
    }

    @Override
    public void sessionEnded(Origin origin) {
        machine.sessionEnded(origin);
        observer.after(new Step(Cause.END_OF_SESSION, origin, new byte[0]), machine);
    }

    @Override
    public void expire(Origin origin) {
        machine.expire(origin);
        observer.after(new Step(Cause.EXPIRY, origin, new byte[0]), machine);
    }

    @Override
    public boolean isHolder(long session) {
        return machine.isHolder(session);
    }

    @Override
    public long nextExpiry() {
        return machine.nextExpiry();
    }

    @Override
    public byte[] query(byte[] query) {
        return machine.query(query);
    }

    @Override
    public BooleanSupplier readyFor(byte[] query) {
        return machine.readyFor(query);
    }

    @Override
    public Consumer<OutputStream> freeze() {
        return machine.freeze();
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        machine.snapshot(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
    }

    @Override
    public void newestIndex(long index) {
        if (machine instanceof NewestIndexAware aware) {
            aware.newestIndex(index);
        }
    }

    @Override
    public void formatLevel(int level, long index) {
        if (machine instanceof FormatLevelAware aware) {
            aware.formatLevel(level, index);
        }
    }

    @Override
    public void generation(long generation, long index) {
        if (machine instanceof GenerationAware aware) {
            aware.generation(generation, index);
        }
    }
}
