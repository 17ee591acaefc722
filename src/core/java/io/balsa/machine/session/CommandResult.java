package io.balsa.machine.session;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;

/**
 * The result of one command in the log.
 *
 * @param status whether the command was applied, now or earlier
 * @param index index at which the command was first applied; if it was refused, the index of its entry; 0 if it was
 *     {@link #isOutOfTurn out of turn}
 * @param reply the state machine's reply; empty if the session refused the command, or a {@link RefusedCommand}
 */
@InternalApi
public record CommandResult(Status status, long index, byte[] reply) {
    private static final byte[] NOTHING = new byte[0];

    static final CommandResult OUT_OF_TURN = new CommandResult(Status.BEYOND_WINDOW, 0, NOTHING);

    static CommandResult refused(Status why, long index) {
        return new CommandResult(why, index, NOTHING);
    }

    static CommandResult refused(RefusedCommand why, long index) {
        return new CommandResult(Status.SETTLED, index, why.encode());
    }

    public static CommandResult done(long index, byte[] reply) {
        return new CommandResult(Status.DONE, index, reply);
    }

    /** Returns whether the command was ignored because an earlier one of its session is missing. */
    public boolean isOutOfTurn() {
        return status == Status.BEYOND_WINDOW && index == 0;
    }
}
