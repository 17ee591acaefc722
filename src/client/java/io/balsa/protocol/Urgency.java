package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.Bytes;
import io.balsa.model.MachineAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Recognizes the commands that must not wait behind other work. The renewal of a session is always one of them, because
 * a late renewal costs the session all that it holds. A state machine may add commands of its own, such as the release
 * of a lock.
 *
 * <p>A request has no field for its urgency. A command is recognized by its first bytes, so the commands of released
 * clients count too.
 */
@InternalApi
public final class Urgency {
    /** By this many bytes urgent commands may exceed a limit. That is room for a renewal of each of 10,000 sessions. */
    public static final int RESERVE = 1024 * 1024;

    /** A larger command is never urgent, so that a few commands cannot use up the {@link #RESERVE}. */
    public static final int MAX_COMMAND_BYTES = 4200;

    /** Recognizes only the renewals of sessions. */
    public static final Urgency OF_SESSIONS = new Urgency(List.of(MachineAddress.renewal()));

    private final List<byte[]> prefixes;

    private Urgency(List<byte[]> prefixes) {
        this.prefixes = prefixes;
    }

    /** Returns an urgency that also recognizes the commands for a named machine that begin with one of these bytes. */
    public Urgency with(String machine, List<byte[]> commandPrefixes) {
        List<byte[]> all = new ArrayList<>(prefixes);
        commandPrefixes.forEach(prefix -> all.add(MachineAddress.put(machine, prefix)));
        return new Urgency(List.copyOf(all));
    }

    /** Returns whether the request closes a session, or has a single urgent command. */
    public boolean isUrgent(Request request) {
        return request instanceof Request.Submit submit
                ? isUrgent(submit.commands())
                : request instanceof Request.CloseSession;
    }

    /** Returns whether the commands of one message are a single urgent command. */
    public boolean isUrgent(byte[][] commands) {
        return commands.length == 1
                && MachineAddress.isIn(commands[0])
                && prefixes.stream().anyMatch(prefix -> matches(commands[0], prefix));
    }

    /** Returns whether a command is small enough to be urgent, and begins with these bytes. */
    public static boolean matches(byte[] command, byte[] prefix) {
        return command.length <= MAX_COMMAND_BYTES && Bytes.startsWith(command, prefix);
    }
}
