package io.balsa.protocol.reply;

import io.balsa.InternalApi;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The request numbers of the queries that wait at a server, as the only answer of a {@link ClientReply.Queried}. */
@InternalApi
public final class WaitingListReply {
    private WaitingListReply() {}

    public static byte[] encode(Collection<Long> requests) {
        ByteBuffer list = ByteBuffer.allocate(requests.size() * Long.BYTES);
        requests.forEach(list::putLong);
        return list.array();
    }

    /** Returns the request numbers in a reply; empty when the server has rejected the question or does not know it. */
    public static Optional<Set<Long>> in(ClientReply reply) {
        if (!(reply instanceof ClientReply.Queried queried) || queried.answers().length != 1) {
            return Optional.empty();
        }
        Set<Long> requests = new HashSet<>();
        ByteBuffer list = ByteBuffer.wrap(queried.answers()[0]);
        while (list.remaining() >= Long.BYTES) {
            requests.add(list.getLong());
        }
        return Optional.of(requests);
    }
}
