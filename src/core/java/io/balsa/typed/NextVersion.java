package io.balsa.typed;

import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A version of a {@link TypedMachine} that states only what has changed. It inherits the handlers, timers, events,
 * conditions, size and codecs of the previous version. What its own {@link #handlers} declare is added, and replaces an
 * inherited declaration whose record has the same simple name.
 *
 * <p>The inherited handlers work on the old state. The new state must therefore have the same type, or contain the old
 * one. If it cannot, see {@link Handlers#after}.
 *
 * @param <S> the type of the state
 */
public abstract class NextVersion<S> extends TypedMachine<S> {
    private final Handlers.Predecessor<?, S> predecessor;
    private final UnaryOperator<Handlers<S>> inheritance;

    /** Succeeds a version, and keeps its state unchanged. */
    protected NextVersion(TypedMachine<S> previous) {
        this(previous, same -> same, same -> same, (state, next) -> next);
    }

    /**
     * Succeeds a version, and migrates its state.
     *
     * @param previous a new instance of the class that the cluster runs now, unchanged
     * @param migration derives the state of this version from that of the previous one, deterministically
     * @param part returns the old state within a new one
     * @param withPart returns a new state in which that part is replaced
     */
    protected <P> NextVersion(
            TypedMachine<P> previous,
            Function<? super P, ? extends S> migration,
            Function<S, P> part,
            BiFunction<S, P, S> withPart) {
        Handlers.Predecessor<P, S> before = new Handlers.Predecessor<>(
                Objects.requireNonNull(previous, "previous"), Objects.requireNonNull(migration, "migration"));
        StatePart<S, P> old =
                new StatePart<>(Objects.requireNonNull(part, "part"), Objects.requireNonNull(withPart, "withPart"));
        this.predecessor = before;
        this.inheritance = own -> own.inheriting(before, old);
    }

    /** Returns the result of migrating the previous version's empty state. */
    @Override
    protected final S emptyState() {
        return predecessor.migrated();
    }

    /** Returns the codecs of the previous version, unless this is overridden. */
    @Override
    protected Codecs codecs() {
        return predecessor.machine().codecs();
    }

    @Override
    final Handlers<S> allHandlers() {
        return inheritance.apply(handlers());
    }
}
