package io.balsa.sim.checks;

import io.balsa.Consistency;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Checks what reads return and how they are confirmed, from the messages and the committed entries alone.
 *
 * <p>A linearizable read, on any server, is answered only after a majority has confirmed a leader in a round that
 * began after the read had arrived (§8, thesis §6.4). A lease read needs no round, but must see the same: everything
 * that any server knew to be committed when the read arrived. No other leader may have been elected by then. A stale
 * read with a maximum age must see everything that was committed that long before.
 */
public final class ReadChecks {
    private static final int MAX_COMMIT_TIMES = 20_000;

    private final SafetyChecks safety;
    private final Map<NodeId, Round> begunRounds = new TreeMap<>();
    private final Map<SimRoute, Round> receivedRounds = new TreeMap<>();
    private final Map<SimRoute, Round> answeredRounds = new TreeMap<>();
    private final Map<QueryId, Arrival> queries = new HashMap<>();
    private final Deque<CommitTime> commitTimes = new ArrayDeque<>();
    private long reads;
    private long leaseReads;
    private long followerReads;
    private long recentReads;

    ReadChecks(SafetyChecks safety) {
        this.safety = safety;
    }

    /** A confirmation round of one leader. */
    private record Round(long term, long number) {
        static final Round NONE = new Round(0, 0);

        boolean isAfter(Round other) {
            return term != other.term ? term > other.term : number > other.number;
        }

        Round orLater(Round other) {
            return other.isAfter(this) ? other : this;
        }
    }

    /** A query as one server received it. */
    private record QueryId(SimRoute route, long request) {}

    /**
     * The state when a query arrived: the last round that each server had begun, up to which index the answer must see,
     * and whether another leader had been elected in a newer term than that of this server.
     */
    private record Arrival(
            ClientRequest.Query query, Map<NodeId, Round> begunRounds, long requiredIndex, boolean deposed) {}

    /** How many entries were committed at a time. */
    private record CommitTime(long nanos, long committed) {}

    /** Linearizable reads answered so far. */
    public long reads() {
        return reads;
    }

    /** Reads answered under a lease, without a round that began after them. */
    public long leaseReads() {
        return leaseReads;
    }

    /** Linearizable reads answered by servers that did not lead. */
    public long followerReads() {
        return followerReads;
    }

    /** Stale reads of a limited age. */
    public long recentReads() {
        return recentReads;
    }

    void onSend(Transmission transmission) {
        if (transmission.message() instanceof AppendEntries.Request request) {
            begunRounds.merge(request.from(), new Round(request.term(), request.round()), Round::orLater);
        } else if (transmission.message() instanceof AppendEntries.Response response) {
            checkHeard(transmission.route(), new Round(response.term(), response.round()));
        } else if (transmission.message() instanceof ClientReply.Queried reply) {
            Arrival arrival = queries.get(new QueryId(transmission.route().back(), reply.request()));
            if (arrival != null) {
                check(transmission.route().from(), arrival);
                checkState(transmission.route().from(), arrival, reply.appliedIndex());
            }
        }
    }

    void onArrival(Transmission transmission) {
        noteCommitted();
        if (transmission.message() instanceof AppendEntries.Request request) {
            receivedRounds.merge(transmission.route(), new Round(request.term(), request.round()), Round::orLater);
        } else if (transmission.message() instanceof AppendEntries.Response response) {
            answeredRounds.merge(transmission.route(), new Round(response.term(), response.round()), Round::orLater);
        } else if (transmission.message() instanceof ClientRequest.Query query) {
            queries.putIfAbsent(
                    new QueryId(transmission.route(), query.request()),
                    arrival(transmission.route().to(), query));
        }
    }

