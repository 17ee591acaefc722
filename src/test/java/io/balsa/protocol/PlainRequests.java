package io.balsa.protocol;

import io.balsa.Consistency;
import java.util.Optional;

/** Requests of a client that names no time limits. */
public final class PlainRequests {
    private PlainRequests() {}

    public static ClientRequest.OpenSession openSession(Target target, long request, Client client) {
        return new ClientRequest.OpenSession(target, request, client, Optional.empty(), Optional.empty());
    }

    public static ClientRequest.Query query(
            Target target, long request, Client client, Consistency consistency, long maxAgeMillis, byte[][] queries) {
        return new ClientRequest.Query(
                target,
                request,
                client,
                consistency,
                maxAgeMillis,
                queries,
                Optional.empty(),
                Optional.empty(),
                Optional.of(true));
    }
}
