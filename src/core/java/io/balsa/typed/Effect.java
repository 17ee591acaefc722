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
 * What a handler does: the next state, if it changes, the reply, and what follows from it. All of it happens at one
 * entry of the log, on every replica. An effect is immutable: each method returns a new one.
 *
 * <pre>{@code
 * return Effect.persist(next)
 *         .thenStartTimer("job-7", new Timeout(7), Duration.ofSeconds(30))
 *         .thenEmit(new Claimed(7))
 *         .thenReply(job);
 * }</pre>
 *
 * <p>To go on from a state that stays, begin with {@code Effect.persist(state)}, which costs nothing. The handlers of a
 * machine on disk write to their store, and begin with {@link #none} or {@link #reply}.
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

    /** Replies, and leaves the state as it is. */
    public static <S, R> Effect<S, R> reply(R reply) {
        return new Effect<>(Optional.empty(), reply, null);
    }

    /** Does nothing. */
    public static <S> Effect<S, Void> none() {
        return reply(null);
    }

    /** Does {@link #thenStash}, and leaves the state as it is. */
    public static <S, R> Effect<S, R> stash(String key, Duration wait, R otherwise) {
        return Effect.<S>none().thenStash(key, wait, otherwise);
    }

    /** Returns this effect with a reply. */
    public <T> Effect<S, T> thenReply(T reply) {
        return new Effect<>(state, reply, actions);
    }

    /**
     * Starts a timer, and replaces the one that has this key. It fires once, before the first entry whose log time is
     * so much later. Log time stands still while there is no leader, so a timer is never early, and may be late.
     *
     * <p>At most 10,000 timers fire at one entry, and the others at the next ones. All timers wait while the state is a
     * tenth beyond its quota, if the machine keeps more than 1 MiB of events.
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
     * {@linkplain Handlers.WithDate date} has reached that one. After an outage that it has fallen into, it fires
     * before any new command. The limits of {@link #thenStartTimer(String, Object, Duration)} apply.
     *
     * @param date one that has passed stands for a delay of a millisecond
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
     * Lets the command wait for its reply, in the queue of a key. After {@link #thenUnstash} its handler runs again,
     * with the index and session that the command had and with the present log time. If the handler stashes it again,
     * it keeps its place and the end of its first wait.
     *
     * <p>A command whose client has cancelled it, or whose session has ended, never runs again. The wait of a
     * client that was killed or cut off ends about ten seconds later.
     *
     * <p>A machine stashes at most 10,000 commands, and none while 16 MiB of its replies to such commands are kept. A
     * further one gets {@code otherwise} at once. A reply is kept until its client has released it, or for a minute.
     * {@link TypedClient#withStrictWaits} tells a wait that was cut short from one that has run out.
     *
     * @param wait at most an hour; with less than a millisecond the command does not wait
     * @param otherwise the reply when the wait is over
     */
    public <T> Effect<S, T> thenStash(String key, Duration wait, T otherwise) {
        return then(new Action.StashCommand(Objects.requireNonNull(key, "key"), millis(wait)))
                .thenReply(otherwise);
    }

    /**
     * Runs the commands again that are stashed under this key, the oldest first, until one is stashed there again. They
     * run at this entry, after the rest of this effect. So one new job goes to one waiting worker, however many wait.
     *
     * <p>A command that stays stashed can unstash only once for each command or timer, so that this always ends.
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

    /** Returns the next state; empty when the state stays as it is. */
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
