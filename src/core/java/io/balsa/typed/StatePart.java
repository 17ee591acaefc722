package io.balsa.typed;

import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Where the state of one version has that of the version before, on which the inherited handlers work.
 *
 * @param replace returns a state with another part
 */
record StatePart<S, P>(Function<S, P> get, BiFunction<S, P, S> replace) {
    static <S> StatePart<S, S> whole() {
        return new StatePart<>(state -> state, (state, next) -> next);
    }

    /** Returns a handler of the version before as one of the version that has these declarations. */
    <Q, R> Handler<S, Q, R> inherit(Handler<P, Q, R> handler, EffectTable<S> heir) {
        return (state, request, origin, date) -> {
            Effect<S, ? extends R> effect =
                    handler.apply(get.apply(state), request, origin, date).mapState(next -> replace.apply(state, next));
            return effect.mapActions(
                    action -> heir.migrate(action, effect.nextState().orElse(state)));
        };
    }
}
