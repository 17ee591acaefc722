package io.balsa.machine.session;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.ClientReply.Status;
import io.balsa.protocol.reply.RefusedCommand;

/**
 * The result of one command in the log.
 *
 * @param status whether the command was applied, now or earlier
 * @param index index at which the command was first applied; if it was refused, the index of its entry
 * @param reply the state machine's reply; empty if the session refused the command, or a {@link RefusedCommand}
 */
@InternalApi
public record CommandResult(Status status, long index, byte[] reply) {
    private static final byte[] NOTHING = new byte[0];

    static CommandResult refused(Status why, long index) {
        return new CommandResult(why, index, NOTHING);
    }

    static CommandResult refused(RefusedCommand why, long index) {
        return new CommandResult(Status.SETTLED, index, why.encode());
    }

    public static CommandResult done(long index, byte[] reply) {
        return new CommandResult(Status.DONE, index, reply);
    }
}
