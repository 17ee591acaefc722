package io.balsa.sim.load;

import io.balsa.client.Connection;
import io.balsa.model.NodeId;
import io.balsa.sim.cluster.ApiProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.SimMachine;
import java.util.List;

/**
 * A program that starts after the faults, with the address of only one of the first members, which may have been
 * removed since. It asks that server for its status all the time, and its first read must be answered all the same.
 */
final class PollingProgram extends ApiProgram {
    /** More often than the client asks a server for the leader. */
    private static final int POLL_MILLIS = 5;

    private NodeId server;
    private boolean done;

    PollingProgram(String name, Cluster cluster) {
        super(name, cluster);
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    protected List<NodeId> knownServers() {
        List<NodeId> running = super.knownServers().stream()
                .filter(id -> cluster().server(id).isUp())
                .toList();
        server = running.get(random().nextInt(running.size()));
        counts().add("startsAtFormerMember", cluster().members().newest().isMember(server) ? 0 : 1);
        return List.of(server);
    }

    @Override
    protected void run(Connection connection) {
        poll(connection);
        call(
                "read",
                connection.timeout(),
                connection.read(SimMachine.fingerprintQuery()),
                answer -> done = true,
                this::onFailure);
    }

    private void poll(Connection connection) {
        if (!done) {
            call(
                    "status",
                    connection.timeout(),
                    connection.admin().nodes().status(Cluster.address(server)),
                    status -> process().after(POLL_MILLIS, () -> poll(connection)),
                    this::onFailure);
        }
    }

    private void onFailure(Throwable failure) {
        require(false, "One address is enough", server + ": " + failure);
    }
}
