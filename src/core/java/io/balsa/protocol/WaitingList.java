package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.WaitingListReply;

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

    public static boolean isQuestion(ClientRequest.Query query) {
        return query.queries().length == 0 && query.waitMillis().isPresent();
    }
}
