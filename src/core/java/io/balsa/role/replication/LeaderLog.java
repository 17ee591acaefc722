package io.balsa.role.replication;

import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Payload;
import io.balsa.role.state.Node;
import io.balsa.role.time.LeaderTime;
import java.util.List;

/** The end of the log as its leader sees it: makes the entries of this term, and knows where they begin. */
@InternalApi
public final class LeaderLog {
    private final Node node;
    private final Followers followers;
    private final Replication replication;
    private final LeaderTime time;
    private final long firstOfTerm;

    public LeaderLog(Node node, Followers followers, Replication replication) {
        this.node = node;
        this.followers = followers;
        this.replication = replication;
        this.time = new LeaderTime(node.clock(), node.clock().now(), node.logTime());
        this.firstOfTerm = node.log().last().index() + 1;
    }

    /** The index of the first entry of this term. */
    public long firstOfTerm() {
        return firstOfTerm;
    }

    public LeaderTime time() {
        return time;
    }

    /** Before the no-op of its term is committed, a leader does not know what is committed (§8). */
    public boolean hasCommittedFirst() {
        return node.commitIndex() >= firstOfTerm;
    }

    /** Creates entries of this term from the payloads and sends them to this server's disk and to all followers. */
    public Entries append(List<Payload> payloads) {
        EntryId first = new EntryId(node.log().last().index() + 1, node.currentTerm());
        Entries block = Entries.from(first, time.now(), payloads);
        node.append(block);
        if (node.log().configurationIndex() >= block.first().index()) {
            followers.applyConfiguration();
        }
        replication.replicate();
        return block;
    }
}
