package io.balsa.sim.replay;

import io.balsa.InternalApi;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.model.DateStamp;
import java.io.Serializable;
import java.nio.ByteBuffer;

/**
 * One call of a state machine by its host.
 *
 * @param machine the name of the machine; empty for the main one
 * @param index of the entry in the log; for a query, of the last entry that was applied
 * @param time log time in milliseconds
 * @param version the version that an upgrade begins, otherwise 0
 * @param bytes the command, the query or the stamp with the date, otherwise empty
 */
@InternalApi
public record Step(Kind kind, String machine, long index, long time, long session, int version, byte[] bytes)
        implements Serializable {
    /** The first step of each replay. It only looks at the new machine. */
    public static final Step START = new Step(Kind.START, "", 0, 0, 0, 0, new byte[0]);

    /** What the host asks for. */
    @InternalApi
    public enum Kind {
        START,
        COMMAND,
        QUERY,
        END_OF_SESSION,
        EXPIRY,
        DATE,
        UPGRADE
    }

    public static Step of(Kind kind, String machine, Origin origin, byte[] bytes) {
        return new Step(kind, machine, origin.index(), origin.time(), origin.session(), 0, bytes);
    }

    public static Step upgrade(String machine, long index, int version) {
        return new Step(Kind.UPGRADE, machine, index, 0, 0, version, new byte[0]);
    }

    public DateStamp stamp() {
        return DateStamp.read(ByteBuffer.wrap(bytes));
    }

    Origin origin() {
        return new Origin(index, time, session);
    }

    /** Whether a cluster could have taken the other steps without this one. */
    boolean isOptional() {
        return kind != Kind.START && kind != Kind.UPGRADE;
    }
}
