package io.balsa.typed;

import io.balsa.machine.Measurable;
import io.balsa.machine.SessionMachine.Origin;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The state of a {@link TypedMachine} as the quota sees it, if the running version has not called {@code sized}. */
final class MeasuredState implements Measurable {
    /**
     * A state with more outer elements is judged by their number if possible, because measuring it for each command
     * would be slow. Replicas decide by this number, so it must not change.
     */
    private static final long MANY_ELEMENTS = 10_000;

    private final Supplier<Optional<Unsized<?>>> current;

    /** The state that was measured last. */
    private WeakReference<Object> known = new WeakReference<>(null);

    private StateSize knownSize;

    /** @param trial returns the state that a command would leave */
    record Unsized<S>(S state, Codec<S> codec, BiFunction<Origin, byte[], S> trial) {}

    MeasuredState(Supplier<Optional<Unsized<?>>> current) {
        this.current = current;
    }

    @Override
    public Size size() {
        return current.get()
                .map(this::sizeOf)
                .map(size -> new Size(size.bytes(), size.values()))
                .orElse(Size.NONE);
    }

    private <S> StateSize sizeOf(Unsized<S> now) {
        if (known.get() != now.state()) {
            knownSize = StateSize.of(now.state(), now.codec());
            known = new WeakReference<>(now.state());
        }
        return knownSize;
    }

    @Override
    public long outerElements() {
        return current.get()
                .map(now -> StateSize.outerElements(now.state(), now.codec()))
                .orElse(0L);
    }

    @Override
    public boolean wouldGrow(Origin origin, byte[] command, boolean mayChange) {
        return current.get()
                .filter(now -> grows(now, origin, command, mayChange))
                .isPresent();
    }

    private <S> boolean grows(Unsized<S> now, Origin origin, byte[] command, boolean mayChange) {
        S next = now.trial().apply(origin, command);
        long outer = StateSize.outerElements(now.state(), now.codec());
        long added = StateSize.outerElements(next, now.codec()) - outer;
        if (next == now.state() || (outer > MANY_ELEMENTS && (added != 0 || mayChange))) {
            return added > 0;
        }
        StateSize before = sizeOf(now);
        StateSize after = StateSize.of(next, now.codec());
        return after.bytes() > before.bytes() && (!mayChange || after.elements() > before.elements());
    }
}
