package io.balsa.typed.effect;

import io.balsa.InternalApi;

/** What an {@code Effect} does besides its state and its reply. Times are in milliseconds. */
@InternalApi
public sealed interface Action {
    /** Starts a timer, or replaces the one of this key. */
    record StartTimer(String key, Object timer, long delay) implements Action {}

    /** Does the same for a date, in milliseconds since 1970. */
    record StartTimerAt(String key, Object timer, long date) implements Action {}

    /** Cancels a timer, if there is one. */
    record CancelTimer(String key) implements Action {}

    /** Emits an event. */
    record Emit(Object event) implements Action {}

    /** Stashes the command. The effect's reply is given when the wait is over. */
    record StashCommand(String key, long longestWait) implements Action {}

    /** Runs the commands again that are stashed under a key. */
    record Unstash(String key) implements Action {}
}
