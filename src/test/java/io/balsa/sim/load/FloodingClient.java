package io.balsa.sim.load;

import io.balsa.Consistency;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.protocol.reply.ClientReply.Reason;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.server.SimEnvironment;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A client that sends many requests at once, without a session, and does not wait for answers. */
final class FloodingClient {
    private final String name;
    private final ClientHistory clientHistory;
    private final ClientEndpoint client;
    private final Map<Long, String> words = new HashMap<>();
    private final Map<Long, ClientHistory.ReadStart> questions = new HashMap<>();
    private long busy;

    FloodingClient(String name, Cluster cluster, ClientHistory clientHistory) {
        this.name = name;
        this.clientHistory = clientHistory;
        this.client = new ClientEndpoint(name, cluster.environment(), cluster.ids(), this::onReply);
        cluster.environment().runtime().drain();
    }

    /** Sends this many commands, and as many queries. */
    void sendBurst(ClusterServer server, int count) {
        for (int i = 0; i < count; i++) {
            command(server, name + "-" + i);
            query(server);
        }
    }

    /** Requests that were refused because the server had too much to do. */
    long busy() {
        return busy;
    }

    private void command(ClusterServer server, String word) {
        clientHistory.recordInvocation(word);
        long request = client.nextRequest();
        words.put(request, word);
        byte[][] commands = {word.getBytes(StandardCharsets.UTF_8)};
        client.send(
                server,
                to -> new ClientRequest.Submit(
                        SimEnvironment.TARGET, request, to, 0, 0, 0, commands, Optional.empty(), Optional.empty()));
    }

    private void query(ClusterServer server) {
        long request = client.nextRequest();
        questions.put(request, clientHistory.beginRead());
        byte[][] queries = {SimMachine.fingerprintQuery()};
        client.send(
                server,
                to -> PlainRequests.query(
                        SimEnvironment.TARGET,
                        request,
                        to,
                        Consistency.LINEARIZABLE,
                        ClientRequest.Query.ANY_AGE,
                        queries));
    }

    private void onReply(ClientReply reply) {
        if (reply instanceof ClientReply.Submitted submitted) {
            clientHistory.recordAcknowledgement(
                    words.get(reply.request()), submitted.indexes()[0]);
        } else if (reply instanceof ClientReply.Queried queried) {
            clientHistory.endRead(questions.get(reply.request()), Fingerprint.of(queried.answers()[0]));
        } else if (reply instanceof ClientReply.Rejected rejected) {
            busy += rejected.reason() == Reason.BUSY ? 1 : 0;
            if (words.containsKey(reply.request()) && rejected.reason() != Reason.LEADERSHIP_LOST) {
                clientHistory.recordRefusal(words.get(reply.request()));
            }
        }
    }
}
