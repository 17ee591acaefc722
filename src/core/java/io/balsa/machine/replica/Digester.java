package io.balsa.machine.replica;

import io.balsa.InternalApi;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.Stored;
import io.balsa.machine.codec.StateHash;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.session.Sessions;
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
@InternalApi
public final class Digester {
    private final ApplierParts parts;
    private final Sessions sessions;
    private final Runnable afterDigests;
    private final ApplierContext context;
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

    /** Asks for the {@link Hashed} of the present state. The simulator compares replicas by it. */
    public record GetHash(ActorRef<Hashed> replyTo) implements ApplierMessage {}

    /** One hash of the sessions and the machine's snapshot, which is equal on all servers at the same index. */
    public record Hashed(long appliedIndex, long hash) {}

    /** @param afterDigests runs on the applier's thread when digests are done, for which a snapshot may have waited */
    public Digester(ApplierContext context, Sessions sessions, Runnable afterDigests) {
        this.parts = context.parts();
        this.context = context;
        this.sessions = sessions;
        this.afterDigests = afterDigests;
    }

    /**
     * Digests the current state, which is that after this {@link Payload.Verify}. The raft actor gets the result.
     *
     * <p>Does nothing for an entry from before this server's start, because its machine may be of another version than
     * the one that the others have digested then. Of the entries in one block, only the newest counts.
     */
    public void digest(EntryId entry, Entries block, boolean snapshotInProgress) {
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

    /** Returns whether a digest holds a frozen view of a user's machine, so that a snapshot must wait. */
    public boolean holdsUsersView() {
        return holdsUsersView;
    }

    /** The digests in progress are done; starts those that wait. */
    private void ended() {
        holdsUsersView = false;
        startNext();
        afterDigests.run();
    }

    private void startNext() {
        inProgress = next.isPresent();
        next.ifPresent(capture -> parts.snapshots().writer().tell(new SnapshotWriter.Digest(pace -> {
            parts.raft().tell(new Local.Digested(hash(capture, pace), capture.blockingBytes()));
            context.resume(this::ended);
        })));
        next = Optional.empty();
    }

    /** Computes the hash on this thread. */
    public void answer(GetHash request, long appliedIndex) {
        StateHash hash = new StateHash();
        try {
            sessions.write(new DataOutputStream(hash));
            parts.machine().code().snapshot(hash);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to a hash cannot fail", e);
        }
        request.replyTo().tell(new Hashed(appliedIndex, hash.value()));
    }

    /**
     * Captures the machines and the sessions for hashing. The digest of the sessions is exact only if those of all
     * machines are, because the sessions keep the machines' replies.
     */
    private Capture capture(long index, boolean mayFreeze) {
        List<Part> captured = new ArrayList<>();
        List<Digests.LeftOut> leftOut = new ArrayList<>();
        long blockingBytes = 0;
        Map<String, HostedMachine> machines = parts.machine().members().sections();
        for (Map.Entry<String, HostedMachine> section : machines.entrySet()) {
            String name = section.getKey().isEmpty() ? Digests.MAIN : section.getKey();
            HostedMachine machine = section.getValue();
            boolean freezes = machine.freezable().isPresent() && !machine.hasExactDigest();
            if (freezes && !mayFreeze) {
                leftOut.add(new Digests.LeftOut(name, false));
                continue;
            }
            holdsUsersView |= freezes;
            StateHash now = new StateHash();
            attempt(name, () -> new Part(name, machine.hasExactDigest(), capture(machine, now)))
                    .ifPresentOrElse(captured::add, () -> leftOut.add(new Digests.LeftOut(name, true)));
            blockingBytes += now.length();
        }
        boolean exact = machines.values().stream().allMatch(HostedMachine::hasExactDigest);
        captured.add(new Part(Digests.SESSIONS, exact, later(sessions.freeze())));
        return new Capture(index, captured, leftOut, blockingBytes);
    }

    /** @param now receives the snapshot of a machine whose state cannot be captured */
    private static Hash capture(HostedMachine machine, StateHash now) throws IOException {
        if (machine.stored().isPresent()) {
            Stored.ContentHash content = machine.stored().get().contentHash();
            return pace -> content.compute(pace.apply(OutputStream.nullOutputStream()));
        }
        if (machine.digestible().isPresent()) {
            Supplier<byte[]> digest = machine.digestible().get().digest();
            return later(out -> out.write(digest.get()));
        }
        if (machine.freezable().isPresent()) {
            return later(machine.freezable().get().freeze()::accept);
        }
        machine.code().snapshot(now);
        return pace -> now.value();
    }

    private static Hash later(SnapshotPart content) {
        return pace -> {
            StateHash hash = new StateHash();
            content.write(pace.apply(hash));
            return hash.value();
        };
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
            context.log()
                    .warn(
                            "The state machine {} failed to give a digest or a snapshot, so it is not compared",
                            machine,
                            e);
            return Optional.empty();
        }
    }
}
