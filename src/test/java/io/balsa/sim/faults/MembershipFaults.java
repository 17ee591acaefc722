package io.balsa.sim.faults;

import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.Members;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.MembersChanged;
import io.balsa.protocol.reply.AdminReply.MembersChanged.Refusal;
import io.balsa.sim.checks.MembershipChecks;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.server.SimEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The operators of a run, who change the members while other faults happen. One makes random changes; the other has the
 * cluster accept the new disk of a server that has lost its disk.
 */
public final class MembershipFaults {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(700);
    private static final Duration UNDISTURBED_AFTER_LOSS = Duration.ofMillis(1500);

    /** How long a change may take: the leader waits for new voters to catch up, and the change has several steps. */
    private static final Duration LONGEST_CHANGE = Duration.ofSeconds(4);

    private final Cluster cluster;
    private final List<ChangeRequest> requests = new ArrayList<>();
    private Optional<NodeId> renewing = Optional.empty();
    private Duration lostAt = Duration.ZERO;
    private long lost;

    MembershipFaults(Cluster cluster) {
        this.cluster = cluster;
    }

    /** A request to change the members, the server that got it, and when. */
    private record ChangeRequest(long request, ClusterServer server, Duration when) {}

    /**
     * Asks for a random change of the members. Does nothing while the loss of a disk is so recent that the leader may
     * not have noticed it.
     */
    String change(SplittableRandom random) {
        if (renewing.isPresent() && cluster.now().minus(lostAt).compareTo(UNDISTURBED_AFTER_LOSS) < 0) {
            return "an operator waits for " + renewing.get() + ", which has just lost its disk";
        }
        Configuration now = newest();
        Members members = drawChange(random, now);
        ask(members);
        if (random.nextBoolean()) {
            ask(drawChange(random, now)); // another operator, who does not know of the first
        }
        return "an operator asks for " + members;
    }

    /**
     * Takes away the disk of a random voter, if the others can do without it: no other disk is lost, a majority of the
     * voters runs without this one, no change is under way, and no leader that does not know of the loss yet may begin
     * a change without this voter.
     */
    String loseDisk(SplittableRandom random) {
        Configuration now = newest();
        boolean allUseTheNewest =
                cluster.servers().stream().allMatch(server -> seenBy(server).equals(now) || !isMember(server, now));
        List<NodeId> runningVoters =
                membersWhere(now, id -> now.isVoter(id) && cluster.server(id).isUp());
        if (renewing.isPresent()
                || !allUseTheNewest
                || mayChangeBeUnderWay()
                || now.voters().size() < 3
                || runningVoters.isEmpty()) {
            return "no disk can be spared";
        }
        NodeId victim = pick(random, runningVoters);
        boolean majorityLeft = MembershipChecks.isMajority(now, id -> !id.equals(victim) && runningVoters.contains(id));
        if (!majorityLeft) {
            return "the disk of " + victim + " cannot be spared";
        }
        lost++;
        lostAt = cluster.now();
        renewing = Optional.of(victim);
        cluster.server(victim).loseDisk(now);
        cluster.server(victim).boot();
        renew(victim);
        return victim + " loses its disk";
    }

    /** Whether the cluster knows every server that lost its disk by its new one. */
    public boolean isDone() {
        return renewing.isEmpty();
    }

    public void count(EventCounts counts) {
        counts.add("disksLost", lost);
        counts.add("changesMade", answers(answer -> answer.refusal().isEmpty()));
        counts.add(
                "changesRefused",
                answers(answer -> answer.refusal()
                        .filter(refusal -> refusal != Refusal.NOT_LEADER)
                        .isPresent()));
    }

    private long answers(Predicate<MembersChanged> which) {
        return requests.stream()
                .map(this::answer)
                .flatMap(Optional::stream)
                .map(MembersChanged.class::cast)
                .filter(which)
                .count();
    }

    private boolean mayChangeBeUnderWay() {
        return requests.stream()
                .filter(request -> cluster.now().minus(request.when()).compareTo(LONGEST_CHANGE) < 0)
                .anyMatch(
                        request -> cluster.clusterState().leads(request.server().id())
                                && answer(request).isEmpty());
    }

