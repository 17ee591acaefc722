package io.balsa.machine.apply;

import io.balsa.machine.HostedMachine;
import io.balsa.machine.Interrupts;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.SnapshotParts;
import io.balsa.machine.context.Task;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.replica.Digester;
import io.balsa.machine.replica.PoisonCommands;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.snapshot.SnapshotPolicy;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.machine.snapshot.UncheckedSnapshots;
import io.balsa.machine.snapshot.UnreadableStateException;
import io.balsa.machine.version.VersionChanges;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.Snapshot;
import io.balsa.protocol.Local;
import io.balsa.storage.CoveredEntries;
import io.balsa.storage.SnapshotPart;
import io.balsa.store.Checkpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Takes and restores snapshots of the state machine and the sessions (§7). Takes one at a time, when {@link
 * SnapshotPolicy} says that it is due.
 *
 * <p>Another actor writes the state of a {@link Freezable} machine while commands are applied. The state of any other
 * machine is written here, and commands wait.
 */
final class MachineSnapshots {
    private final HostedMachine machine;
    private final Sessions sessions;
    private final SnapshotParts parts;
    private final ActorRef<? super Local> raft;
    private final SnapshotPolicy policy;
    private final PoisonCommands poison;
    private final Digester digester;
    private final StoreHost store;
    private final ApplierContext context;
    private final Task retry = new Task(this::retry);
    private final AppliedEntries entries;
    private boolean postponed;

    /** Whether all requests for the next snapshot accept only a checked one. */
    private boolean onlyChecked;

    private boolean inProgress;
    private boolean waitsAfterFailure;
    private final MissedCommands missed;

    MachineSnapshots(
            ApplierContext context,
            Sessions sessions,
            PoisonCommands poison,
            Digester digester,
            StoreHost store,
            AppliedEntries entries) {
        this.context = context;
        this.entries = entries;
        this.store = store;
        this.poison = poison;
        this.digester = digester;
        this.machine = context.parts().machine();
        this.sessions = sessions;
        this.parts = context.parts().snapshots();
        this.raft = context.parts().raft();
        this.policy = new SnapshotPolicy(parts.limits());
        this.missed = new MissedCommands(machine.members().names());
    }

    /** Counts applied entries towards the next snapshot. */
    void applied(Entries entries) {
        policy.add(entries);
    }

    /** Records an applied entry, which may hold a configuration. */
    void applied(LogEntry entry) {
        policy.note(entry);
        missed.note(entry);
    }

    /** Returns whether enough was applied since the last snapshot, and the next one may begin. */
    boolean isDue() {
        boolean due = policy.isDue() || (store.isSnapshotUrgent() && policy.hasNews());
        boolean wanted = postponed || (due && !waitsAfterFailure && poison.allowsSnapshot());
        return wanted && !missed.areAny() && !inProgress && !digester.holdsUsersView() && store.isUsable();
    }

    void setMissingMachines(Set<String> names) {
        missed.setMissingMachines(names);
    }

    boolean isInProgress() {
        return inProgress;
    }

    void takeIfDue() {
        if (isDue()) {
            onlyChecked &= postponed;
            take();
        }
    }

    /** @param checked whether the snapshot must fail for {@link UncheckedSnapshots} */
    void request(boolean checked) {
        onlyChecked = checked && (onlyChecked || !postponed);
        take();
    }

    /** Takes a snapshot now, unless one is in progress. Tells the raft actor when there is nothing new. */
    private void take() {
        Optional<Snapshot> next = policy.next();
        postponed = !inProgress && digester.holdsUsersView();
        if (inProgress || postponed) {
            return; // the request is answered when that snapshot ends
        }
        if (missed.areAny() || next.isEmpty() || !poison.allowsSnapshot() || !store.isUsable()) {
            raft.tell(new Local.SnapshotRefused(whyRefused(), missed.areAny()));
            return;
        }
        inProgress = true;
        boolean isOptional = !policy.isDue();
        boolean mustBeChecked = isOptional && onlyChecked;
        UnaryOperator<SnapshotPart> guard = part -> {
            SnapshotPart checked = afterReadBack(part, mustBeChecked);
            return isOptional ? new OptionalSnapshot(checked, context.log()) : checked;
        };
        CoveredEntries.Facts facts = new CoveredEntries.Facts(policy.covered(), entries.encode());
        policy.cover(next.get().last());
        write(next.get(), facts, guard);
    }

    /**
     * Returns why no snapshot is taken. An operator sees this text only if the server has no snapshot yet, has a
     * damaged state, or lacks a machine.
     */
    private String whyRefused() {
        if (missed.areAny()) {
            return "this node lacks a state machine that another has; run client.sh diagnose";
        } else if (!store.isUsable()) {
            return StoreHost.UNUSABLE;
        }
        return poison.allowsSnapshot()
                ? "this node has not applied its log yet, which needs a leader; try again when it has one"
                : "this node is getting past a skipped command; try again in a moment";
    }

