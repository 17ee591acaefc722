package io.balsa.role.command;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.model.Payload;
import io.balsa.protocol.ClientRequest;
import java.util.ArrayList;
import java.util.List;

/** Turns the requests of clients into the content of entries. */
@InternalApi
public final class ClientPayloads {
    private ClientPayloads() {}

    public static boolean isAnyTooLarge(byte[][] commands, Settings settings) {
        for (byte[] command : commands) {
            if (command.length > settings.limits().maxCommandBytes() + ClientRequest.ROOM) {
                return true;
            }
        }
        return false;
    }

    /** @param mayOvertake whether the commands need not wait for earlier ones of their session */
    static List<Payload> of(ClientRequest.Submit request, boolean mayOvertake) {
        long floor = mayOvertake ? -request.firstUnacknowledged() : request.firstUnacknowledged();
        List<Payload> commands = new ArrayList<>(request.commands().length);
        for (byte[] command : request.commands()) {
            long sequence = request.session() == 0 ? 0 : request.firstSequence() + commands.size();
            commands.add(new Payload.Command(request.session(), sequence, floor, command));
        }
        return commands;
    }

    /** @param random the source of the session's id */
    public static Payload of(ClientRequest.OpenSession request, Settings.Sessions limits, long random) {
        long longest = limits.expireAfter().toMillis();
        return new Payload.OpenSession(
                Payload.OpenSession.id(random),
                limits.max(),
                limits.window(),
                Math.min(Math.max(1, request.expireAfterMillis().orElse(longest)), longest),
                limits.maxReplyBytes());
    }
}
