package io.balsa.peers.interfaces;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedMachine;
import java.time.Duration;

/** The typed state machine of the suite. It does as little as it can, so that the table shows the cost of Balsa. */
public final class EchoMachine extends TypedMachine<EchoMachine.Timers> {
    /** Its name beside the key-value store. */
    public static final String NAME = "echo";

    /** The set whose shards run it. */
    public static final String SET = "echoes";

    /** The state counts timers. */
    public record Timers(long started, long fired) {}

    /** All requests have this reply, so that a client without types needs to decode only one. */
    public record Reply(String text, long count) {}

    /** Replies with the text. */
    public record Echo(@RoutingKey String key, String text) implements Command<Reply> {}

    /** Starts timers, and replies with the count of all that were ever started. */
    public record Start(@RoutingKey String key, int timers) implements Command<Reply> {}

    /** Is ready when so many timers have fired, and replies with their count. */
    public record Fired(@RoutingKey String key, long timers) implements Query<Reply> {}

    /** Emits notes, whose texts end with their numbers from 0 on. */
    public record Emit(@RoutingKey String key, String text, int notes) implements Command<Reply> {}

    public record Note(String text) {}

    record Due() {}

    @Override
    protected Timers emptyState() {
        return new Timers(0, 0);
    }

    @Override
    protected Handlers<Timers> handlers() {
        return newHandlers()
                .onCommand(Echo.class, (_, echo) -> Effect.reply(new Reply(echo.text(), 0)))
                .onCommand(Start.class, EchoMachine::start)
                .onTimer(Due.class, (timers, _) -> Effect.persist(new Timers(timers.started(), timers.fired() + 1)))
                .onQuery(Fired.class, (timers, _) -> new Reply("", timers.fired()))
                .readyWhen(Fired.class, (timers, wanted) -> timers.fired() >= wanted.timers())
                .onCommand(Emit.class, EchoMachine::emit)
                .emits(Note.class);
    }

    private static Effect<Timers, Reply> start(Timers timers, Start start) {
        Timers next = new Timers(timers.started() + start.timers(), timers.fired());
        Effect<Timers, Reply> effect = Effect.persist(next).thenReply(new Reply("", next.started()));
        for (int timer = 0; timer < start.timers(); timer++) {
            effect = effect.thenStartTimer("t" + timer, new Due(), Duration.ofMillis(1));
        }
        return effect;
    }

    private static Effect<Timers, Reply> emit(Timers timers, Emit emit) {
        Effect<Timers, Reply> effect = Effect.persist(timers).thenReply(new Reply("", emit.notes()));
        for (int note = 0; note < emit.notes(); note++) {
            effect = effect.thenEmit(new Note(emit.text() + note));
        }
        return effect;
    }
}
