package io.balsa.machine.apply;

import io.balsa.machine.DateUse;
import io.balsa.machine.HostedMachines;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.SchemaMachine;
import io.balsa.machine.SessionMachine;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.Task;
import io.balsa.machine.disk.StoreHost;
import io.balsa.machine.session.CommandResult;
import io.balsa.machine.session.Sessions;
import io.balsa.model.DateStamp;
import io.balsa.model.EffectReport;
import io.balsa.model.FormatLevel.Rules;
import io.balsa.model.LogEntry;
import io.balsa.model.MachineAddress;
import io.balsa.model.OwnKeys;
import io.balsa.protocol.Local;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives the typed state machines the date, and tells the raft actor about their timers, waiters and readers. */
final class EffectHost {
    /** A report reads an event for each reader, so it is not made after each batch of entries. */
    private static final Duration REPORT_AFTER = Duration.ofMillis(500);

    private final ApplierContext context;
    private final Sessions sessions;
    private final StoreHost store;
    private final List<Named> machines = new ArrayList<>();
    private final Task report = new Task(this::report);
    private boolean isReportDue;
    private boolean wasInUse;
    private long appliedIndex = -1;
    private long appliedAt;

    private record Named(String name, boolean isMain, SchemaMachine machine, KeptEffects effects) {
        byte[] addressed(byte[] command) {
            return isMain ? command : MachineAddress.put(name, command);
        }
    }

    EffectHost(ApplierContext context, Sessions sessions, StoreHost store) {
        this.context = context;
        this.sessions = sessions;
        this.store = store;
        HostedMachines all = context.parts().machine().members();
        all.versioned()
                .forEach((name, one) -> one.effects().ifPresent(effects -> {
                    effects.named(name);
                    machines.add(new Named(
                            name,
                            one.code() == all.main().code(),
                            one.withSchemas().orElseThrow(),
                            effects));
                }));
        if (DateUse.of(context.parts().machine().code()) == DateUse.NONE) {
            context.parts().applied().reachesDate(SessionMachine.NEVER);
        }
    }

    void use(Rules rules) {
        machines.forEach(one -> one.effects().use(rules));
    }

    /** Applies a command that this node refused before its restart; see {@link KeptEffects#replaysRefusal}. */
    CommandResult replayRefusal(Supplier<CommandResult> apply) {
        machines.forEach(one -> one.effects().replaysRefusal(true));
        try {
            return apply.get();
        } finally {
            machines.forEach(one -> one.effects().replaysRefusal(false));
        }
    }

    void ownKeys(Optional<OwnKeys> keys) {
        machines.forEach(one -> one.effects().owning(keys));
    }

    void stamp(LogEntry entry, DateStamp stamp) {
        Origin origin = new Origin(entry.index(), Math.max(entry.time(), sessions.time()), 0);
        machines.forEach(one -> one.machine().applyDateStamp(origin, stamp.forMachine(one.name())));
        context.parts().applied().reachesDate(stamp.earliest());
        wasInUse = true;
    }

    /** Makes a report due, unless no state machine has had anything to report. */
    void applied(long index) {
        for (int i = 0; i < machines.size() && !wasInUse; i++) {
            wasInUse = machines.get(i).effects().isInUse();
        }
        if (wasInUse && index != appliedIndex) {
            appliedIndex = index;
            appliedAt = context.parts().nanos().getAsLong();
            reportSoon();
        }
    }

    private void reportSoon() {
        if (!isReportDue) {
            isReportDue = true;
            context.timers().startSingleTimer(report, REPORT_AFTER);
        }
    }

    private void report() {
        isReportDue = false;
        if (!store.isUsable()) {
            return;
        }
        Origin last = new Origin(appliedIndex, sessions.time(), 0);
        try {
            List<EffectReport> reports = machines.stream()
                    .flatMap(one -> one.machine().reportOnEffects(last).stream())
                    .toList();
            context.parts().applied().reports(new AppliedIndex.Effects(appliedIndex, appliedAt, reports));
        } catch (RuntimeException failure) {
            store.requireDamage(failure);
            store.poll();
        }
    }

    void findAbandoned(long term) {
        context.parts()
                .raft()
                .tell(new Local.Abandoned(machines.stream()
                        .flatMap(one ->
                                one.effects().findAbandoned(term).stream().map(one::addressed))
                        .toList()));
    }
}
