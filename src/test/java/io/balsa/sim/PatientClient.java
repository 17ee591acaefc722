package io.balsa.sim;

import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A client with a session that repeats a command, at one server after another, until one answers it. */
final class PatientClient {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Cluster cluster;
    private final List<ClusterServer> servers;
    private final ClientEndpoint endpoint;
    private int target;
    private long session;
    private long sequence;
    private long pending;
    private byte[] command = {};
    private Consumer<ClientReply.Submitted> listener = answer -> {};

    PatientClient(String name, Cluster cluster) {
        this.cluster = cluster;
        this.servers = List.copyOf(cluster.servers());
        this.endpoint = new ClientEndpoint(name, cluster.environment(), cluster.ids(), this::onReply);
        cluster.environment().runtime().drain();
    }

    /** Sends the next command, and returns at once. */
    void begin(byte[] next, Consumer<ClientReply.Submitted> onAnswer) {
        command = next;
        sequence++;
        listener = onAnswer;
        send();
    }

    /** Sends the next command, and runs the cluster until it is answered. */
    ClientReply.Submitted call(byte[] next) {
        command = next;
        sequence++;
        return repeat();
    }

    /** Sends the last command again, and runs the cluster until it is answered. */
    ClientReply.Submitted repeat() {
        List<ClientReply.Submitted> answers = new ArrayList<>();
        listener = answers::add;
        send();
        cluster.until(this::isIdle, "command " + sequence + " of session " + session + " is answered");
        return answers.get(0);
    }

    boolean isIdle() {
        return pending == 0;
    }

    private void send() {
        long request = endpoint.nextRequest();
        pending = request;
        byte[][] commands = {command};
        endpoint.send(
                servers.get(target),
                to -> session == 0
                        ? PlainRequests.openSession(SimEnvironment.TARGET, request, to)
                        : new ClientRequest.Submit(
                                SimEnvironment.TARGET,
                                request,
                                to,
                                session,
                                sequence,
                                sequence,
                                commands,
                                Optional.empty(),
                                Optional.empty()));
        tryNextServer(TIMEOUT, request);
    }

    private void tryNextServer(Duration delay, long request) {
        cluster.environment().runtime().after(delay.toNanos(), () -> {
            if (pending == request) {
                target = (target + 1) % servers.size();
                send();
            }
        });
    }

    private void onReply(ClientReply reply) {
        if (reply.request() != pending) {
            return;
        }
        if (reply instanceof ClientReply.SessionOpened opened) {
            session = opened.session();
            send();
        } else if (reply instanceof ClientReply.Submitted answer) {
            pending = 0;
            listener.accept(answer);
        } else {
            tryNextServer(PAUSE, pending);
        }
    }
}
