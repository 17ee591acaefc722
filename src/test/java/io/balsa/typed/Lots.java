package io.balsa.typed;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A state machine for a set, whose later versions a test chooses. */
public final class Lots extends TypedMachine<Lots.State> {
    private final UnaryOperator<Handlers<State>> change;

    public record State(List<String> lots) {}

    public record Open(@RoutingKey String id, String seller) implements Command<Boolean> {}

    public record Clear() implements Command<Boolean> {}

    public record Has(@RoutingKey String id) implements Query<Boolean> {}

    /** The same bytes with another key. */
    public interface BySeller {
        record Open(String id, @RoutingKey String seller) implements Command<Boolean> {}
    }

    /** Version 2, which moves the key of {@code Open}. */
    public static final class Moved extends NextVersion<State> {
        public Moved() {
            super(new Lots());
        }

        @Override
        protected Handlers<State> handlers() {
            return newHandlers().onCommand(BySeller.Open.class, (state, open) -> Effect.reply(false));
        }
    }

    public Lots() {
        this(handlers -> handlers.onCommand(Open.class, Lots::open));
    }

    private Lots(UnaryOperator<Handlers<State>> change) {
        this.change = change;
    }

    /** Returns a version 1 that has this record in place of {@link Open}. */
    public static Lots with(Class<? extends Command<Boolean>> open) {
        return new Lots(handlers -> handlers.onCommand(open, (state, any) -> Effect.reply(true)));
    }

    /** Returns the next version, with this record in place of {@link Open}. */
    public Lots then(Class<? extends Command<Boolean>> open) {
        return new Lots(handlers -> with(open).change.apply(handlers).after(this, state -> state));
    }

    @Override
    protected State emptyState() {
        return new State(List.of());
    }

    @Override
    protected Handlers<State> handlers() {
        return change.apply(newHandlers()
                .onCommand(
                        Clear.class,
                        (state, clear) -> Effect.persist(emptyState()).thenReply(true))
                .onQuery(Has.class, (state, has) -> state.lots().contains(has.id()))
                .readyWhen(Has.class, (state, has) -> state.lots().contains(has.id())));
    }

    private static Effect<State, Boolean> open(State state, Open open) {
        return Effect.persist(new State(Stream.concat(state.lots().stream(), Stream.of(open.id()))
                        .toList()))
                .thenReply(true);
    }
}
