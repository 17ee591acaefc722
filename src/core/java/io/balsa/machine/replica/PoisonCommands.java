package io.balsa.machine.replica;

import io.balsa.InternalApi;
import io.balsa.machine.Interrupts;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.context.Task;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.session.CommandResult;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.version.VersionChanges;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.Payload;
import io.balsa.model.SkipCause;
import io.balsa.protocol.Local;
import io.balsa.protocol.reply.Digests;
import io.balsa.storage.ReplicaFiles;
import io.balsa.store.BufferedStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Gets a server past a command that its state machine fails on, when an operator says so.
 *
 * <ol>
 *   <li>The first failure ends the process, because the machine may have applied half of the command. A file keeps the
 *       index.
 *   <li>After the restart the server copies its state to disk and tries the command again: the code may be fixed.
 *   <li>If it fails again, the server restores the copy and is <em>blocked</em>: it applies nothing, but takes part in
 *       Raft. So the leader can commit a configuration that names the index as skipped. It also tries the command again
 *       after pauses of up to a minute, because the cause may pass.
 *   <li>The raft actor announces that configuration when it is committed, before it is applied. The command is then
 *       refused in its session, as a quota would refuse it.
 * </ol>
 *
 * <p>The handler of a timer fails at whatever entry has made it due, and that entry is treated in the same way.
 * The configuration then names the timer too, as a {@link SkipCause}.
 *
 * <p>A server that was down meanwhile may have applied the command with other code. It finds that out when it applies
 * the configuration, and is suspended. This needs a server to know whether it has skipped the command, so it takes no
 * snapshot between the command and the configuration.
 */
@InternalApi
public final class PoisonCommands {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(4);
    private static final int MOST_DOUBLINGS = 4;

    private final ApplierParts parts;
    private final ApplierContext context;
    private final ReplicaFiles files;
    private final Sessions sessions;
    private final VersionChanges versions;
    private final StoreHost store;
    private final Logger log;
    private final Task endOfPause;

    /** The commands to skip that this server has not reached yet. */
    private final Set<Long> announced = new TreeSet<>();

    private final Map<Long, SkipCause> announcedCauses = new HashMap<>();

    /** The commands that this server has skipped, and whose configuration it has not applied yet. */
    private final Set<Long> skippedAhead = new TreeSet<>();

    /** The skipped commands of the configuration that was applied last. */
    private List<Long> recorded = List.of();

    /** The command that the machine has failed on, now or before the last start; 0 when there is none. */
    private long suspect;

    private boolean blocked;
    private int failedRetries;

    /**
     * @param advance makes the applier go on after a pause
     */
    public PoisonCommands(
            ApplierContext context, Sessions sessions, VersionChanges versions, StoreHost store, Runnable advance) {
        this.context = context;
        this.parts = context.parts();
        this.files = parts.snapshots().replicaFiles();
        this.sessions = sessions;
        this.versions = versions;
        this.store = store;
        this.log = context.log();
        this.endOfPause = new Task(() -> {
            blocked = false;
            advance.run();
        });
        this.suspect = files.poisonIndex();
        files.deleteState();
    }

    /** Returns whether there is a command that must be applied through {@link #getPast}. */
    public boolean hasSuspect() {
        return suspect != 0;
    }

    /** Returns whether nothing may be applied. */
    public boolean isBlocked() {
        return blocked;
    }

    public boolean allowsSnapshot() {
        return skippedAhead.isEmpty();
    }

    /** Must be called before an entry is applied, because its time can make timers fire. */
    public void begin(long index) {
        if (!announced.isEmpty() && announced.remove(index)) {
            log.warn("The command at index {} is skipped, as an operator has decided", index);
            skippedAhead.add(index);
            sessions.skip(index, Optional.ofNullable(announcedCauses.remove(index)));
        }
    }

    /**
     * Applies or skips the command of the current entry.
     *
     * @throws PoisonCommandException when the machine fails
     */
    public CommandResult apply(long index, Payload.Command command) {
        try {
            return applyAndClearInterrupt(command);
        } catch (OutOfMemoryError notOfTheCommand) {
            throw notOfTheCommand;
        } catch (Throwable failure) {
            throw failed(index, machineOf(command.command()), failure);
        }
    }

    /** Records that a machine has failed at an index, and returns the exception to throw. */
    public PoisonCommandException failed(long index, String machine, Throwable failure) {
        store.requireSound();
        files.savePoisonIndex(index);
        return new PoisonCommandException(parts.group(), index, machine, failure);
    }

    /** Does what {@link Interrupts#clearedAfter} does, but allocates no lambda for each command. */
    private CommandResult applyAndClearInterrupt(Payload.Command command) {
        try {
            return sessions.apply(command);
        } finally {
            Interrupts.clear();
        }
    }

