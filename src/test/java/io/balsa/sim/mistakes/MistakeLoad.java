package io.balsa.sim.mistakes;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.PlainRequests;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.cluster.ClientEndpoint;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.fixture.SimMachine;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.SimEnvironment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A client that writes to every leader and reads from all servers. It compares each answer with the server's log. */
final class MistakeLoad {
    private static final long PAUSE_NANOS = Duration.ofMillis(300).toNanos();
    private static final int MOST_PADDING = 900;

    private final Cluster cluster;
    private final Folders folders;
    private final EventCounts counts;
    private final SplittableRandom random;
    private final ClientEndpoint endpoint;
    private final Map<Long, Asked> asked = new HashMap<>();
    private final Map<NodeId, Long> servedAt = new TreeMap<>();
    private boolean stopped;

    private record Asked(NodeId server, Folder folder, long nanos) {}

    MistakeLoad(Cluster cluster, Folders folders, EventCounts counts) {
        this.cluster = cluster;
        this.folders = folders;
        this.counts = counts;
        this.random = cluster.environment().random().split();
        this.endpoint = new ClientEndpoint("writer", cluster.environment(), cluster.ids(), this::onReply);
    }

    void start() {
        cluster.environment().runtime().after(random.nextLong(PAUSE_NANOS), () -> {
            if (!stopped) {
                cluster.servers().stream().filter(ClusterServer::isUp).forEach(this::ask);
                start();
            }
        });
    }

    void stop() {
        stopped = true;
    }

    /** Returns a server that leads, and has acknowledged a command that was sent after this time. */
    Optional<NodeId> servingSince(long nanos) {
        return servedAt.keySet().stream()
                .filter(id ->
                        servedAt.get(id) >= nanos && cluster.server(id).view().isLeader())
                .findFirst();
    }

    private void ask(ClusterServer server) {
        if (server.view().isLeader()) {
            long number = next(server);
            String command = "w" + number + " ".repeat(random.nextInt(MOST_PADDING));
            byte[][] commands = {command.getBytes(StandardCharsets.UTF_8)};
            endpoint.send(
                    server,
                    to -> new ClientRequest.Submit(
                            SimEnvironment.TARGET, number, to, 0, 0, 0, commands, Optional.empty(), Optional.empty()));
        }
        if (random.nextInt(4) == 0) {
            long number = next(server);
            Consistency how = List.of(Consistency.values()).get(random.nextInt(Consistency.values().length));
            byte[][] queries = {SimMachine.fingerprintQuery()};
            long age = ClientRequest.Query.ANY_AGE;
            endpoint.send(server, to -> PlainRequests.query(SimEnvironment.TARGET, number, to, how, age, queries));
        }
    }

    private long next(ClusterServer server) {
        long number = endpoint.nextRequest();
        long now = cluster.environment().runtime().nanos();
        asked.put(number, new Asked(server.id(), folders.of(server.id()), now));
        return number;
    }

    /** If the server has got another folder meanwhile, it is open which of the two has answered. */
    private void onReply(ClientReply reply) {
        Asked request = asked.get(reply.request());
        if (!request.folder().equals(folders.of(request.server()))) {
            return;
        }
        if (reply instanceof ClientReply.Submitted done && done.statuses()[0] == ClientReply.Status.DONE) {
            TreeEntry entry = request.folder().log().upTo(done.indexes()[0]);
            boolean kept = entry.word().equals(Optional.of("w" + reply.request()))
                    && request.folder().history().hasCommitted(entry);
            require(kept || hasCrashed(request), "Acknowledged is committed", request);
            servedAt.merge(request.server(), request.nanos(), Math::max);
            counts.add("writes", 1);
        } else if (reply instanceof ClientReply.Queried read) {
            checkRead(request, read);
        }
    }

    private void checkRead(Asked request, ClientReply.Queried read) {
        Folder folder = request.folder();
        boolean unfounded = folder.isEmpty() && folder.hasHeardAt(request.nanos());
        require(!unfounded, "An empty server that has heard of a history serves no read", request);
        boolean own = folder.log().passesThrough(Fingerprint.of(read.answers()[0]));
        require(own || hasCrashed(request), "A read shows the server's own log", request);
        counts.add("reads", 1);
    }

    /** The server has crashed while its answer was on the way, and may have lost what it had not synced. */
    private static boolean hasCrashed(Asked request) {
        return request.folder().hasCrashedSince(request.nanos());
    }

    private void require(boolean holds, String rule, Asked request) {
        if (!holds) {
            cluster.safety().report(new Violation(rule, request.server() + " with " + request.folder()));
        }
    }
}
