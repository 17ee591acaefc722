package io.balsa.warmup;

import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.Comparator;

/**
 * When a follower warms up. The followers take turns, so that two are seldom slow at the same time. The next voter
 * after the leader by name begins, because with equal priorities it is the first candidate.
 */
final class WarmupTurn {
    private static final Duration IDLE = Duration.ofSeconds(2);

    /** Under load even the first waits this long, while the compilers work on the code that clients wait for. */
    private static final Duration UNDER_LOAD = Duration.ofSeconds(30);

    /** An idle cluster also commits a few entries, for example to keep sessions alive. */
    private static final long MOST_ENTRIES_WHEN_IDLE = 10;

    private WarmupTurn() {}

    /**
     * Returns how long a server waits.
     *
     * @param status of that server, which knows a leader
     * @param committed the number of entries in the last second or two
     */
    static Duration waitOf(AdminReply.Status status, long committed) {
        long ahead = votersAheadOf(status);
        return committed > MOST_ENTRIES_WHEN_IDLE ? UNDER_LOAD.multipliedBy(ahead + 1) : IDLE.multipliedBy(ahead);
    }

    private static long votersAheadOf(AdminReply.Status status) {
        String leader = status.leader().orElseThrow();
        Comparator<String> afterLeader = Comparator.<String, Boolean>comparing(name -> name.compareTo(leader) < 0)
                .thenComparing(Comparator.naturalOrder());
        return status.peers().stream()
                .filter(AdminReply.Peer::voter)
                .map(AdminReply.Peer::node)
                .filter(voter -> !voter.equals(leader) && afterLeader.compare(voter, status.node()) < 0)
                .count();
    }
}
