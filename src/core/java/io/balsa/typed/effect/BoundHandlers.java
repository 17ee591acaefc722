package io.balsa.typed.effect;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.store.SortedPairs;
import java.util.List;

/** The handlers of the running version of a typed machine, bound to its state. Each call may change that state. */
@InternalApi
public interface BoundHandlers {
    /**
     * What the handler of a command has returned.
     *
     * @param isRefused whether the command could not be read or is for another shard, so that no handler has run
     */
    record Handled(byte[] reply, List<Action> actions, boolean isRefused) {}

    /** Returns the name of the machine's class. */
    String machine();

    int version();

    /** Returns the pairs of the effects. */
    SortedPairs.Mutable pairs();

    Handled onCommand(Origin origin, long date, byte[] command);

    List<Action> onTimer(Origin origin, long date, byte[] timer);

    List<Action> onSessionEnded(Origin origin, long date);

    /** Returns whether the machine wants to learn of the end of a session that has sent this command. */
    boolean watchesSenderOf(byte[] command);

    /** Returns whether this version declares events. */
    boolean emits();

    /** Returns whether a handler of this version takes the date. */
    boolean readsDate();

    /** Returns whether this version declares timers, events, or a handler for the end of a session. */
    boolean declaresEffects();

    /** @throws IllegalStateException when this version does not declare the record */
    byte[] encodeTimer(Object timer);

    /** @throws IllegalStateException when this version does not declare the record */
    byte[] encodeEvent(Object event);
}
