package io.balsa.pekko;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.TypedMachine;
import java.time.Duration;

/** Counts notes, which wait until they are taken. Its second version also emits each. */
public class Board extends TypedMachine<Board.Notes> {
    public record Pin(String text) implements Command<Integer> {}

    public record Take() implements Command<Boolean> {}

    public record Clear() implements Command<Void> {}

    public record Count(int atLeast) implements Query<Integer> {}

    public record Pinned(String text) {}

    public record Notes(int count) {}

    @Override
    protected Notes emptyState() {
        return new Notes(0);
    }

    @Override
    protected Handlers<Notes> handlers() {
        return common().onCommand(Pin.class, Board::pin);
    }

    Handlers<Notes> common() {
        return newHandlers()
                .onCommand(Take.class, Board::take)
                .onCommand(Clear.class, (notes, clear) -> Effect.persist(new Notes(0)))
                .onQuery(Count.class, (notes, query) -> notes.count)
                .readyWhen(Count.class, (notes, query) -> notes.count >= query.atLeast);
    }

    private static Effect<Notes, Integer> pin(Notes notes, Pin pin) {
        return Effect.persist(new Notes(notes.count + 1)).thenUnstash("takers").thenReply(notes.count + 1);
    }

    private static Effect<Notes, Boolean> take(Notes notes, Take take) {
        return notes.count == 0
                ? Effect.stash("takers", Duration.ofMinutes(10), false)
                : Effect.persist(new Notes(notes.count - 1)).thenReply(true);
    }

    /** The second version. */
    public static final class Emitting extends Board {
        @Override
        protected Handlers<Notes> handlers() {
            return common().after(new Board(), notes -> notes)
                    .onCommand(Pin.class, (notes, pin) -> pin(notes, pin).thenEmit(new Pinned(pin.text)))
                    .emits(Pinned.class);
        }
    }
}
