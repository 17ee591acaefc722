package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import java.util.ArrayList;
import java.util.List;

/** The progress of each follower, as the leader reports it. */
@InternalApi
public final class FollowerTable {
    private FollowerTable() {}

    private record Replication(String leader, long term, long last, long commit, List<Follower> followers) {}

    private record Follower(String id, long nextIndex, Long matchIndex, Long trails, Long lastContact, String state) {}

    public static Answer of(Status leader) {
        TextTable table = new TextTable("NODE", "NEXT", "MATCH", "TRAILS", "CONTACT", "STATE");
        List<Follower> followers = new ArrayList<>();
        for (Peer peer : followersOf(leader)) {
            // A new leader does not know what is on a follower's disk before the follower has answered.
            Long match = peer.matchIndex() > 0 ? peer.matchIndex() : null;
            Long trails = match == null ? null : Math.max(0, leader.last().index() - match);
            Long contact = peer.lastContactMs() < 0 ? null : peer.lastContactMs();
            table.row(peer.node(), peer.nextIndex(), match, trails, contact(contact), peer.state());
            followers.add(new Follower(peer.node(), peer.nextIndex(), match, trails, contact, peer.state()));
        }
        long last = leader.last().index();
        String title = "leader " + leader.node() + "  term " + leader.term() + "  last " + last + "  commit "
                + leader.commitIndex();
        return Answer.of(
                new Replication(leader.node(), leader.term(), last, leader.commitIndex(), followers), title, table);
    }

    /** Leaves out the leader, because servers list themselves among their peers. */
    private static List<Peer> followersOf(Status leader) {
        return leader.peers().stream()
                .filter(peer -> !peer.node().equals(leader.node()))
                .toList();
    }

    private static String contact(Long millis) {
        return millis == null ? null : millis + " ms";
    }
}
