package io.balsa.typed;

import io.balsa.machine.SessionMachine.Origin;
import java.time.Instant;

/** The handler of a command, a query or a timer, whichever of these arguments the program's function takes. */
interface Handler<S, Q, R> {
    /** @param date in milliseconds since 1970 */
    Effect<? extends S, ? extends R> apply(S state, Q request, Origin origin, long date);

    static <S, Q, R> Handler<S, Q, R> of(Handlers.WithOrigin<S, Q, R> handler) {
        return (state, request, origin, date) -> handler.apply(state, request, origin);
    }

    static <S, Q, R> Handler<S, Q, R> dated(Handlers.WithDate<S, Q, R> handler) {
        return (state, request, origin, date) -> handler.apply(state, request, origin, Instant.ofEpochMilli(date));
    }
}
