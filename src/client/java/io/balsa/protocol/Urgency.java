package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.MachineAddress;
import java.util.Arrays;
import java.util.List;

/**
 * Recognizes the commands that must not wait behind other work: a late renewal costs its sender all locks, and a late
 * release holds up the next owner. They are known by their bytes, so those of any client count.
 */
@InternalApi
public final class Urgency {
    /** The bytes that urgent commands may have beyond a limit: a renewal of each of 10,000 sessions. */
    public static final int RESERVE = 1024 * 1024;

    /** A release of the longest name is smaller. */
    private static final int LARGEST = 4200;

    private static final byte[] RELEASE_FOR = ofLocks(5);

    /** How a renewal begins, and {@code Release}, {@code Renew} and {@code ReleaseFor} of the lock machine. */
    private static final List<byte[]> BEGINNINGS =
            List.of(MachineAddress.renewal(), ofLocks(2), ofLocks(4), RELEASE_FOR);

    private Urgency() {}

    private static byte[] ofLocks(int kind) {
        return MachineAddress.put("balsa.locks", new byte[] {1, (byte) kind});
    }

    /** Returns whether the request closes a session, or has a single urgent command. */
    public static boolean isUrgent(Request request) {
        return request instanceof Request.Submit submit
                ? isUrgent(submit.commands())
                : request instanceof Request.CloseSession;
    }

    /** Returns whether these commands of one message are a single urgent one. */
    public static boolean isUrgent(byte[][] commands) {
        return commands.length == 1
                && commands[0].length <= LARGEST
                && MachineAddress.isIn(commands[0])
                && BEGINNINGS.stream().anyMatch(beginning -> beginsWith(commands[0], beginning));
    }

    /** Returns whether a command releases a lock for another session, so that it need not follow its sender's. */
    public static boolean isReleaseFor(byte[] command) {
        return command.length <= LARGEST && beginsWith(command, RELEASE_FOR);
    }

    private static boolean beginsWith(byte[] command, byte[] beginning) {
        return command.length >= beginning.length
                && Arrays.equals(command, 0, beginning.length, beginning, 0, beginning.length);
    }
}
