package io.balsa.show.diagnosis;

import io.balsa.model.ShardSet;
import io.balsa.protocol.reply.AdminReply.Peer;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.show.ClusterView;
import io.balsa.show.ClusterView.Node;
import io.balsa.show.diagnosis.Finding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the members: whether they answer, hear each other, keep up, vote, and have a leader. */
final class MemberChecks {
    private final ClusterView view;
    private final Map<String, ProbeResult> probeResults;
    private final Map<String, SignOfLife> living;
    private final Thresholds thresholds;
    private final List<Finding> findings = new ArrayList<>();

    MemberChecks(
            ClusterView view,
            Map<String, ProbeResult> probeResults,
            Map<String, SignOfLife> living,
            Thresholds thresholds) {
        this.view = view;
        this.probeResults = probeResults;
        this.living = living;
        this.thresholds = thresholds;
    }

    List<Finding> check() {
        checkLeader();
        checkFormats();
        checkMachineVersions();
        view.nodes().values().forEach(node -> {
            if (node.status().isEmpty()) {
                checkSilent(node);
            } else {
                checkLinks(node);
                checkPace(node, node.status().get());
            }
            checkVote(node);
        });
        probeResults.values().stream()
                .filter(one -> one.answers() && !view.nodes().containsKey(one.id()))
                .forEach(this::noMember);
        return findings;
    }

    /** Returns the finding for a member that has not answered. */
    static Finding silent(String id, String address, Map<String, SignOfLife> living) {
        if (living.containsKey(address)) {
            String what = "it has not answered in time at " + address + ", but " + living.get(address);
            return Finding.of(Kind.NO_ANSWER, id, what, SignOfLife.NEXT_STEP);
        }
        return Finding.of(
                Kind.NODE_DOWN,
                id,
                "it does not answer at " + address,
                "start it with bin/node.sh; if it runs, check its log and disk, and whether it is stopped or cut off");
    }

    private void checkLeader() {
        long voters = view.nodes().values().stream().filter(Node::isVoter).count();
        long needed = voters / 2 + 1;
        long there = view.nodes().values().stream()
                .filter(node ->
                        node.isVoter() && (node.status().isPresent() || living.get(node.address()) == SignOfLife.HEARD))
                .count();
        if (there < needed) {
            findings.add(Finding.of(
                    Kind.NO_QUORUM,
                    "cluster",
                    there + " of " + voters + " voters answer, and " + needed + " are needed",
                    living.containsValue(SignOfLife.LISTENING)
                            ? SignOfLife.NEXT_STEP
                            : "start those that are down; " + recoveryPage() + " says what to do if they are lost"));
        } else if (!view.quorum() && view.leader().isPresent()) {
            findings.add(Finding.of(
                    Kind.NO_QUORUM,
                    view.leader().get(),
                    "it leads and hears no majority",
                    "check the network between the nodes"));
        }
        if (view.leader().isEmpty()) {
            findings.add(noLeader(there >= needed));
        }
    }

    /** The steps for a single group would empty folders that may be the only copies of shards. */
    private String recoveryPage() {
        return view.hasShards() || ShardSet.mayBeShard(view.group()) ? "shards-operations.md" : "backup.md";
    }

    private Finding noLeader(boolean majority) {
        return Finding.of(
                Kind.NO_LEADER,
                "cluster",
                "no member leads in term " + view.term(),
                majority
                        ? "ask again in a few seconds; if it stays so, the nodes are slow or do not hear each other"
                        : "the members elect one as soon as a majority runs");
    }

    /** Checks whether a single member holds back the format level of the cluster. */
    private void checkFormats() {
        SortedMap<Integer, List<String>> agreed = new TreeMap<>(views().collect(Collectors.groupingBy(
                status -> ClusterView.formats(status).agreed(),
                Collectors.mapping(Status::node, Collectors.toList()))));
        if (agreed.size() > 1 && agreed.firstKey() == view.formatLevel()) {
            findings.add(Finding.of(
                    Kind.VERSION_MIX,
                    "cluster",
                    "it stays at format level " + view.formatLevel() + " because of "
                            + String.join(", ", agreed.get(agreed.firstKey())),
                    "upgrade any older node, and remove raft.format-level; either can end the option of a rollback"));
        }
    }

