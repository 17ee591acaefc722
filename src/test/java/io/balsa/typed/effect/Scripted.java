package io.balsa.typed.effect;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.Typed;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * One machine, on the heap and on disk, whose commands and timers say which effects they have. Its state is a number of
 * tokens. The steps of a script are separated by semicolons; in that of a timer, by commas.
 */
public enum Scripted {
    HEAP,
    DISK;

    public record Do(String script) implements Command<String> {}

    /** The machine learns of the end of its session. */
    public record Hold(String script) implements Command<String> {}

    /** Waits until there are so many. */
    public record Tokens(long least) implements Query<Long> {}

    /** Has no condition. */
    public record Peek() implements Query<Long> {}

    public record Alarm(String script) {}

    public record Note(String text) {}

    public record State(long tokens) {}

    public Typed create() {
        return this == HEAP ? new OnHeap(UnaryOperator.identity()) : new OnDisk(UnaryOperator.identity());
    }

    private static <S> Effect<S, String> run(Effect<S, Void> first, String script, AtomicLong tokens, Origin origin) {
        Effect<S, String> effect = first.thenReply("done");
        for (String step : script.split(";", -1)) {
            effect = step(effect, step.strip().split(" ", 4), tokens, origin);
        }
        return effect;
    }

    private static <S> Effect<S, String> step(Effect<S, String> effect, String[] words, AtomicLong tokens, Origin at) {
        return switch (words[0]) {
            case "start" -> effect.thenStartTimer(words[1], new Alarm(words[3].replace(',', ';')), millis(words[2]));
            case "at" ->
                effect.thenStartTimer(
                        words[1],
                        new Alarm(words[3].replace(',', ';')),
                        Instant.ofEpochMilli(Long.parseLong(words[2])));
            case "pad" ->
                effect.thenReply(
                        effect.replied().startsWith("got") ? "x".repeat(Integer.parseInt(words[1])) : effect.replied());
            case "tick" -> effect.thenStartTimer("tick", new Alarm("large 100000; tick"), Duration.ofMillis(10));
            case "cancel" -> effect.thenCancelTimer(words[1]);
            case "emit" -> effect.thenEmit(new Note(words[1]));
            case "large" -> effect.thenEmit(new Note("é".repeat(Integer.parseInt(words[1]) / 2)));
            case "undeclared" -> effect.thenEmit(new State(0));
            case "add" -> effect.thenReply("has " + tokens.addAndGet(Long.parseLong(words[1])));
            case "unstash" -> effect.thenUnstash(words[1]);
            case "take" ->
                tokens.getAndUpdate(left -> Math.max(0, left - 1)) > 0
                        ? effect.thenReply("got for " + at.index() + " at " + at.time())
                        : effect.thenStash(words[1], millis(words[2]), "none");
            case "picky" -> effect.thenReply("divided " + 1 / Math.max(0, 1 - tokens.get()));
            case "nothing", "clear" -> effect;
            default -> throw new ArithmeticException(words[0]);
        };
    }

    private static Duration millis(String number) {
        return Duration.ofMillis(Long.parseLong(number));
    }

    /** Each token counts a KiB towards the quota, which refuses only commands that add tokens. */
    public static final class OnHeap extends TypedMachine<State> {
        private final UnaryOperator<Handlers<State>> more;

        public OnHeap(UnaryOperator<Handlers<State>> more) {
            this.more = more;
        }

        @Override
        protected State emptyState() {
            return new State(0);
        }

        @Override
        protected Handlers<State> handlers() {
            return more.apply(newHandlers()
                    .onCommand(Do.class, (state, command, origin) -> run(state, command.script(), origin))
                    .onCommand(Hold.class, (state, command, origin) -> run(state, command.script(), origin))
                    .onTimer(Alarm.class, (state, alarm, origin) -> run(state, alarm.script(), origin))
                    .onSessionEnded(Hold.class, (state, origin) -> run(state, "emit ended; add 1; unstash q", origin))
                    .emits(Note.class)
                    .onQuery(Peek.class, (state, query) -> state.tokens())
                    .onQuery(Tokens.class, (state, query) -> state.tokens())
                    .readyWhen(Tokens.class, (state, query) -> state.tokens() >= query.least())
                    .sized(
                            state -> 1024 * state.tokens(),
                            command -> command.toString().contains("add")));
        }

        private static Effect<State, String> run(State state, String script, Origin origin) {
            AtomicLong tokens = new AtomicLong(state.tokens());
            return Scripted.run(Effect.persist(state), script, tokens, origin).mapState(old -> new State(tokens.get()));
        }
    }

    /** The step {@code clear} deletes all keys that the store shows. */
    public static final class OnDisk extends TypedDiskMachine {
        private final Table<String, State> states = table("states", String.class, State.class);
        private final UnaryOperator<DiskHandlers> more;

        public OnDisk(UnaryOperator<DiskHandlers> more) {
            this.more = more;
        }

        @Override
        protected DiskHandlers handlers() {
            return more.apply(newHandlers()
                    .onCommandWithEffect(Do.class, (store, command, origin) -> run(store, command.script(), origin))
                    .onCommandWithEffect(Hold.class, (store, command, origin) -> run(store, command.script(), origin))
                    .onTimer(Alarm.class, (store, alarm, origin) -> run(store, alarm.script(), origin))
                    .onSessionEnded(Hold.class, (store, origin) -> run(store, "emit ended; add 1; unstash q", origin))
                    .emits(Note.class)
                    .onQuery(Peek.class, (view, query) -> tokens(view))
                    .onQuery(Tokens.class, (view, query) -> tokens(view))
                    .readyWhen(Tokens.class, (view, query) -> tokens(view) >= query.least()));
        }

        private long tokens(StoreView view) {
            return states.get(view, "only").map(State::tokens).orElse(0L);
        }

        private Effect<?, String> run(Store store, String script, Origin origin) {
            AtomicLong tokens = new AtomicLong(tokens(store));
            Effect<?, String> effect = Scripted.run(Effect.none(), script, tokens, origin);
            if (tokens.get() != tokens(store)) {
                states.put(store, "only", new State(tokens.get()));
                store.put(new byte[] {'p'}, new byte[Math.toIntExact(1024 * tokens.get())]);
            }
            if (script.equals("clear")) {
                store.withPrefixDescending(new byte[0]).forEach(entry -> store.delete(entry.key()));
            }
            return effect;
        }
    }
}
