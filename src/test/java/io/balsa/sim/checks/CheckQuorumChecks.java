package io.balsa.sim.checks;

import io.balsa.config.Settings;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Rpc;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.network.SimNetwork;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A leader that sends AppendEntries has heard from a majority within the election timeout in force, by its own
 * clock (thesis §6.2). A leader that no longer hears a majority must step down, or its clients wait for nothing.
 */
public final class CheckQuorumChecks implements SimNetwork.Tap {
    private final Function<NodeId, ClusterServer> servers;
    private final SafetyChecks safety;
    private final Map<NodeId, Leadership> leaderships = new TreeMap<>();

    public CheckQuorumChecks(Function<NodeId, ClusterServer> servers, SafetyChecks safety) {
        this.servers = servers;
        this.safety = safety;
    }

    /** One leadership: when the leader last sent something, and when it last heard each peer. */
    private static final class Leadership {
        private final long term;
        private final Map<NodeId, Long> heard = new TreeMap<>();
        private long since;
        private long lastSent;
        private Duration timeout = Duration.ZERO;
        private long timeoutSeen;

        Leadership(long term, long now) {
            this.term = term;
            this.since = now;
            this.lastSent = now;
        }

        /** A process that was stopped reads the answers of that time late, so they count from now on. */
        void sends(long now, Duration longestPause) {
            if (now - lastSent > longestPause.toNanos()) {
                since = now;
                heard.replaceAll((peer, before) -> now);
            }
            lastSent = now;
        }

        /** A timeout that has become shorter counts from the next heartbeat on. */
        Duration timeout(Duration inForce, long now, Duration heartbeats) {
            if (inForce.compareTo(timeout) >= 0 || now - timeoutSeen > heartbeats.toNanos()) {
                timeout = inForce;
                timeoutSeen = now;
            }
            return timeout;
        }

        boolean hasHeard(NodeId peer, long earliest) {
            return heard.getOrDefault(peer, since) >= earliest;
        }
    }

    @Override
    public void onSend(Transmission transmission) {
        if (transmission.message() instanceof AppendEntries.Request request && !safety.hasScriptedPeers()) {
            check(request);
        }
    }

    @Override
    public void onArrival(Transmission transmission) {
        boolean answers = transmission.message() instanceof AppendEntries.Response
                || transmission.message() instanceof InstallSnapshot.Response;
        if (answers) {
            Rpc answer = (Rpc) transmission.message();
            NodeId leader = transmission.route().to();
            Leadership leadership = leaderships.get(leader);
            if (leadership != null
                    && leadership.term == answer.term()
                    && servers.apply(leader).isUp()) {
                leadership.heard.put(answer.from(), servers.apply(leader).clock());
            }
        }
    }

    private void check(AppendEntries.Request request) {
        ClusterServer leader = servers.apply(request.from());
        long now = leader.clock();
        Leadership leadership = leaderships.compute(
                request.from(),
                (any, before) ->
                        before == null || before.term != request.term() ? new Leadership(request.term(), now) : before);
        Settings settings = leader.settings();
        Duration heartbeats = Collections.max(List.of(
                        settings.timing().heartbeat(), leader.leadership().tickInterval()))
                .multipliedBy(2);
        leadership.sends(now, heartbeats);
        Duration inForce = leader.inspection().orElseThrow().longestElectionTimeout();
        long earliest = now
                - leadership.timeout(inForce, now, heartbeats).plus(heartbeats).toNanos();
        Configuration configuration = safety.observed(request.from()).configuration();
        boolean heard = MembershipChecks.isMajority(
                configuration, peer -> peer.equals(request.from()) || leadership.hasHeard(peer, earliest));
        if (!heard) {
            String seen = request.from() + " leads in term " + request.term() + ", but heard no majority of "
                    + configuration + " for long";
            safety.report(new Violation("A leader hears a majority", seen));
        }
    }
}
