package io.balsa.sim.lasting;

import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.sim.checks.ClientHistory;
import io.balsa.sim.checks.MembershipChecks;
import io.balsa.sim.checks.ObservedServer;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.cluster.ClusterState;
import io.balsa.sim.load.ProbingClient;
import io.balsa.sim.plan.LastingPlan;
import io.balsa.sim.runtime.SimRuntime;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Runs a cluster whose faults last, and checks that it elects a leader, keeps it, and answers in time. */
final class ProgressChecks {
    /** One change may come while the timeouts still grow, and one when a stalled leader hands over. */
    private static final int MOST_CHANGES_OF_LEADER = 2;

    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMillis(20);

    private final Cluster cluster;
    private final SimRuntime runtime;
    private final LastingPlan plan;
    private final ProbingClient client;
    private Optional<SimRuntime.Timer> nextWrite = Optional.empty();

    ProgressChecks(Cluster cluster, LastingPlan plan, ClientHistory history) {
        this.cluster = cluster;
        this.runtime = cluster.environment().runtime();
        this.plan = plan;
        this.client = new ProbingClient(cluster, history);
    }

    /** Runs until a leader has acknowledged a command; returns whether one has within the limit. */
    boolean commitsWithin(Duration limit) {
        return commitsWithin(limit, 0);
    }

    private boolean commitsWithin(Duration limit, int padding) {
        BooleanSupplier tooLate = after(limit);
        while (!tooLate.getAsBoolean()) {
            long term = cluster.safety().newestLeaderTerm();
            Optional<NodeId> leader = newestLeader();
            if (leader.isPresent()
                    && client.write(leader.get(), padding, () -> tooLate.getAsBoolean() || !leads(term))) {
                return true;
            }
            cluster.runFor(PAUSE_AFTER_REFUSAL);
        }
        return false;
    }

    /**
     * Runs until one leader has lasted for {@link LastingPlan#tenure} and has answered all requests in time.
     *
     * @return false when Raft allows no leader; see {@link #isAnyElectable}
     */
    boolean awaitSteadyLeader() {
        long first = -1;
        do {
            if (!commitsWithin(plan.electionLimit())) {
                require(!isAnyElectable(), "A sound majority commits", "nothing for " + plan.electionLimit());
                return false;
            }
            first = first < 0 ? cluster.safety().elections() : first;
            long changes = cluster.safety().elections() - first;
            require(changes <= MOST_CHANGES_OF_LEADER, "A leader is kept", changes + " changes after a commit");
        } while (!servesFor(plan.tenure()));
        return true;
    }

    /**
     * A leader that reaches a majority is not deposed by a server that it no longer reaches (thesis §9.6). Only an
     * idle cluster shows this: after the next entry the log of that server is too old to win.
     */
    void checkIdleLeaderStays() {
        NodeId leader = cluster.leader();
        long term = cluster.term(leader);
        Set<NodeId> reached = cluster.clusterState().reachable(leader);
        if (isSound(leader) && MembershipChecks.isMajority(cluster.members().seenBy(leader), reached::contains)) {
            cluster.runFor(Duration.ofSeconds(3));
            require(leads(term), "A leader with a majority is not deposed", leader + " has lost term " + term);
        }
    }

    /** Runs a step of an operator while the leader keeps getting commands, so that followers always lack some. */
    void whileWriting(Runnable step) {
        writeSoon();
        step.run();
        nextWrite.ifPresent(SimRuntime.Timer::cancel);
    }

    private void writeSoon() {
        newestLeader().ifPresent(client::writeWithoutWaiting);
        nextWrite = Optional.of(runtime.after(plan.betweenWrites().toNanos(), this::writeSoon));
    }

    /** Runs until a command of this size is committed. */
    void commit(int bytes) {
        require(commitsWithin(plan.electionLimit(), bytes), "A sound majority commits", "no " + bytes + " bytes");
    }

