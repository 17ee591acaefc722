package io.balsa.machine.apply;

import io.balsa.machine.DueHandlerException;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.Interrupts;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.replica.PoisonCommands;
import io.balsa.machine.session.CommandResult;
import io.balsa.machine.session.Sessions;
import io.balsa.machine.version.ReplayCheck;
import io.balsa.machine.version.VersionChanges;
import io.balsa.model.Configuration;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.LogEntry;
import io.balsa.model.OwnKeys;
import io.balsa.model.Payload;
import io.balsa.model.Snapshot;
import java.util.Optional;

/** Carries out what one entry of the log means for the sessions and the state machines. */
final class ReplicatedState {
    private final HostedMachine machine;
    private final Sessions sessions;
    private final PendingReplies replies;
    private final PoisonCommands poison;
    private final VersionChanges versions;
    private final StoreHost store;
    private final Generations generations;
    private final ReplayCheck replay;
    private final EffectHost effects;
    private final AppliedEntries entries;
    private Rules rules;
    private long lastChange;

    ReplicatedState(
            ApplierContext context,
            Sessions sessions,
            PendingReplies replies,
            PoisonCommands poison,
            VersionChanges versions,
            StoreHost store) {
        this.machine = context.parts().machine();
        this.sessions = sessions;
        this.replies = replies;
        this.poison = poison;
        this.versions = versions;
        this.store = store;
        this.generations = new Generations(machine, sessions, context.parts().applied());
        this.replay = new ReplayCheck(context.parts(), context.log());
        this.effects = new EffectHost(context, sessions, store);
        this.entries = new AppliedEntries(machine.members(), context.parts().applied());
        useFormats(Rules.OF_FIRST, 0);
    }

    EffectHost effects() {
        return effects;
    }

    AppliedEntries entries() {
        return entries;
    }

    ReplayCheck replay() {
        return replay;
    }

    /** Replaces the state by that of a snapshot, unless the disk is damaged or full; see {@link StoreHost#restore}. */
    void restore(Snapshot snapshot, MachineSnapshots snapshots) {
        entries.restored(snapshot.last().index(), snapshots.coveredEntries(snapshot));
        lastChange = snapshot.last().index();
        store.restore(snapshot, () -> {
            useFormats(snapshot.members().rules(), snapshot.last().index());
            useKeys(snapshot.members());
            generations.use(snapshot.members().decisions(), snapshot.last().index());
            snapshots.restore(snapshot, versions);
            sessions.use(snapshot.members());
        });
    }

    /** @param suspend is run when the entry shows that this state is wrong */
    void apply(LogEntry entry, Runnable suspend) {
        Interrupts.clear(); // the machine may have left one when it was asked for its digest or size
        poison.begin(entry.index());
        if (entry.payload() instanceof Payload.NoOp empty && empty.date().isPresent()) {
            effects.stamp(entry, empty.date().get());
        }
        try {
            begin(entry);
            applyPayload(entry, suspend);
            noteSessions(entry.index());
        } catch (DueHandlerException failure) {
            throw poison.failed(entry.index(), failure.machine(), failure);
        }
    }

    private void begin(LogEntry entry) {
        boolean isEmpty = entry.payload() instanceof Payload.NoOp || entry.payload() instanceof Payload.Verify;
        boolean expires =
                machine.timed().isPresent() && Math.max(entry.time(), sessions.time()) >= machine.nextExpiry();
        sessions.begin(entry.index(), entry.time());
        if (expires) {
            entries.onDeletion(entry.index());
        }
        if (!isEmpty || expires || sessions.hasEndedAny()) {
            lastChange = entry.index();
        }
    }

    private void noteSessions(long index) {
        if (sessions.hasEndedAny()) {
            entries.onDeletion(index);
        }
        entries.onRepliesDropped(index, sessions.oldestDroppedReply());
    }

    /** Returns the last entry that may have changed the state. An empty one does so only if something expires at it. */
    long lastChange() {
        return lastChange;
    }

    void forgetChanges(long index) {
        machine.members().all().forEach(member -> member.aware().forgetChanges(index));
    }

    private void applyPayload(LogEntry entry, Runnable suspend) {
        Payload payload = entry.payload();
        if (payload instanceof Payload.Command command) {
            CommandResult result = applyCommand(entry.index(), command);
            replay.check(entry.index(), command.command(), result);
            entries.onCommand(entry.index(), command.command(), result);
            replies.command(entry.id(), result, sessions.keepsReplyTo(command));
        } else if (payload instanceof Payload.OpenSession open) {
            long session = open.idAt(entry.index());
            if (sessions.open(session, open)) {
                replies.opened(entry.id(), session, expiryFor(open));
            } else {
                replies.refused(entry.id());
            }
        } else if (payload instanceof Payload.CloseSession close) {
            sessions.close(close.session());
            replies.closed(entry.id());
        } else if (payload instanceof Payload.Reconfigure change) {
            reconfigure(entry, change.configuration(), suspend);
            replies.passed(entry.id());
        } else {
            replies.passed(entry.id());
        }
    }

    private void reconfigure(LogEntry entry, Configuration configuration, Runnable suspend) {
        useFormats(configuration.rules(), entry.index());
        useKeys(configuration);
        sessions.use(configuration);
        poison.applied(entry, configuration, suspend);
        generations.apply(configuration.decisions(), entry.index());
        if (versions.apply(configuration.decisions(), entry.index())) {
            entries.onMigration(entry.index());
        }
    }

    private CommandResult applyCommand(long index, Payload.Command command) {
        return replay.wasRefused(index)
                ? effects.replayRefusal(() -> poison.apply(index, command))
                : poison.apply(index, command);
    }

    /** Returns the lifetime for the answer to a client; empty when commands can't name a machine. */
    private Optional<Long> expiryFor(Payload.OpenSession open) {
        return rules.hasNamedMachines() && machine.group().isPresent()
                ? Optional.of(open.expireAfterMillis())
                : Optional.empty();
    }

    private void useKeys(Configuration configuration) {
        Optional<OwnKeys> keys = configuration.decisions().sharding().ownKeys();
        effects.ownKeys(keys);
        machine.aware().ownKeys(keys);
    }

    private void useFormats(Rules next, long index) {
        rules = next;
        store.use(next);
        effects.use(next);
        machine.aware().formatLevel(next.level(), index);
    }
}
