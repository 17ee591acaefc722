package io.balsa.machine.apply;

import io.balsa.machine.HostAware;
import io.balsa.machine.HostedMachine;
import io.balsa.machine.KeptEffects;
import io.balsa.machine.context.AppliedIndex;
import io.balsa.machine.session.Sessions;
import io.balsa.model.Decisions;
import java.util.List;

/** Carries out what a restore or a forced recovery means for the replicated state. */
final class Generations {
    private final HostAware machine;
    private final List<KeptEffects> effects;
    private final Sessions sessions;
    private final AppliedIndex applied;
    private long generation;

    Generations(HostedMachine machine, Sessions sessions, AppliedIndex applied) {
        this.machine = machine.aware();
        this.effects = machine.members().all(HostedMachine::effects);
        this.sessions = sessions;
        this.applied = applied;
    }

    /**
     * Applies the entry of a configuration. A forced one ends all sessions, with all that they hold. Their clients may
     * have got locks and replies in the lost history, and would otherwise go on renewing a session that lacks them.
     */
    void apply(Decisions decisions, long index) {
        if (decisions.restored()) {
            effects.forEach(kept -> kept.inGeneration(generation, true));
            sessions.closeAll();
        }
        use(decisions, index);
    }

    /** Uses the generation of an entry, or of a snapshot that is restored next. */
    void use(Decisions decisions, long index) {
        effects.forEach(kept -> kept.inGeneration(decisions.generation(), decisions.restored()));
        if (decisions.generation() == generation) {
            return;
        }
        generation = decisions.generation();
        applied.inGeneration(generation);
        machine.generation(generation, index);
    }
}