    private void write(Snapshot snapshot, CoveredEntries.Facts facts, UnaryOperator<SnapshotPart> guard) {
        SnapshotPart frozenSessions = sessions.freeze();
        Optional<Checkpoint> checkpoint = store.checkpoint();
        if (machine.freezable().isPresent()) {
            SnapshotPart later = guard.apply(freeze());
            parts.writer().tell(new SnapshotWriter.Write(snapshot, frozenSessions, later, checkpoint, facts));
        } else {
            SnapshotPart now = guard.apply(machine.code()::snapshot);
            SnapshotWriter.Write write = new SnapshotWriter.Write(snapshot, frozenSessions, now, checkpoint, facts);
            SnapshotWriter.writeHere(parts.store(), write, parts.writer()).ifPresent(raft::tell);
        }
    }

    /** A failure is thrown when the part is written, where the draft and the checkpoint are cleaned up. */
    private SnapshotPart freeze() {
        try {
            Consumer<OutputStream> frozen =
                    Interrupts.clearedAfter(machine.freezable().orElseThrow()::freeze);
            return frozen::accept;
        } catch (Throwable failure) {
            return out -> {
                throw failure;
            };
        }
    }

    /** Returns a part that is written only if the present states would come back from it. */
    private SnapshotPart afterReadBack(SnapshotPart part, boolean mustBeChecked) {
        Map<String, Supplier<Optional<String>>> trials = new TreeMap<>();
        machine.members()
                .versioned()
                .forEach(
                        (name, one) -> one.withSchemas().ifPresent(typed -> trials.put(name, typed.captureReadBack())));
        return Interrupts.clearing(out -> {
            trials.forEach((name, trial) -> trial.get().ifPresent(loss -> refuse(name, loss)));
            if (mustBeChecked) {
                requireChecked();
            }
            writeIfSupported(part, out);
        });
    }

    private void requireChecked() {
        UncheckedSnapshots.firstIn(machine.members()).ifPresent(why -> {
            throw new UnreadableStateException(why + "; " + UncheckedSnapshots.WAY_OUT);
        });
    }

    /** A state machine without snapshots fails only the snapshot, so that a backup cannot stop its node. */
    private static void writeIfSupported(SnapshotPart part, OutputStream out) throws IOException {
        try {
            part.write(out);
        } catch (UnsupportedOperationException unsupported) {
            throw new UnreadableStateException("a state machine does not support snapshots, so the log grows until"
                    + " its method snapshot is implemented (" + unsupported + ")");
        }
    }

    private void refuse(String name, String loss) {
        String reason = "the state of the machine " + name + " would not come back from a snapshot: " + loss
                + ". The log is kept, and grows until a command or a new version of the machine replaces that value";
        context.log().error("No snapshot is taken, because {}", reason);
        raft.tell(new Local.StateUnreadable(name));
        throw new UnreadableStateException(reason);
    }

    /** See {@link Applier.CompactState}. */
    void compactState(long run, long lastApplied) {
        store.compact(obstacle -> {
            long cleanFrom = store.mayHaveFiles()
                    ? Math.max(lastApplied, policy.covered().index() + 1)
                    : lastApplied;
            raft.tell(new Local.PurgeStep(run, cleanFrom, obstacle));
        });
    }

    /** Ends the snapshot in progress. If it has failed, the next one waits for {@link #retry}. */
    void ended(OptionalLong size) {
        inProgress = false;
        waitsAfterFailure = size.isEmpty();
        size.ifPresentOrElse(policy::saved, policy::failed);
        size.ifPresentOrElse(
                saved -> store.snapshotSaved(),
                () -> context.timers().startSingleTimer(retry, parts.limits().retry()));
    }

    /** Allows snapshots again after a failed one, and takes one if it is due. */
    private void retry() {
        waitsAfterFailure = false;
        takeIfDue();
    }

    /** Returns what this server knew of the entries that a snapshot covers, if it has taken that snapshot itself. */
    Optional<ByteBuffer> coveredEntries(Snapshot snapshot) {
        return parts.store().coveredEntries().read(snapshot.last());
    }

    /**
     * Replaces the state by that of a snapshot.
     *
     * @throws IllegalStateException when the machine rejects it
     */
    void restore(Snapshot snapshot, VersionChanges versions) {
        versions.expect(snapshot.members().decisions());
        EntryId last = snapshot.last();
        try {
            long size = parts.store().restore(last, in -> sessions.read(new DataInputStream(in)), versions::restore);
            policy.begin(snapshot, size);
        } catch (IOException e) {
            throw new IllegalStateException("the state machine rejects its snapshot up to " + last, e);
        }
    }
}