    /** Checks whether a state machine stays at a version although some member supports a newer one. */
    private void checkMachineVersions() {
        Map<String, Integer> waiting = new TreeMap<>();
        views().flatMap(status -> status.versions().stream())
                .filter(version -> version.newest() > version.played())
                .forEach(version -> waiting.merge(version.machine(), version.played(), Math::max));
        waiting.forEach((machine, running) -> findings.add(Finding.of(
                Kind.VERSION_MIX,
                "cluster",
                "the state machine " + machine + " stays at version " + running
                        + ", although a member supports a newer one",
                "start all members of the cluster with the new code; "
                        + view.command("status shows what each supports")
                        + ". The journal of Persistence also waits for the newest format level")));
    }

    private void checkSilent(Node node) {
        ProbeResult there = probeResults.get(node.address());
        if (there != null && there.refusal().isPresent()) {
            return;
        }
        Finding down = silent(node.id(), node.address(), living);
        OptionalLong silence = views().flatMap(status -> status.peers().stream())
                .filter(peer -> peer.node().equals(node.id()) && peer.lastContactMs() >= 0)
                .mapToLong(Peer::lastContactMs)
                .min();
        findings.add(silence.isPresent() ? down.since(silence.getAsLong()) : down);
    }

    /** Checks whether the other members hear a member that answers this client. */
    private void checkLinks(Node node) {
        List<String> notHearing = new ArrayList<>();
        List<Long> silences = new ArrayList<>();
        views().filter(status -> !status.node().equals(node.id()))
                .forEach(status -> status.peers().stream()
                        .filter(peer ->
                                peer.node().equals(node.id()) && peer.state().equals(Peer.QUIET))
                        .forEach(peer -> {
                            notHearing.add(status.node());
                            silences.add(peer.lastContactMs());
                        }));
        if (!notHearing.isEmpty()) {
            Finding cut = Finding.of(
                    Kind.CUT_OFF,
                    node.id(),
                    "it answers this client, but is not heard by " + String.join(", ", notHearing),
                    "check the network between them, raft.peers of these nodes, and the other findings about them");
            long silence = silences.stream().mapToLong(Long::longValue).max().orElse(-1);
            findings.add(silence < 0 ? cut : cut.since(silence));
        }
    }

    private void checkPace(Node node, Status status) {
        long trails = node.trails().orElse(0);
        if (trails > thresholds.lag()) {
            findings.add(Finding.of(
                    Kind.LAGGING,
                    node.id(),
                    "its log is " + trails + " entries behind the leader's (" + node.state() + ")",
                    "watch it with " + view.command("replication") + "; its disk or its network may be too slow"));
        }
        long unapplied = status.commitIndex() - status.applied();
        boolean blocked = status.replica()
                .filter(replica -> replica.poisonIndex() > 0 || replica.refilling())
                .isPresent();
        if (unapplied > thresholds.lag() && !blocked) {
            findings.add(Finding.of(
                    Kind.APPLY_LAG,
                    node.id(),
                    unapplied + " entries are committed and not applied",
                    "its state machine is too slow, or it catches up after a start: watch it with "
                            + view.command("status") + " -w"));
        }
    }

    private void checkVote(Node node) {
        boolean isMember = views().anyMatch(status ->
                status.peers().stream().anyMatch(peer -> peer.node().equals(node.id())));
        if (isMember && !node.isVoter()) {
            findings.add(Finding.of(
                    Kind.NOT_PROMOTED,
                    node.id(),
                    "it is a member without a vote"
                            + (node.trails().isPresent() ? ", " + node.trails().getAsLong() + " entries behind" : ""),
                    unlessShard("client.sh member promote " + node.id()
                            + "; if this is intended, use --except not-promoted")));
        }
    }

    private void noMember(ProbeResult node) {
        findings.add(Finding.of(
                Kind.NOT_A_MEMBER,
                node.id(),
                "it is running, but is not a member",
                unlessShard("client.sh member add " + node.id() + " " + node.address() + ", or stop it")));
    }

    private Stream<Status> views() {
        return probeResults.values().stream().flatMap(one -> one.status().stream());
    }

    private String unlessShard(String next) {
        return ShardSet.mayBeShard(view.group())
                ? "a shard changes its members by itself; see client.sh shard list"
                : next;
    }
}
