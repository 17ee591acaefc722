package io.balsa.protocol.reply;

import io.balsa.InternalApi;
import io.balsa.model.ByteSize;
import io.balsa.protocol.reply.ClientReply.Status;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the reply to a command that is committed and that no replica has applied, with the status {@link
 * Status#SETTLED}. Sessions keep it like a reply, so a repetition is refused too.
 *
 * @param used the size of the state when the command was refused, bytes, or the number of sessions that held
 *     something; 0 for a skipped command
 * @param limit the limit for {@code used} at that moment; 0 for a skipped command. A quota above {@code used} includes
 *     room that is withheld while nodes are out of reach. Only the leader's answer has that, never a session
 */
@InternalApi
public record RefusedCommand(Cause cause, long used, long limit) {
    /** The refusal of a command that an operator had skipped. */
    public static final RefusedCommand SKIPPED = new RefusedCommand(Cause.SKIPPED, 0, 0);

    /** The way out for a group that gets no more room although its nodes have some. */
    public static final String RECONNECT =
            "start or reconnect the nodes that client.sh shard list shows as missing, or drain those that are lost";

    private static final int LENGTH = 1 + 2 * Long.BYTES;

    /** Why the command was not applied. The number is part of the format of snapshots. */
    public enum Cause {
        /** The state has reached its quota, and the command could make it grow. */
        QUOTA(1),
        /** The state machine failed on the command, and an operator had it skipped. */
        SKIPPED(2),
        /** The command could make its session hold something, and too many sessions do. */
        SESSIONS_FULL(3);

        private final byte number;

        Cause(int number) {
            this.number = (byte) number;
        }

        /** Returns the way out, for people to read. */
        public String nextStep() {
            return switch (this) {
                case QUOTA ->
                    "delete keys or data of your own state machine, release locks, start or remove a reader of events"
                            + " that is behind, raise raft.store.quota for state on disk, or"
                            + " give every node more heap or a larger raft.quota, which all its groups share";
                case SKIPPED -> "do not send it again before the state machine is fixed";
                case SESSIONS_FULL ->
                    "in this group, session list shows who holds what, and session close ends a session;"
                            + " client.sh diagnose prints both commands";
            };
        }
    }

    private boolean isForWithheldRoom() {
        return cause == Cause.QUOTA && used < limit;
    }

    /** Returns the way out, for people to read. */
    public String nextStep() {
        return isForWithheldRoom() ? RECONNECT : cause.nextStep();
    }

    /** Returns why the command was not applied, for people to read. */
    public String problem() {
        if (isForWithheldRoom()) {
            return "the state takes " + ByteSize.rounded(used) + ", and the other " + ByteSize.rounded(limit - used)
                    + " of the quota are kept for groups that are out of reach";
        }
        return switch (cause) {
            case QUOTA ->
                "the state takes " + ByteSize.rounded(used) + " of its quota of " + ByteSize.rounded(limit)
                        + ", and the command could make it grow";
            case SKIPPED -> "the state machine failed on the command, and an operator had it skipped";
            case SESSIONS_FULL ->
                used + " sessions hold something, and raft.session.max and raft.quota leave room for " + limit;
        };
    }

    /** The form in which it is kept, and sent among the replies. */
    public byte[] encode() {
        return ByteBuffer.allocate(LENGTH)
                .put(cause.number)
                .putLong(used)
                .putLong(limit)
                .array();
    }

    /** The refusal of the command with this number, if it was refused. */
    public static Optional<RefusedCommand> in(ClientReply.Submitted submitted, int number) {
        return submitted.statuses()[number] == Status.SETTLED ? decode(submitted.replies()[number]) : Optional.empty();
    }

    /** Returns a settled reply that names so many bytes of withheld room, if it is a refusal for the quota. */
    public static byte[] withholding(byte[] reply, long bytes) {
        return decode(reply)
                .filter(refused -> refused.cause == Cause.QUOTA)
                .map(refused -> new RefusedCommand(Cause.QUOTA, refused.used, refused.used + bytes).encode())
                .orElse(reply);
    }

    private static Optional<RefusedCommand> decode(byte[] reply) {
        if (reply.length != LENGTH) {
            return Optional.empty();
        }
        ByteBuffer sizes = ByteBuffer.wrap(reply, 1, LENGTH - 1);
        return Stream.of(Cause.values())
                .filter(cause -> cause.number == reply[0])
                .findFirst()
                .map(cause -> new RefusedCommand(cause, sizes.getLong(), sizes.getLong()));
    }
}
