package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.MachineVersion;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a cluster, as the nodes that answer report it. Later versions may add components.
 *
 * @param term the newest term that a node reports
 * @param leader the id of the leader; empty when there is none that a majority follows
 * @param members in the order of their ids
 */
public record ClusterStatus(long term, Optional<String> leader, List<Member> members) {
    @InternalApi
    public ClusterStatus {
        members = List.copyOf(members);
    }

    /**
     * One member of the cluster.
     *
     * @param voter false for a learner, which receives the log but has no vote
     * @param appliedIndex the last entry that it has applied; empty when it does not answer
     * @param alarms the conditions that need an operator's attention; none when it does not answer
     * @param versions of its state machines that have versions; none when it does not answer
     */
    public record Member(
            String id,
            String address,
            boolean voter,
            OptionalLong appliedIndex,
            List<Alarm> alarms,
            List<MachineVersion> versions) {
        @InternalApi
        public Member {
            alarms = List.copyOf(alarms);
            versions = List.copyOf(versions);
        }
    }

    static ClusterStatus of(Collection<Status> answers) {
        Status newest = Survey.newest(answers);
        List<Member> members = newest.peers().stream()
                .sorted(Comparator.comparing(Peer::node))
                .map(peer -> member(peer, answers))
                .toList();
        return new ClusterStatus(newest.term(), newest.leader().filter(leader -> newest.quorum()), members);
    }

    private static Member member(Peer peer, Collection<Status> answers) {
        Optional<Status> own = answers.stream()
                .filter(status -> status.node().equals(peer.node()))
                .max(Comparator.comparingLong(Status::applied));
        OptionalLong applied = own.stream().mapToLong(Status::applied).findFirst();
        return new Member(
                peer.node(),
                peer.address(),
                peer.voter(),
                applied,
                own.map(Status::alarms).orElse(List.of()),
                own.map(Status::versions).orElse(List.of()));
    }

    /** Returns the member with this id, if there is one. */
    public Optional<Member> member(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }
}
