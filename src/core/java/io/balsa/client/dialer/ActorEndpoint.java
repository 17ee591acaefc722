package io.balsa.client.dialer;

import io.balsa.InternalApi;
import io.balsa.client.link.Endpoint;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Request;
import io.balsa.protocol.Target;
import io.balsa.protocol.link.Link;
import java.util.Optional;

/** A server that a client actor sends messages to. */
@InternalApi
public final class ActorEndpoint extends Endpoint {
    private final Link link;
    private final Client client;

    /**
     * @param client receives the answers
     */
    public ActorEndpoint(String address, Link link, Client client) {
        super(address);
        this.link = link;
        this.client = client;
    }

    @Override
    public boolean isLocal() {
        return link instanceof LocalLink;
    }

    @Override
    public void send(Target target, long number, Request request, long bytes, long timeout) {
        Optional<Long> millis =
                timeout == NO_TIMEOUT ? Optional.empty() : Optional.of(Math.max(0, timeout + 999_999) / 1_000_000);
        send(message(target, number, request, millis), bytes);
    }

    /** Sends a message of about {@code bytes} bytes. Call it only for a server that answers. */
    public void send(RaftMessage message, long bytes) {
        if (bytes > Client.SMALL) {
            link.bulk(message);
        } else {
            link.tell(message);
        }
    }

    /**
     * Sends a small request: normally to a server that answers, otherwise as a probe that does not keep a dead
     * connection open.
     */
    public void probe(RaftMessage question, long now) {
        probed(now);
        if (answers(now)) {
            link.tell(question);
        } else {
            link.probe(question);
        }
    }

    /**
     * Sends a small request that is not part of the search for the leader. It counts as a probe only if the
     * server is silent: otherwise a program that polls the server would keep the client from ever finding the leader.
     */
    void ask(RaftMessage question, long now) {
        if (answers(now)) {
            owesAnswer(now);
            link.tell(question);
        } else {
            probe(question, now);
        }
    }

    private ClientRequest message(Target target, long number, Request request, Optional<Long> timeoutMillis) {
        if (request instanceof Request.Submit submit) {
            return new ClientRequest.Submit(
                    target,
                    number,
                    client,
                    submit.session(),
                    submit.firstSequence(),
                    submit.firstUnacknowledged(),
                    submit.commands(),
                    timeoutMillis,
                    Optional.of(submit.inOrder()));
        } else if (request instanceof Request.Query query) {
            return new ClientRequest.Query(
                    target,
                    number,
                    client,
                    query.consistency(),
                    query.maxAgeMillis(),
                    query.queries(),
                    query.waitMillis(),
                    timeoutMillis,
                    query.marksAllShards() ? Optional.of(true) : Optional.empty());
        } else if (request instanceof Request.OpenSession open) {
            return new ClientRequest.OpenSession(target, number, client, open.expireAfterMillis(), timeoutMillis);
        }
        return new ClientRequest.CloseSession(target, number, client, ((Request.CloseSession) request).session());
    }
}
