package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.observer.Observer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Shows a {@link Node} to the recorder and to tests, which can change nothing through it. */
@InternalApi
public record NodeInspection(Node node, Supplier<String> roleName) implements Observer.Inspection {
    @Override
    public NodeId id() {
        return node.id();
    }

    @Override
    public String role() {
        return roleName.get();
    }

    @Override
    public long currentTerm() {
        return node.currentTerm();
    }

    @Override
    public Optional<NodeId> votedFor() {
        return node.votedFor();
    }

    @Override
    public long commitIndex() {
        return node.commitIndex();
    }

    @Override
    public Duration longestElectionTimeout() {
        return node.clock().electionTimeout().max();
    }

    @Override
    public EntryId last() {
        return node.log().last();
    }

    @Override
    public EntryId durable() {
        return node.log().durable();
    }

    @Override
    public long termAt(long index) {
        return node.log().termAt(index);
    }

    @Override
    public EntryId base() {
        return node.log().base();
    }

    @Override
    public EntryId snapshot() {
        return node.logCompaction().last();
    }

    @Override
    public Configuration configuration() {
        return node.configuration();
    }

    @Override
    public long configurationIndex() {
        return node.log().configurationIndex();
    }

    @Override
    public long storageId() {
        return node.storageId();
    }

    @Override
    public long bytesInMemory() {
        return node.log().tailBytes();
    }

    @Override
    public int openQueries() {
        return node.workers().queries().count();
    }

    @Override
    public AdminReply.Replica replicaStatus() {
        return node.replica().status();
    }
}
