package io.balsa.sim;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A client that finds out whether a certain server serves: it sends one request, and runs the cluster until the answer
 * comes. It repeats nothing, so the time that it measures is that of the cluster alone.
 */
final class ProbingClient {
    private final Cluster cluster;
    private final ClientHistory history;
    private final ClientEndpoint endpoint;
    private final Map<Long, ClientReply> replies = new HashMap<>();
    private long words;

    ProbingClient(Cluster cluster, ClientHistory history) {
        this.cluster = cluster;
        this.history = history;
        this.endpoint = new ClientEndpoint(
                "probe", cluster.environment(), cluster.ids(), reply -> replies.put(reply.request(), reply));
    }

    /** Returns whether the server has acknowledged a command before {@code tooLate} held. */
    boolean write(NodeId server, int padding, BooleanSupplier tooLate) {
        String word = "probe-" + ++words;
        history.recordInvocation(word);
        byte[][] commands = {(word + " ".repeat(padding)).getBytes(StandardCharsets.UTF_8)};
        long number = endpoint.nextRequest();
        Optional<ClientReply.Submitted> reply = call(
                        server,
                        number,
                        to -> new ClientRequest.Submit(ClientEndpoint.TARGET, number, to, 0, 0, 0, commands),
                        tooLate)
                .filter(ClientReply.Submitted.class::isInstance)
                .map(ClientReply.Submitted.class::cast)
                .filter(submitted -> submitted.statuses()[0] == ClientReply.Status.DONE);
        reply.ifPresent(done -> history.recordAcknowledgement(word, done.indexes()[0]));
        return reply.isPresent();
    }

    /** Returns whether the server has answered a linearizable read before {@code tooLate} held. */
    boolean read(NodeId server, BooleanSupplier tooLate) {
        ClientHistory.ReadStart start = history.beginRead();
        byte[][] queries = {SimMachine.FINGERPRINT};
        long number = endpoint.nextRequest();
        long anyAge = ClientRequest.Query.ANY_AGE;
        Optional<ClientReply.Queried> reply = call(
                        server,
                        number,
                        to -> new ClientRequest.Query(
                                ClientEndpoint.TARGET, number, to, Consistency.LINEARIZABLE, anyAge, queries),
                        tooLate)
                .filter(ClientReply.Queried.class::isInstance)
                .map(ClientReply.Queried.class::cast);
        reply.ifPresent(queried -> history.endRead(start, Fingerprint.of(queried.answers()[0])));
        return reply.isPresent();
    }

    private Optional<ClientReply> call(
            NodeId server, long number, Function<Client, ClientRequest> request, BooleanSupplier tooLate) {
        endpoint.send(cluster.server(server), request);
        cluster.environment()
                .runtime()
                .runUntil(() -> replies.containsKey(number) || tooLate.getAsBoolean(), Duration.ofHours(1));
        return Optional.ofNullable(replies.remove(number));
    }
}
