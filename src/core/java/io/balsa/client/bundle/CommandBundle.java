package io.balsa.client.bundle;

import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Requests with commands for one group, which fit into one small message. */
final class CommandBundle {
    private static final int MOST_BYTES = 60 * 1024;

    /** The most bytes that a command needs besides its own, in the message and as an entry of the log. */
    private static final int OVERHEAD = 48;

    private final List<ClientRequest.Submit> parts = new ArrayList<>();
    private final Target target;
    private int count;
    private long bytes;

    CommandBundle(ClientRequest.Submit first) {
        this.target = first.target();
        add(first);
    }

    /** Adds a request, or returns false if it needs another message. */
    boolean offer(ClientRequest.Submit part) {
        boolean fits = part.target().equals(target) && bytes + bytesOf(part) <= MOST_BYTES;
        if (fits) {
            add(part);
        }
        return fits;
    }

    /** Returns the only request, if there is no other. */
    Optional<ClientRequest> single() {
        return parts.size() == 1 ? Optional.of(parts.get(0)) : Optional.empty();
    }

    ClientRequest.Bundle message(long request, Client replyTo) {
        long[] sessions = new long[count];
        long[] sequences = new long[count];
        long[] firstUnacknowledged = new long[count];
        byte[][] commands = new byte[count][];
        int next = 0;
        for (ClientRequest.Submit part : parts) {
            for (int i = 0; i < part.commands().length; i++, next++) {
                sessions[next] = part.session();
                sequences[next] = part.firstSequence() + i;
                firstUnacknowledged[next] = part.firstUnacknowledged();
                commands[next] = part.commands()[i];
            }
        }
        return new ClientRequest.Bundle(target, request, replyTo, sessions, sequences, firstUnacknowledged, commands);
    }

    /** Returns the clients without their commands, which a lost bundle must not keep in memory. */
    Recipients recipients() {
        List<Recipients.Share> shares = new ArrayList<>(parts.size());
        for (ClientRequest.Submit part : parts) {
            shares.add(new Recipients.Share(part.client(), part.request(), part.commands().length));
        }
        return new Recipients.OfCommands(shares, count);
    }

    private void add(ClientRequest.Submit part) {
        parts.add(part);
        count += part.commands().length;
        bytes += bytesOf(part);
    }

    private static long bytesOf(ClientRequest.Submit part) {
        long sum = 0;
        for (byte[] command : part.commands()) {
            sum += command.length + OVERHEAD;
        }
        return sum;
    }
}
