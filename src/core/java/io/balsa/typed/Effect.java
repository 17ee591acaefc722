package io.balsa.typed;

import io.balsa.model.DateStamp;
import io.balsa.typed.effect.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The result of a handler: the next state, if it changes, the reply, and any further actions. All of it happens at one
 * entry of the log, on every replica. An effect is immutable: each method returns a new one.
 *
 * <pre>{@code
 * return Effect.persist(next)
 *         .thenStartTimer("job-7", new Timeout(7), Duration.ofSeconds(30))
 *         .thenEmit(new Claimed(7))
 *         .thenReply(job);
 * }</pre>
 *
 * <p>To add actions without changing the state, begin with {@code Effect.persist(state)}, which costs nothing. The
 * handlers of a state machine on disk write to their store, and begin with {@link #none} or {@link #reply}.
 *
 * @param <S> the type of the state
 * @param <R> the type of the reply
 */
public final class Effect<S, R> {
    /** A hundred years. Log time plus this cannot overflow. */
    private static final long LONGEST_MILLIS = Duration.ofDays(36_525).toMillis();

    private final Optional<S> state;
    private final R reply;

    /** Null when there is none. */
    private final Actions actions;

    /** A list that grows at its end in constant time. */
    private record Actions(Actions before, Action last) {}

    private Effect(Optional<S> state, R reply, Actions actions) {
        this.state = state;
        this.reply = reply;
        this.actions = actions;
    }

    /**
     * Replaces the state. If the state is a sealed interface, name it: {@code Effect.<State>persist(new Open())}.
     *
     * @param state a new object, which is never changed afterwards
     */
    public static <S> Effect<S, Void> persist(S state) {
        return new Effect<>(Optional.of(Objects.requireNonNull(state, "state")), null, null);
    }

    /** Replies, and leaves the state unchanged. */
    public static <S, R> Effect<S, R> reply(R reply) {
        return new Effect<>(Optional.empty(), reply, null);
    }

    /** Does nothing. */
    public static <S> Effect<S, Void> none() {
        return reply(null);
    }

    /** Like {@link #thenStash}, but leaves the state unchanged. */
    public static <S, R> Effect<S, R> stash(String key, Duration wait, R otherwise) {
        return Effect.<S>none().thenStash(key, wait, otherwise);
    }

    /** Returns this effect with a reply. */
    public <T> Effect<S, T> thenReply(T reply) {
        return new Effect<>(state, reply, actions);
    }

    /**
     * Starts a timer, and replaces the one that has this key. It fires once, before the first entry whose log time is
     * at least {@code delay} later. Log time does not advance while there is no leader, so a timer is never early, and
     * may be late.
     *
     * <p>At most 10,000 timers fire at one entry, and the others at the next ones. All timers wait while the state
     * exceeds its quota by a tenth, if the state machine keeps more than 1 MiB of events.
     *
     * @param timer a record that has a handler; see {@link Handlers#onTimer(Class, java.util.function.BiFunction)}
     * @param delay less than a millisecond counts as one
     */
    public Effect<S, R> thenStartTimer(String key, Object timer, Duration delay) {
        return then(new Action.StartTimer(
                Objects.requireNonNull(key, "key"),
                Objects.requireNonNull(timer, "timer"),
                Math.max(1, millis(delay))));
    }

    /**
     * Starts a timer for a date, and replaces the one that has this key. It fires once, before the first entry whose
     * {@linkplain Handlers.WithDate date} has reached the given date. If that date passes during an outage, the timer
     * fires before any new command. The limits of {@link #thenStartTimer(String, Object, Duration)} apply.
     *
     * @param date a date in the past means a delay of a millisecond
     */
    public Effect<S, R> thenStartTimer(String key, Object timer, Instant date) {
        long seconds = Math.max(0, Math.min(date.getEpochSecond(), DateStamp.LAST_DATE / 1000));
        long roundedUp = 1000 * seconds + (date.getNano() + 999_999) / 1_000_000;
        return then(new Action.StartTimerAt(
                Objects.requireNonNull(key, "key"), Objects.requireNonNull(timer, "timer"), roundedUp));
    }

    /** Cancels the timer that has this key, if there is one that has not fired. */
    public Effect<S, R> thenCancelTimer(String key) {
        return then(new Action.CancelTimer(Objects.requireNonNull(key, "key")));
    }

    /**
     * Emits an event, which each reader gets once it is committed; see {@link io.balsa.coordination.EventReader}.
     *
     * @param event a record that {@link Handlers#emits} has declared
     */
    public Effect<S, R> thenEmit(Object event) {
        return then(new Action.Emit(Objects.requireNonNull(event, "event")));
    }

    /**
     * Stashes the command in the queue of a key, and defers its reply. After {@link #thenUnstash} its handler runs
     * again, with the index and session that the command had and with the current log time. If the handler stashes it
     * again, it keeps its place and its original deadline.
     *
     * <p>A command whose client has cancelled it, or whose session has ended, never runs again. The wait of a client
     * that was killed or disconnected ends about ten seconds later.
     *
     * <p>A state machine stashes at most 10,000 commands, and none while 16 MiB of its replies to such commands are
     * kept. Any further command gets {@code otherwise} immediately. A reply is kept until its client has released it,
     * or for a minute. {@link TypedClient#withStrictWaits} distinguishes a wait that was cut short from one that has
     * timed out.
     *
     * @param wait at most an hour; with less than a millisecond the command does not wait
     * @param otherwise the reply when the wait times out
     */
    public <T> Effect<S, T> thenStash(String key, Duration wait, T otherwise) {
        return then(new Action.StashCommand(Objects.requireNonNull(key, "key"), millis(wait)))
                .thenReply(otherwise);
    }

    /**
     * Reruns the commands that are stashed under this key, oldest first, until one is stashed there again. They run at
     * this entry, after the rest of this effect. So one new job goes to one waiting worker, however many wait.
     *
     * <p>A command that stays stashed can unstash only once for each command or timer, which guarantees termination.
     */
    public Effect<S, R> thenUnstash(String key) {
        return then(new Action.Unstash(Objects.requireNonNull(key, "key")));
    }

    /** Returns this effect for a larger state, such as that of the next version, which uses an earlier handler. */
    public <T> Effect<T, R> mapState(Function<? super S, ? extends T> function) {
        return new Effect<>(state.map(next -> Objects.requireNonNull(function.apply(next), "state")), reply, actions);
    }

    Effect<S, R> mapActions(UnaryOperator<Action> function) {
        Actions mapped = null;
        for (Action action : actions()) {
            mapped = new Actions(mapped, function.apply(action));
        }
        return new Effect<>(state, reply, mapped);
    }

    private Effect<S, R> then(Action action) {
        return new Effect<>(state, reply, new Actions(actions, action));
    }

    private static long millis(Duration time) {
        return Math.min(TimeUnit.MILLISECONDS.convert(time), LONGEST_MILLIS);
    }

    /** Returns the next state; empty when the state is unchanged. */
    public Optional<S> nextState() {
        return state;
    }

    /** Returns the reply; null when there is none. */
    public R replied() {
        return reply;
    }

    List<Action> actions() {
        if (actions == null) {
            return List.of();
        }
        List<Action> all = new ArrayList<>();
        for (Actions rest = actions; rest != null; rest = rest.before()) {
            all.add(rest.last());
        }
        Collections.reverse(all);
        return all;
    }
}
