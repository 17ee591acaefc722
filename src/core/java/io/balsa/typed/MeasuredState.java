package io.balsa.typed;

import io.balsa.machine.Measurable;
import io.balsa.machine.SessionMachine.Origin;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The state of a {@link TypedMachine} as the quota sees it, if the running version has not called {@code sized}. */
final class MeasuredState implements Measurable {
    private final Supplier<Optional<Unsized<?>>> current;

    /** The state that was measured last. */
    private WeakReference<Object> known = new WeakReference<>(null);

    /** A new version may have the same state with another codec. */
    private Codec<?> knownCodec;

    private StateSize knownSize;

    /** @param trial returns the state that a command would persist */
    record Unsized<S>(
            S state, Codec<S> codec, RequestTable<S> requests, BiFunction<Origin, byte[], Optional<S>> trial) {}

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
        if (known.get() != now.state() || !now.codec().equals(knownCodec)) {
            knownSize = StateSize.of(now.state(), now.codec());
            known = new WeakReference<>(now.state());
            knownCodec = now.codec();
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
    public Optional<Trial> tryCommand(Origin origin, byte[] command) {
        return current.get().flatMap(now -> trial(now, origin, command));
    }

    private <S> Optional<Trial> trial(Unsized<S> now, Origin origin, byte[] command) {
        return now.trial()
                .apply(origin, command)
                .map(next -> new Trial(
                        now.requests().typeOf(command).map(Class::getSimpleName).orElse(""),
                        StateSize.outerElements(next, now.codec()) - StateSize.outerElements(now.state(), now.codec()),
                        () -> sizeOf(now).growthTo(StateSize.of(next, now.codec()))));
    }
}
