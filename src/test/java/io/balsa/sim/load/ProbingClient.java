package io.balsa.sim.load;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.server.SimEnvironment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A client that finds out whether a certain server serves: it sends one request, and runs the cluster until the answer
 * comes. It repeats nothing, so the time that it measures is that of the cluster alone.
 */
public final class ProbingClient {
    private final Cluster cluster;
    private final ClientHistory history;
    private final ClientEndpoint endpoint;
    private final Map<Long, ClientReply> replies = new HashMap<>();
    private long words;

    public ProbingClient(Cluster cluster, ClientHistory history) {
        this.cluster = cluster;
        this.history = history;
        this.endpoint = new ClientEndpoint(
                "probe", cluster.environment(), cluster.ids(), reply -> replies.put(reply.request(), reply));
    }

    /** Returns whether the server has acknowledged a command with so much padding before {@code tooLate} held. */
    public boolean write(NodeId server, int padding, BooleanSupplier tooLate) {
        String word = nextWord();
        Optional<ClientReply.Submitted> reply = await(submit(server, word + " ".repeat(padding)), tooLate)
                .filter(ClientReply.Submitted.class::isInstance)
                .map(ClientReply.Submitted.class::cast)
                .filter(submitted -> submitted.statuses()[0] == ClientReply.Status.DONE);
        reply.ifPresent(done -> history.recordAcknowledgement(word, done.indexes()[0]));
        return reply.isPresent();
    }

    public void writeWithoutWaiting(NodeId server) {
        submit(server, nextWord());
    }

    private String nextWord() {
        String word = "probe-" + ++words;
        history.recordInvocation(word);
        return word;
    }

    private long submit(NodeId server, String command) {
        byte[][] commands = {command.getBytes(StandardCharsets.UTF_8)};
        long number = endpoint.nextRequest();
        endpoint.send(
                cluster.server(server),
                to -> new ClientRequest.Submit(
                        SimEnvironment.TARGET, number, to, 0, 0, 0, commands, Optional.empty(), Optional.empty()));
        return number;
    }

    /** Returns whether the server has answered a linearizable read before {@code tooLate} held. */
    public boolean read(NodeId server, BooleanSupplier tooLate) {
        ClientHistory.ReadStart start = history.beginRead();
        byte[][] queries = {SimMachine.fingerprintQuery()};
        long number = endpoint.nextRequest();
        long anyAge = ClientRequest.Query.ANY_AGE;
        endpoint.send(
                cluster.server(server),
                to -> PlainRequests.query(
                        SimEnvironment.TARGET, number, to, Consistency.LINEARIZABLE, anyAge, queries));
        Optional<ClientReply.Queried> reply = await(number, tooLate)
                .filter(ClientReply.Queried.class::isInstance)
                .map(ClientReply.Queried.class::cast);
        reply.ifPresent(queried -> history.endRead(start, Fingerprint.of(queried.answers()[0])));
        return reply.isPresent();
    }

    private Optional<ClientReply> await(long number, BooleanSupplier tooLate) {
        cluster.environment()
                .runtime()
                .runUntil(() -> replies.containsKey(number) || tooLate.getAsBoolean(), Duration.ofHours(1));
        return Optional.ofNullable(replies.remove(number));
    }
}
