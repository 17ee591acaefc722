package io.balsa.sim.cluster;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.Transferred;
import io.balsa.sim.server.SimEnvironment;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The operator of a {@link Cluster} in a test: changes the members (§6) and asks for another leader (thesis §3.10).
 */
public final class ClusterAdmin {
    private final Cluster cluster;
    private final AdminClient adminClient;

    ClusterAdmin(Cluster cluster, AdminClient adminClient) {
        this.cluster = cluster;
        this.adminClient = adminClient;
    }

    public AdminClient adminClient() {
        return adminClient;
    }

    /** Asks the leader to hand over to another server; returns the number of the request. */
    public long transfer(NodeId target) {
        return adminClient.transfer(cluster.server(cluster.leader()), Optional.of(target));
    }

    /** Runs until the transfer has succeeded or failed. */
    public Transferred awaitTransfer(long request) {
        cluster.until(() -> adminClient.answer(request).isPresent(), "transfer " + request + " is answered");
        return (Transferred) adminClient.answer(request).orElseThrow();
    }

    /** Starts servers that are to join, each with an empty disk. */
    public ClusterAdmin start(NodeId... newcomers) {
        for (NodeId id : newcomers) {
            cluster.server(id).join(newest());
        }
        cluster.restart(newcomers);
        return this;
    }

    /** Takes a server's disk away and starts the server again with an empty one. */
    public ClusterAdmin loseDisk(NodeId id) {
        cluster.server(id).loseDisk(newest());
        cluster.restart(id);
        return this;
    }

    /** Asks the leader to change the members; returns the number of the request. */
    public long ask(Members members) {
        return adminClient.change(cluster.server(cluster.leader()), members);
    }

    /** Runs until the change has succeeded or failed. */
    public MembersChanged await(long request) {
        cluster.until(() -> adminClient.answer(request).isPresent(), "change " + request + " is answered");
        return (MembersChanged) adminClient.answer(request).orElseThrow();
    }

    /** Changes the members and waits for the end of the change; fails when the leader refuses it. */
    public ClusterAdmin change(Members members) {
        MembersChanged answer = await(ask(members));
        if (answer.refusal().isPresent()) {
            throw new AssertionError(members + " was refused: " + answer + "; " + cluster);
        }
        return this;
    }

    /** Adds servers without a vote. */
    public ClusterAdmin add(NodeId... ids) {
        Map<String, String> members = new TreeMap<>();
        for (NodeId id : ids) {
            members.put(id.name(), SimEnvironment.address(id));
        }
        return change(Members.adding(members));
    }

    /** The newest configuration that is committed. */
    public Configuration newest() {
        return cluster.safety().membershipChecks().newest();
    }

    /** The configuration that a server uses now. */
    public Configuration seenBy(NodeId id) {
        return cluster.safety().observed(id).configuration();
    }

    /** The cluster, to continue a test with. */
    public Cluster then() {
        return cluster;
    }
}