    private Arrival arrival(NodeId server, ClientRequest.Query query) {
        long requiredIndex = committed();
        if (query.hasMaxAge()) {
            requiredIndex = committedAt(now() - TimeUnit.MILLISECONDS.toNanos(query.maxAgeMillis()));
        } else if (query.consistency() == Consistency.STALE) {
            requiredIndex = 0;
        }
        boolean deposed = safety.observed(server).term() < safety.newestLeaderTerm();
        return new Arrival(query, new TreeMap<>(begunRounds), requiredIndex, deposed);
    }

    private void noteCommitted() {
        if (commitTimes.isEmpty() || commitTimes.peekLast().committed() < committed()) {
            commitTimes.addLast(new CommitTime(now(), committed()));
        }
        if (commitTimes.size() > MAX_COMMIT_TIMES) {
            commitTimes.removeFirst();
        }
    }

    private long committedAt(long nanos) {
        for (Iterator<CommitTime> back = commitTimes.descendingIterator(); back.hasNext(); ) {
            CommitTime commitTime = back.next();
            if (commitTime.nanos() <= nanos) {
                return commitTime.committed();
            }
        }
        return 0;
    }

    private long committed() {
        return safety.reference().committed().size();
    }

    private static long now() {
        return SimRuntime.current().nanos();
    }

    /**
     * Rounds are numbered anew in every term. An answer may only confirm a round that was requested, in the term that
     * the answer names.
     */
    private void checkHeard(SimRoute route, Round confirmed) {
        Round requested = receivedRounds.getOrDefault(route.back(), Round.NONE);
        if (confirmed.number() > 0 && confirmed.isAfter(requested) && !safety.hasScriptedPeers()) {
            String seen = route + " confirms round " + confirmed.number() + " of term " + confirmed.term()
                    + ", and was asked for round " + requested.number() + " of term " + requested.term();
            safety.report(new Violation("Rounds were requested", seen));
        }
    }

    private void check(NodeId server, Arrival arrival) {
        boolean confirmed = safety.ids().stream().anyMatch(leader -> isConfirmed(leader, arrival));
        switch (arrival.query().consistency()) {
            case LINEARIZABLE -> {
                reads++;
                followerReads += safety.observed(server).isLeading() ? 0 : 1;
                if (!confirmed && !safety.hasScriptedPeers()) {
                    String seen = server + " answers a read, but no majority has confirmed a round since the read came";
                    safety.report(new Violation("Reads are confirmed", seen));
                }
            }
            case LEASE -> checkLease(server, arrival, confirmed);
            case STALE -> recentReads += arrival.query().hasMaxAge() ? 1 : 0;
        }
    }

    private void checkLease(NodeId server, Arrival arrival, boolean confirmed) {
        leaseReads += confirmed ? 0 : 1;
        if (arrival.deposed() && !confirmed && !safety.hasScriptedPeers()) {
            String seen = server + " answers by its lease a read that came when another had been elected";
            safety.report(new Violation("A lease excludes other leaders", seen));
        }
    }

    /**
     * Whether a majority of any configuration since then has answered rounds of this leader that began after the query
     * had arrived.
     */
    private boolean isConfirmed(NodeId leader, Arrival arrival) {
        Round before = arrival.begunRounds().getOrDefault(leader, Round.NONE);
        Set<NodeId> confirming = new TreeSet<>(Set.of(leader));
        answeredRounds.forEach((route, round) -> {
            if (route.to().equals(leader) && round.isAfter(before)) {
                confirming.add(route.from());
            }
        });
        return safety.configurationsFrom(leader, arrival.requiredIndex()).stream()
                .anyMatch(each -> MembershipChecks.isMajority(each, confirming::contains));
    }

    private void checkState(NodeId server, Arrival arrival, long applied) {
        if (applied < arrival.requiredIndex() && !safety.hasScriptedPeers()) {
            String seen = server + " answers from the state at " + applied + " a read "
                    + arrival.query().consistency() + " that must see " + arrival.requiredIndex();
            safety.report(new Violation("Reads are new enough", seen));
        }
    }
}
