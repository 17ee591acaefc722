package io.balsa.sim.sets;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Queues of jobs. It emits a numbered {@link Note} for each change, so its reader has the history of each shard. */
final class Jobs extends TypedMachine<Jobs.State> {
    /** The reply to a {@link Take} that has waited in vain. */
    static final long NONE = -1;

    /** Returns the number of its note. */
    record Add(@RoutingKey String queue, long job) implements Command<Long> {}

    /** Waits for a job, and returns it. */
    record Take(@RoutingKey String queue, long taker, long waitMillis) implements Command<Long> {}

    /** Waits until the shard has so many notes, and returns how many it has. */
    record Count(@RoutingKey String queue, long atLeast) implements Query<Long> {}

    /** @param call the job that was added, or the taker that has got it */
    record Note(long number, long call, long job) {}

    record State(long notes, List<Add> waiting) {}

    @Override
    protected State emptyState() {
        return new State(0, List.of());
    }

    @Override
    protected Handlers<State> handlers() {
        return newHandlers()
                .onCommand(Add.class, Jobs::add)
                .onCommand(Take.class, Jobs::take)
                .onQuery(Count.class, (state, count) -> state.notes())
                .readyWhen(Count.class, (state, count) -> state.notes() >= count.atLeast())
                .emits(Note.class);
    }

    private static Effect<State, Long> add(State state, Add add) {
        List<Add> waiting = new ArrayList<>(state.waiting());
        waiting.add(add);
        return changed(state, waiting, add.job(), add.job())
                .thenUnstash(add.queue())
                .thenReply(state.notes() + 1);
    }

    private static Effect<State, Long> take(State state, Take take) {
        List<Add> waiting = new ArrayList<>(state.waiting());
        for (Add first : state.waiting()) {
            if (first.queue().equals(take.queue())) {
                waiting.remove(first);
                return changed(state, waiting, take.taker(), first.job()).thenReply(first.job());
            }
        }
        return Effect.stash(take.queue(), Duration.ofMillis(take.waitMillis()), NONE);
    }

    private static Effect<State, Void> changed(State before, List<Add> waiting, long call, long job) {
        return Effect.persist(new State(before.notes() + 1, waiting)).thenEmit(new Note(before.notes() + 1, call, job));
    }
}
