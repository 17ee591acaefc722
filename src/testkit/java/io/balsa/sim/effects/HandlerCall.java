package io.balsa.sim.effects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.typed.effect.Action;
import java.util.List;
import java.util.stream.Stream;

/**
 * One call of a handler, and what it has returned. All bytes are a {@link #text}, so that equal calls are equal.
 *
 * @param input the command or the timer; empty for the end of a session
 * @param reply empty unless it is a command that the running version can read
 * @param watches whether it is a command after which the machine wants to learn of the end of its session
 * @param actions with the bytes of timers and events in place of their records
 */
record HandlerCall(
        Kind kind,
        Origin origin,
        long date,
        int version,
        String input,
        String reply,
        boolean watches,
        List<Action> actions) {

    enum Kind {
        COMMAND,
        TIMER,
        END_OF_SESSION
    }

    static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    <A extends Action> Stream<A> all(Class<A> type) {
        return actions.stream().filter(type::isInstance).map(type::cast);
    }

    @Override
    public String toString() {
        return "the handler of " + (kind == Kind.END_OF_SESSION ? "the end of a session" : input) + " with " + origin;
    }
}