    /** Returns false as soon as the leader no longer leads. */
    private boolean servesFor(Duration tenure) {
        long term = cluster.safety().newestLeaderTerm();
        BooleanSupplier over = after(tenure);
        Optional<NodeId> leader = newestLeader();
        while (leads(term) && !over.getAsBoolean()) {
            NodeId reader = anyFollowerOf(leader.orElseThrow());
            expect(term, "Commands are answered", tooLate -> client.write(leader.get(), 0, tooLate));
            expect(term, "Reads are answered", tooLate -> client.read(leader.get(), tooLate));
            expect(term, "Followers answer reads", tooLate -> client.read(reader, tooLate));
            runtime.runUntil(() -> !leads(term), tenure.dividedBy(4));
        }
        return leads(term);
    }

    /** Repeats a request that is refused, as clients do. It must succeed in time unless the leader is lost. */
    private void expect(long term, String rule, Predicate<BooleanSupplier> request) {
        BooleanSupplier tooLate = after(plan.answerLimit());
        while (leads(term) && !request.test(() -> tooLate.getAsBoolean() || !leads(term))) {
            require(!tooLate.getAsBoolean(), rule, "not within " + plan.answerLimit());
            cluster.runFor(PAUSE_AFTER_REFUSAL);
        }
    }

    /** A sound voter that the leader reaches; the leader itself if there is none. */
    private NodeId anyFollowerOf(NodeId leader) {
        List<NodeId> followers = cluster.clusterState().reachable(leader).stream()
                .filter(id -> !id.equals(leader) && isSound(id))
                .filter(cluster.members().seenBy(leader)::isVoter)
                .toList();
        return followers.isEmpty()
                ? leader
                : followers.get(cluster.environment().random().nextInt(followers.size()));
    }

    /**
     * Whether a sound voter reaches a majority in which no log is newer than its own. In a chain each server that
     * reaches a majority may have a neighbour with a newer log. Raft then allows no leader (§5.4.1).
     */
    private boolean isAnyElectable() {
        ClusterState state = cluster.clusterState();
        return cluster.ids().stream()
                .filter(id -> isSound(id) && cluster.members().seenBy(id).isVoter(id))
                .anyMatch(id -> MembershipChecks.isMajority(
                        cluster.members().seenBy(id),
                        voter -> state.reachable(id).contains(voter)
                                && !cluster.server(voter).isPaused()
                                && state.inspect(id)
                                        .last()
                                        .isAtLeastAsUpToDateAs(
                                                state.inspect(voter).last())));
    }

    private boolean isSound(NodeId id) {
        return cluster.server(id).inspection().isPresent()
                && !cluster.server(id).isPaused()
                && !isSuspended(id);
    }

    boolean isSuspended(NodeId id) {
        return cluster.server(id).inspection().stream()
                .flatMap(now -> now.replicaStatus().alarms().stream())
                .anyMatch(alarm -> alarm.name().equals(Alarm.REPLICA_SUSPENDED));
    }

    /** Whether the leader of this term still leads, and no later one was elected. */
    boolean leads(long term) {
        return cluster.safety().newestLeaderTerm() == term && newestLeader().isPresent();
    }

    private Optional<NodeId> newestLeader() {
        for (NodeId id : cluster.ids()) {
            ObservedServer observed = cluster.safety().observed(id);
            if (observed.isLeading()
                    && observed.term() == cluster.safety().newestLeaderTerm()
                    && cluster.server(id).isUp()) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    private BooleanSupplier after(Duration span) {
        long end = runtime.nanos() + span.toNanos();
        return () -> runtime.nanos() > end;
    }

    void await(BooleanSupplier condition, Duration limit, String rule) {
        require(runtime.runUntil(condition, limit), rule, "not within " + limit);
    }

    void require(boolean holds, String rule, String seen) {
        if (!holds) {
            throw new Violation(rule, seen + "; " + cluster);
        }
    }
}
