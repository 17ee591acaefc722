package io.balsa.sim.effects;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.sim.replay.Observation;
import io.balsa.sim.replay.Step;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.typed.effect.Action;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The calls of the handlers of one machine during a seed, on all its replicas. A machine that is not typed has none.
 * The calls at a step are those of the replica that takes it first, and the others must make the same.
 */
@InternalApi
public final class ObservedEffects {
    private final String machine;
    private final SentEntries entries;
    private final TimeLeaps leaps;
    private final Map<Place, List<HandlerCall>> calls = new HashMap<>();
    private Optional<String> difference = Optional.empty();
    private boolean hasEffects;
    private long emitted;

    /** An entry has several steps when it ends sessions, or when something expires at it. */
    private record Place(Step.Kind kind, long index, long session) {
        static Place of(Step step) {
            return new Place(step.kind(), step.index(), step.session());
        }
    }

    /** @param machine the name that its steps have */
    public ObservedEffects(String machine, long seed, SentEntries entries) {
        this.machine = machine;
        this.entries = entries;
        this.leaps = new TimeLeaps(seed, entries);
    }

    /** Returns an entry as the machine sees it; see {@link TimeLeaps}. */
    public Origin inMachineTime(Origin entry) {
        return new Origin(entry.index(), leaps.toMachine(entry.time()), entry.session());
    }

    /** Returns the machine's next expiry as its host must see it. */
    public long inClusterTime(long expiry) {
        return leaps.toCluster(expiry);
    }

    /** Lets the machine's time stand still, because a timer that starts itself again would keep the log growing. */
    public void stopTime() {
        if (hasEffects) {
            leaps.stop();
        }
    }

    /** Returns whether any handler has returned an effect. */
    public boolean hasEffects() {
        return hasEffects;
    }

    /** Returns the number of events so far, which is the position of the newest. */
    public long emitted() {
        return emitted;
    }

    /**
     * Notes that a replica has taken a step.
     *
     * @param isFirst whether no other has taken it before
     */
    public void afterStep(NodeId server, Step step, HandlerSpy spy, boolean isFirst) {
        List<HandlerCall> made = spy.takeCalls();
        List<HandlerCall> first = calls.getOrDefault(Place.of(step), List.of());
        if (isFirst) {
            calls.put(Place.of(step), made);
            made.forEach(this::note);
            leaps.afterStep();
        } else if (difference.isEmpty() && !first.equals(made)) {
            difference = Optional.of("Replicas call the same handlers: at index " + step.index() + ", " + server
                    + " has run " + withActions(made) + ", and another replica " + withActions(first));
        }
    }

    private static List<String> withActions(List<HandlerCall> made) {
        return made.stream().map(call -> call + " for " + call.actions()).toList();
    }

    private void note(HandlerCall call) {
        hasEffects |= call.watches() || !call.actions().isEmpty();
        for (Action action : call.actions()) {
            if (action instanceof Action.StartTimer start) {
                leaps.noteDelay(start.delay());
            } else if (action instanceof Action.StartTimerAt start) {
                leaps.noteDelay(start.date() - call.date());
            } else if (action instanceof Action.StashCommand stash) {
                leaps.noteDelay(Math.min(stash.longestWait(), StashModel.LONGEST_WAIT));
            } else if (action instanceof Action.Emit) {
                emitted++;
            }
        }
    }

    /**
     * Returns the first broken rule, and counts the timers, waiters and events.
     *
     * @param steps of all machines, with the queries
     * @param seen what one machine shows after each of them
     * @param last the end of the log, which all replicas have applied
     */
    public Optional<String> problem(List<Step> steps, List<Observation> seen, EntryId last, EventCounts counts) {
        if (difference.isPresent() || !hasEffects) {
            return difference;
        }
        try {
            long[] times = entries.timesUpTo(last);
            EffectModel model = new EffectModel(index -> leaps.toMachine(times[(int) index]), counts);
            for (int at = 0; at < steps.size(); at++) {
                follow(steps.get(at), seen.get(at).reply(), model);
            }
            model.reach(last.index());
            return Optional.empty();
        } catch (Violation broken) {
            return Optional.of(broken.getMessage());
        }
    }

    private void follow(Step step, byte[] reply, EffectModel model) {
        if (step.machine().equals(machine)) {
            model.follow(step, calls.getOrDefault(Place.of(step), List.of()), reply);
        }
    }
}
