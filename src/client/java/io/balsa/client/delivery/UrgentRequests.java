package io.balsa.client.delivery;

import io.balsa.InternalApi;
import io.balsa.lock.protocol.LockProtocol;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.Request;
import io.balsa.protocol.Urgency;

/**
 * Says which requests a client, or a node that passes them on, treats as urgent. A leader asks its state machines for
 * that. A client has no machines to ask, so this class, alone in the client, knows the built-in machine that has urgent
 * commands.
 */
@InternalApi
public final class UrgentRequests {
    private static final Urgency URGENCY =
            Urgency.OF_SESSIONS.with(LockProtocol.MACHINE, LockProtocol.urgentPrefixes());

    private static final byte[] RELEASE_FOR = MachineAddress.put(LockProtocol.MACHINE, LockProtocol.releaseForPrefix());

    private UrgentRequests() {}

    /** Returns whether the request closes a session, or has a single urgent command. */
    public static boolean isUrgent(Request request) {
        return URGENCY.isUrgent(request);
    }

    /**
     * Returns whether a command may overtake the earlier commands of its client. That is so for the release of another
     * session's lock, which does not depend on them.
     */
    public static boolean mayOvertake(byte[] command) {
        return Urgency.matches(command, RELEASE_FOR);
    }
}
