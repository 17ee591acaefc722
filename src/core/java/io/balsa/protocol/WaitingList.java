package io.balsa.protocol;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.protocol.reply.WaitingListReply;
import java.util.Optional;

/**
 * The request numbers of the queries of one client that wait at a server. The client asks for them to notice that a
 * query or its answer was lost. The list also has the queries that wait for a reader of the store, or run on one.
 *
 * <p>The question is a {@link ClientRequest.Query} with a time to wait and no queries. It is linearizable, so it does
 * not overtake the queries that were sent before it. The reply is a {@link WaitingListReply}. Servers that do not know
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
}
