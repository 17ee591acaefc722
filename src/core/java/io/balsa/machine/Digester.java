package io.balsa.machine;

import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Payload;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.SnapshotPart;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/**
 * Digests the sessions and each state machine at one index, so that the members can compare their replicas.
 *
 * <p>The applier's thread only captures the state, and the actor that writes snapshots hashes it. A machine that is
 * neither {@link Freezable} nor {@link Digestible} is hashed here, and commands wait. A machine that fails is left out,
 * and the digests say so: a comparison must never end a server.
 *
 * <p>A user's {@link Freezable} may support only one frozen view at a time. So it is left out while a snapshot or a
 * digest is in progress, and a snapshot waits for a digest that has such a view.
 */
final class Digester {
    private final Applier.Parts parts;
    private final Sessions sessions;
    private final ActorRef<Applier.Command> applier;
    private final Logger log;
    private boolean inProgress;
    private boolean holdsUsersView;

    /** The newest capture that waits for the one in progress. It replaces an older one, which limits memory. */
    private Optional<Capture> next = Optional.empty();

    /** @param hash computes the hash; its argument may slow a stream down */
    private record Part(String name, boolean exact, Hash hash) {}

    private interface Hash {
        long of(UnaryOperator<OutputStream> pace) throws IOException;
    }

    private record Capture(long index, List<Part> parts, List<Digests.LeftOut> leftOut, long blockingBytes) {}

    Digester(Applier.Parts parts, Sessions sessions, ActorRef<Applier.Command> applier, Logger log) {
        this.parts = parts;
        this.sessions = sessions;
        this.applier = applier;
        this.log = log;
    }

    /**
     * Digests the current state, which is that after this {@link Payload.Verify}. The raft actor gets the result.
     *
     * <p>Does nothing for an entry from before this server's start, because its machine may be of another version than
     * the one that the others have digested then. Of the entries in one block, only the newest counts.
     */
    void digest(EntryId entry, Entries block, boolean snapshotInProgress) {
        EntryId recovered = parts.recovered();
        if ((entry.index() <= recovered.index() && entry.term() <= recovered.term())
                || block.hasVerifyAfter(entry.index())) {
            return;
        }
        next = Optional.of(capture(entry.index(), !snapshotInProgress && !inProgress));
        if (!inProgress) {
            startNext();
        }
    }

    /** Returns whether a snapshot must wait. */
    boolean holdsUsersView() {
        return holdsUsersView;
    }

    /** The digests in progress are done; starts those that wait. */
    void ended() {
        holdsUsersView = false;
        startNext();
    }

    private void startNext() {
        inProgress = next.isPresent();
        next.ifPresent(capture -> parts.snapshots().writer().tell(new SnapshotWriter.Digest(pace -> {
            parts.raft().tell(new Local.Digested(hash(capture, pace), capture.blockingBytes()));
            applier.tell(Applier.Tick.DIGESTED);
        })));
        next = Optional.empty();
    }

    /** Returns one hash of the sessions and all machines, computed on this thread. */
    long hashAll() {
        StateHash hash = new StateHash();
        try {
            sessions.write(new DataOutputStream(hash));
            parts.machine().snapshot(hash);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a hash cannot fail", e);
        }
        return hash.value();
    }

    /** The sessions keep the replies of all machines, so their digest is exact only if those of all machines are. */
    private Capture capture(long index, boolean mayFreeze) {
        List<Part> captured = new ArrayList<>();
        List<Digests.LeftOut> leftOut = new ArrayList<>();
        long blockingBytes = 0;
        Map<String, StateMachine> machines = NamedMachines.of(parts.machine()).sections();
        for (Map.Entry<String, StateMachine> machine : machines.entrySet()) {
            String name = machine.getKey().isEmpty() ? Digests.MAIN : machine.getKey();
            boolean freezes = machine.getValue() instanceof Freezable && !isExact(machine.getValue());
            if (freezes && !mayFreeze) {
                leftOut.add(new Digests.LeftOut(name, false));
                continue;
            }
            holdsUsersView |= freezes;
            StateHash now = new StateHash();
            attempt(name, () -> new Part(name, isExact(machine.getValue()), capture(machine.getValue(), now)))
                    .ifPresentOrElse(captured::add, () -> leftOut.add(new Digests.LeftOut(name, true)));
            blockingBytes += now.length();
        }
        boolean exact = machines.values().stream().allMatch(Digester::isExact);
        captured.add(new Part(Digests.SESSIONS, exact, later(sessions.freeze())));
        return new Capture(index, captured, leftOut, blockingBytes);
    }

    /** @param now receives the snapshot of a machine whose state cannot be captured */
    private static Hash capture(StateMachine machine, StateHash now) throws IOException {
        if (machine instanceof Stored stored) {
            Stored.ContentHash content = stored.contentHash();
            return pace -> content.compute(pace.apply(OutputStream.nullOutputStream()));
        }
        if (machine instanceof Digestible digestible) {
            Supplier<byte[]> digest = digestible.digest();
            return later(out -> out.write(digest.get()));
        }
        if (machine instanceof Freezable freezable) {
            return later(freezable.freeze()::accept);
        }
        machine.snapshot(now);
        return pace -> now.value();
    }

    private static Hash later(SnapshotPart content) {
        return pace -> {
            StateHash hash = new StateHash();
            content.write(pace.apply(hash));
            return hash.value();
        };
    }

    private static boolean isExact(StateMachine machine) {
        return machine instanceof Digestible || machine instanceof CanonicalSnapshot || machine instanceof Stored;
    }

    private Digests hash(Capture capture, UnaryOperator<OutputStream> pace) {
        List<Digests.Part> hashed = new ArrayList<>();
        List<Digests.LeftOut> leftOut = new ArrayList<>(capture.leftOut());
        for (Part part : capture.parts()) {
            attempt(part.name(), () -> new Digests.Part(part.name(), part.hash().of(pace), part.exact()))
                    .ifPresentOrElse(hashed::add, () -> leftOut.add(new Digests.LeftOut(part.name(), true)));
        }
        return new Digests(capture.index(), hashed, Optional.of(leftOut));
    }

    private interface UserCode<T> {
        T call() throws IOException;
    }

    private <T> Optional<T> attempt(String machine, UserCode<T> code) {
        try {
            return Optional.of(code.call());
        } catch (OutOfMemoryError fatal) {
            throw fatal;
        } catch (Throwable e) {
            log.warn("The state machine {} failed to give a digest or a snapshot, so it is not compared", machine, e);
            return Optional.empty();
        }
    }
}