    private Optional<AdminReply> answer(ChangeRequest request) {
        return cluster.members().adminClient().answer(request.request());
    }

    private void renew(NodeId victim) {
        Configuration now = newest();
        boolean known = cluster.safety().membershipChecks().counts(now, victim);
        if (!now.isJoint() && (known || !now.isVoter(victim))) {
            renewing = Optional.empty();
            return;
        }
        ask(Members.renewing(victim.name()));
        cluster.environment().runtime().after(RETRY_INTERVAL.toNanos(), () -> renew(victim));
    }

    private void ask(Members members) {
        for (ClusterServer server : cluster.servers()) {
            long request = cluster.members().adminClient().change(server, members);
            requests.add(new ChangeRequest(request, server, cluster.now()));
        }
    }

    private Members drawChange(SplittableRandom random, Configuration now) {
        List<NodeId> voters = membersWhere(now, now::isVoter);
        List<NodeId> learners = membersWhere(now, now::isLearner);
        List<NodeId> others = cluster.ids().stream()
                .filter(id -> !now.isMember(id) && !renewing.equals(Optional.of(id)))
                .toList();
        int kind = random.nextInt(8);
        if (kind <= 2 && !others.isEmpty()) {
            return drawAddition(random, pick(random, others), kind == 2 ? voters : List.of());
        } else if (kind <= 4 && !learners.isEmpty()) {
            return Members.promoting(pick(random, learners).name());
        } else if (kind == 5) {
            return Members.demoting(pick(random, voters).name());
        } else if (kind == 6) {
            return Members.removing(
                    pick(random, List.copyOf(now.members().keySet())).name());
        }
        return drawAnyMembers(random, now);
    }

    /** Adds a server, with or without a vote, and removes one of the {@code replaceable} servers, if there are any. */
    private Members drawAddition(SplittableRandom random, NodeId newcomer, List<NodeId> replaceable) {
        startSpare(newcomer);
        List<String> promote = random.nextBoolean() ? List.of(newcomer.name()) : List.of();
        List<String> remove = replaceable.isEmpty()
                ? List.of()
                : List.of(pick(random, replaceable).name());
        Map<String, String> add = Map.of(newcomer.name(), SimEnvironment.address(newcomer));
        return new Members(add, promote, List.of(), remove, List.of(), false);
    }

    /**
     * Changes all members at random: each may become a voter, become a learner or be removed, and each other server may
     * become a voter.
     */
    private Members drawAnyMembers(SplittableRandom random, Configuration now) {
        Map<String, String> add = new TreeMap<>();
        List<List<String>> choices = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (NodeId id : cluster.ids()) {
            int choice = random.nextInt(3);
            boolean other = !now.isMember(id);
            if (other && choice == 0 && !renewing.equals(Optional.of(id))) {
                startSpare(id);
                add.put(id.name(), SimEnvironment.address(id));
                choices.get(0).add(id.name());
            } else if (!other) {
                choices.get(choice).add(id.name());
            }
        }
        return new Members(add, choices.get(0), choices.get(1), choices.get(2), List.of(), false);
    }

    private void startSpare(NodeId newcomer) {
        ClusterServer server = cluster.server(newcomer);
        if (server.isSpare()) {
            server.join(newest());
            server.boot();
        }
    }

    private Configuration newest() {
        return cluster.members().newest();
    }

    private Configuration seenBy(ClusterServer server) {
        return cluster.members().seenBy(server.id());
    }

    private static boolean isMember(ClusterServer server, Configuration configuration) {
        return configuration.isMember(server.id());
    }

    private static List<NodeId> membersWhere(Configuration configuration, Predicate<NodeId> which) {
        return configuration.members().keySet().stream().filter(which).toList();
    }

    private static NodeId pick(SplittableRandom random, List<NodeId> ids) {
        return ids.get(random.nextInt(ids.size()));
    }
}