    /**
     * Applies the entries of a block up to the suspect, and tries that one if it is next.
     *
     * @param applyNext applies those of its entries that follow the last applied one
     * @return whether the entries after the suspect may be applied
     */
    public boolean getPast(Entries block, Consumer<Entries> applyNext, LongSupplier lastApplied) {
        applyNext.accept(block.upTo(suspect - 1));
        Entries one = block.from(suspect).upTo(suspect);
        if (lastApplied.getAsLong() == suspect - 1 && !one.isEmpty()) {
            retry(() -> applyNext.accept(one));
        }
        return !hasSuspect();
    }

    /**
     * Tries the suspect command by running {@code apply}. If the machine fails on it again, or the state cannot be
     * copied first, the server is blocked before that command.
     */
    private void retry(Runnable apply) {
        if (blocked) {
            return;
        }
        if (announced.contains(suspect)) {
            apply.run();
            unblock();
            return;
        }
        OptionalLong copy = copyState();
        if (copy.isPresent()) {
            retry(apply, copy.getAsLong());
        } else {
            // Without a copy of the state a failure could not be undone, so the command is not tried now. With the file
            // deleted, the next start applies the command like any other.
            files.deletePoisonIndex();
            block("the state machine has failed at index " + suspect + " before the last start", Optional.empty());
        }
        files.deleteState();
    }

    private void retry(Runnable apply, long copySize) {
        Optional<PoisonCommandException> again = attempt(apply);
        if (again.isEmpty()) {
            unblock();
            return;
        }
        log.error(
                "The state machine has failed again at index {}",
                suspect,
                again.get().getCause());
        files.restoreState(copySize, in -> {
            sessions.read(new DataInputStream(in));
            versions.restore(in);
        });
        block(
                again.get().problem(),
                Optional.of(new SkipCause(suspect, again.get().timer())));
    }

    /**
     * Applies the command in a trial of the store, and takes its writes back if it fails. The copy of the state cannot
     * do that, because it has only the summary of the state on disk.
     */
    private Optional<PoisonCommandException> attempt(Runnable apply) {
        try (BufferedStore.Trial writes = store.trial()) {
            try {
                apply.run();
                return Optional.empty();
            } catch (PoisonCommandException again) {
                forgetIfOverflowed(writes);
                writes.rollBack();
                return Optional.of(again);
            } finally {
                forgetIfOverflowed(writes); // also by keys that expire at this entry, which ends the process
            }
        }
    }

    /**
     * Deletes the file with the command's index if the trial had too many writes to take back. The next start then
     * applies the command without a trial.
     */
    private void forgetIfOverflowed(BufferedStore.Trial writes) {
        if (writes.hasOverflowed()) {
            files.deletePoisonIndex();
        }
    }

    private OptionalLong copyState() {
        try {
            return OptionalLong.of(files.saveState(out -> {
                sessions.write(new DataOutputStream(out));
                parts.machine().code().snapshot(out);
            }));
        } catch (OutOfMemoryError fatal) {
            throw fatal;
        } catch (Throwable e) {
            store.requireSound();
            log.warn("The state cannot be copied, so the command at index {} is tried at the next start", suspect, e);
            return OptionalLong.empty();
        }
    }

    /** A committed configuration names these commands as skipped. */
    public void announce(List<Long> indexes, List<SkipCause> causes, long lastApplied) {
        causes.stream()
                .filter(cause -> cause.index() > lastApplied)
                .forEach(cause -> announcedCauses.put(cause.index(), cause));
        indexes.stream().filter(index -> index > lastApplied).forEach(announced::add);
        blocked = blocked && !announced.contains(suspect);
    }

    /**
     * Checks that this server has skipped the commands that an applied entry names for the first time. If not, calls
     * {@code suspend} at once, because reads may wait for this entry.
     */
    public void applied(LogEntry entry, Configuration configuration, Runnable suspend) {
        for (long index : configuration.decisions().skipped()) {
            if (!recorded.contains(index) && !skippedAhead.remove(index)) {
                suspend.run();
                parts.raft().tell(new Local.SkippedCommandApplied(index, entry.index()));
            }
        }
        recorded = configuration.decisions().skipped();
    }

    /** The state is now that of a snapshot, which ends at {@code index} with this configuration. */
    public void restored(long index, Configuration configuration) {
        recorded = configuration.decisions().skipped();
        announced.removeIf(skipped -> skipped <= index);
        announcedCauses.keySet().retainAll(announced);
        skippedAhead.clear();
        if (suspect != 0 && suspect <= index) {
            unblock();
        }
    }

    private void block(String problem, Optional<SkipCause> cause) {
        blocked = true;
        context.timers()
                .startSingleTimer(
                        endOfPause, FIRST_PAUSE.multipliedBy(1L << Math.min(failedRetries++, MOST_DOUBLINGS)));
        parts.raft().tell(new Local.Blocked(suspect, problem, cause));
    }

    private void unblock() {
        blocked = false;
        suspect = 0;
        failedRetries = 0;
        context.timers().cancel(endOfPause);
        files.deletePoisonIndex();
        parts.raft().tell(Local.Blocked.NO_MORE);
    }

    private String machineOf(byte[] command) {
        return parts.machine().members().hasName(command) ? MachineAddress.name(command) : Digests.MAIN;
    }
}
