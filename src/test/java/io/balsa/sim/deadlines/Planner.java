package io.balsa.sim.deadlines;

import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.time.Instant;

/** A state machine that emits a {@link Line} for all that it does. The lines form a chain, so none can be missed. */
final class Planner {
    /** Starts a timer for a date, and returns the present one. The event has so many more bytes. */
    record Plan(long id, long due, boolean fails, int padding) implements Command<Long> {}

    /** Waits for ever. */
    record Wait() implements Command<Boolean> {}

    /** Returns the link of the newest line. */
    record Last() implements Query<Long> {}

    record Due(Plan plan) {}

    record Line(long previous, boolean isFired, Plan plan, long date, String padding) {
        long link() {
            return (31 * previous + plan.id()) * 31 + 2 * date + (isFired ? 1 : 0);
        }
    }

    private Planner() {}

    private static Line planned(long last, Plan plan, Instant date) {
        return new Line(last, false, plan, date.toEpochMilli(), "x".repeat(plan.padding()));
    }

    private static Line fired(long last, Due due, Instant date) {
        if (due.plan().fails()) {
            throw new IllegalStateException("the handler of a timer has a bug");
        }
        return new Line(last, true, due.plan(), date.toEpochMilli(), "");
    }

    private static <S> Effect<S, Long> effect(Effect<S, Void> first, Line line) {
        Effect<S, Long> emitting = first.thenEmit(line).thenReply(line.date());
        return line.isFired()
                ? emitting
                : emitting.thenStartTimer(
                        "t" + line.plan().id(),
                        new Due(line.plan()),
                        Instant.ofEpochMilli(line.plan().due()));
    }

    static final class OnHeap extends TypedMachine<Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected Handlers<Long> handlers() {
            return newHandlers()
                    .onCommand(Plan.class, (last, plan, origin, date) -> add(planned(last, plan, date)))
                    .onTimer(Due.class, (last, due, origin, date) -> add(fired(last, due, date)))
                    .onCommand(Wait.class, (last, wait) -> Effect.stash("all", Duration.ofHours(1), false))
                    .onQuery(Last.class, (last, query) -> last)
                    .emits(Line.class);
        }

        private static Effect<Long, Long> add(Line line) {
            return effect(Effect.persist(line.link()), line);
        }
    }

    static final class OnDisk extends TypedDiskMachine {
        private final Table<String, Long> links = table("links", String.class, Long.class);

        @Override
        protected DiskHandlers handlers() {
            return newHandlers()
                    .onCommandWithEffect(
                            Plan.class, (store, plan, origin, date) -> add(store, planned(last(store), plan, date)))
                    .onTimer(Due.class, (store, due, origin, date) -> add(store, fired(last(store), due, date)))
                    .onCommandWithEffect(
                            Wait.class, (store, wait, origin) -> Effect.stash("all", Duration.ofHours(1), false))
                    .onQuery(Last.class, (view, query) -> last(view))
                    .emits(Line.class);
        }

        private long last(StoreView view) {
            return links.get(view, "last").orElse(0L);
        }

        private Effect<?, Long> add(Store store, Line line) {
            links.put(store, "last", line.link());
            return effect(Effect.none(), line);
        }
    }
}
