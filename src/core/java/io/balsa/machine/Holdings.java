package io.balsa.machine;

import io.balsa.InternalApi;
import io.balsa.model.Holding;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@link SessionMachine} that says what sessions hold in it. The host limits the number of holders with this, and
 * shows them to operators.
 */
@InternalApi
public interface Holdings {

    /** Returns a view of the sessions that hold something. Only a command of its own may add a session. */
    Set<Long> holders();

    /** Returns whether the session could hold something new after this command. Does not change the state. */
    boolean mayHold(long session, byte[] command);

    /** Returns what the session holds. The state must not change while the stream is used. */
    Stream<Holding> heldBy(long session);

    /** Returns how many things the session holds. A machine on disk must know that without reading them. */
    default long countHeldBy(long session) {
        return heldBy(session).count();
    }
}
