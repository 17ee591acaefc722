package io.balsa.sim.coordination;

import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.CanonicalSnapshot;
import io.balsa.machine.Freezable;
import io.balsa.machine.Holdings;
import io.balsa.machine.HostAware;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.Sized;
import io.balsa.machine.StateMachine;
import io.balsa.machine.Stored;
import io.balsa.machine.Watchable;
import io.balsa.model.Holding;
import io.balsa.model.OwnKeys;
import io.balsa.store.FrozenStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Passes everything on to a state machine of production, and lets an observer see each step that changes its state. */
class ObservedMachine<
                M extends SessionMachine & Watchable & Freezable & CanonicalSnapshot & Sized & Holdings & HostAware>
        implements SessionMachine, Watchable, Freezable, CanonicalSnapshot, Sized, Holdings, HostAware {
    private final M machine;
    private final Observer observer;

    ObservedMachine(M machine, Observer observer) {
        this.machine = machine;
        this.observer = observer;
    }

    /** Also passes on what a machine needs whose state may be on disk. */
    static final class KeyValues extends ObservedMachine<KeyValueMachine> implements Stored {
        private final Stored stored;

        KeyValues(KeyValueMachine machine, Observer observer) {
            super(machine, observer);
            this.stored = machine;
        }

        @Override
        public void attach(Host host) {
            stored.attach(host);
        }

        @Override
        public boolean isMovable() {
            return stored.isMovable();
        }

        @Override
        public long storedBytes() {
            return stored.storedBytes();
        }

        @Override
        public boolean mayGrow(Origin origin, byte[] command) {
            return stored.mayGrow(origin, command);
        }

        @Override
        public Optional<Function<FrozenStore, byte[]>> queryInBackground(byte[] query) {
            return stored.queryInBackground(query);
        }

        @Override
        public ContentHash contentHash() {
            return stored.contentHash();
        }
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
    public Set<Long> holders() {
        return machine.holders();
    }

    @Override
    public boolean mayHold(long session, byte[] command) {
        return machine.mayHold(session, command);
    }

    @Override
    public Stream<Holding> heldBy(long session) {
        return machine.heldBy(session);
    }

    @Override
    public long usedBytes() {
        return machine.usedBytes();
    }

    @Override
    public boolean mayGrow(long session, byte[] command) {
        return machine.mayGrow(session, command);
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
        machine.newestIndex(index);
    }

    @Override
    public List<byte[]> urgentCommandPrefixes() {
        return machine.urgentCommandPrefixes();
    }

    @Override
    public void formatLevel(int level, long index) {
        machine.formatLevel(level, index);
    }

    @Override
    public void ownKeys(Optional<OwnKeys> keys) {
        machine.ownKeys(keys);
    }

    @Override
    public void generation(long generation, long index) {
        machine.generation(generation, index);
    }
}
