package io.balsa.protocol;

import io.balsa.Consistency;
import io.balsa.protocol.reply.ClientReply;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;

/**
 * The request numbers of the queries of one client that wait at a server. The client asks for them to notice that a
 * query or its answer was lost.
 *
 * <p>The question is a {@link ClientRequest.Query} with a time to wait and no queries. It is linearizable, so it does
 * not overtake the queries that were sent before it. The list is the only answer in the reply. Servers that do not know
 * the question reply without an answer.
 */
@InternalApi
public final class WaitingList {
    private WaitingList() {}

    public static ClientRequest.Query question(Target target, long request, Client client) {
        return new ClientRequest.Query(
                target,
                request,
                client,
                Consistency.LINEARIZABLE,
                ClientRequest.Query.ANY_AGE,
                new byte[0][],
                Optional.of(0L));
    }

    public static boolean isQuestion(ClientRequest.Query query) {
        return query.queries().length == 0 && query.waitMillis().isPresent();
    }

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
