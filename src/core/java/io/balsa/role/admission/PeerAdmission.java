package io.balsa.role.admission;

import io.balsa.InternalApi;
import io.balsa.measure.Measures;
import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import io.balsa.model.Sender;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.PreVote;
import io.balsa.protocol.RequestVote;
import io.balsa.protocol.Rpc;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.role.discovery.Founding;
import io.balsa.role.discovery.Joining;
import io.balsa.role.state.Node;
import io.balsa.role.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which messages of peers this server accepts. It refuses a message that is meant for another server or
 * cluster, one whose sender is not the peer it claims to be, and one from another history. Each case is logged once,
 * with the next step for the operator.
 */
@InternalApi
public final class PeerAdmission {
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(1);

    private static final String SET_BACK =
            "its disk was set back to an older state and lacks what it had acknowledged; run ";

    private static final String WIPED = "its data folder is not the one it had before; a wiped node must not vote as if"
            + " it remembered: bring its old folder back, or use ";

    private static final String SAME_NAME =
            "another process runs under its name, with another data folder; stop that one, or"
                    + " give it a raft.node-id of its own";

    private static final String FOUNDED_ANEW = "it leads a new cluster, but this empty node has heard of an earlier one"
            + " with committed entries; see backup.md#an-empty-folder";

    private final Node node;
    private final Greetings greetings;
    private final Founding founding;
    private final Joining joining;
    private final Sender self;
    private final long startedAt;
    private long impostorReportedAt;
    private final Set<String> reported = new TreeSet<>();
    private final Set<NodeId> misconfigured = new TreeSet<>();
    private final RejectedPeers rejected;
    private final OwnCatchUp catchUp;
    private final HistoryAdmission histories;

    public PeerAdmission(Node node, Greetings greetings, Founding founding, Joining joining) {
        this.node = node;
        this.greetings = greetings;
        this.founding = founding;
        this.joining = joining;
        this.self = node.sender(node.id());
        this.startedAt = node.clock().now();
        this.impostorReportedAt = startedAt;
        this.rejected = new RejectedPeers(node.settings().membership().maxUnknownNodes());
        this.catchUp = new OwnCatchUp(node);
        this.histories = new HistoryAdmission(node);
    }

    /** The peers whose messages were refused in the last minute. */
    public List<AdminReply.Refused> refused() {
        return rejected.at(node.clock().now());
    }

    /**
     * Whether the message must be ignored because its sender is not the peer that it should be, or has another history.
     *
     * <p>Responses, and requests for votes or pre-votes from a server with an empty log, count only if the sender still
     * has the data folder that it is known by: another folder has forgotten votes and acknowledgements. Other requests
     * are accepted from any folder: a leader was elected by servers that checked its folder, and a candidate with
     * entries in its log got them from such a leader. A voter whose disk was set back may still report which entries it
     * lacks, so that it is sent them, but it counts toward no quorum.
     */
    public boolean isForeign(Rpc rpc) {
        if (rpc instanceof Rpc.Response && mayBeBelowFloor(rpc.from())) {
            return true;
        }
        if (isProven(rpc.sender()) && !histories.admits(rpc)) {
            reportOtherHistory(rpc.from());
            if (histories.leadsNewFounding(rpc)) {
                report(rpc.from(), FOUNDED_ANEW);
            }
            return true;
        }
        boolean reportsMissingEntries =
                (rpc instanceof AppendEntries.Response || rpc instanceof InstallSnapshot.Response)
                        && node.configuration().isSetBack(rpc.from());
        boolean accepted =
                isGenuine(rpc.sender(), !reportsMissingEntries && reliesOnMemory(rpc)) && noteHeard(rpc.sender());
        if (accepted) {
            catchUp.note(rpc);
        }
        return !accepted;
    }

    /**
     * Whether the peer must first say which release it runs. A leader raises an older log to the floor without asking,
     * so it must not count the votes or the answers of an older release.
     */
    private boolean mayBeBelowFloor(NodeId peer) {
        return node.configuration().rules().isBelowFloor()
                && node.log().holdsConfiguration()
                && node.peers().knows(peer)
                && node.peers().lastHello(peer).isEmpty();
    }

    private static boolean reliesOnMemory(Rpc rpc) {
        if (rpc instanceof RequestVote.Request vote) {
            return vote.last().equals(EntryId.NONE);
        } else if (rpc instanceof PreVote.Request ask) {
            return ask.last().equals(EntryId.NONE);
        }
        return rpc instanceof Rpc.Response;
    }

    /**
     * Notes that the peer was heard. A peer that the replica objects to, as for a version that is too old, counts as
     * silent.
     *
     * @return whether it counts as heard
     */
    private boolean noteHeard(Sender sender) {
        NodeId peer = sender.from();
        node.peers().link(peer).onTag(sender.history());
        Optional<String> objection = node.replica().objectionTo(peer);
        if (objection.isEmpty()) {
            node.peers().link(peer).onHeard();
        } else {
            report(peer, objection.get());
        }
        return objection.isEmpty();
    }

    /**
     * Whether to accept a message from this sender.
     *
     * <p>A voter must have the data folder that the configuration names, or else the folder that this server first saw
     * it with, which is saved to disk: another folder has forgotten the promises of the first one. Non-voters are not
     * checked, because their answers never count toward a quorum.
     *
     * @param promises whether the message relies on what the sender remembers. If not, it is accepted from any folder,
     *     because the configuration here may be older than the sender's folder.
     */
    private boolean isGenuine(Sender sender, boolean promises) {
        if (isUnproven(sender)) {
            reportImpostor(sender);
            return false;
        }
        NodeId peer = sender.from();
        Configuration configuration = node.log().configuration();
        boolean knownFromFirstContact =
                configuration.isVoter(peer) && configuration.storageOf(peer).isEmpty();
        Optional<Long> known = knownFromFirstContact
                ? Optional.ofNullable(node.storageIds().get(peer))
                : configuration.storageOf(peer);
        if (!admits(sender, promises ? known : Optional.empty(), node.peers().knows(peer))) {
            markReplacedIfWiped(sender, known);
            return false;
        }
        if (knownFromFirstContact && known.isEmpty() && !founding.isUntouched()) {
            node.saveStorageId(peer, sender.storage());
        }
        return true;
    }

    /**
     * Treats the peer as silent when a server with another data folder sends messages under its name. A folder that was
     * set back still belongs to the peer, which is sent entries.
     */
    private void markReplacedIfWiped(Sender sender, Optional<Long> known) {
        boolean wiped = known.filter(folder -> folder != Configuration.SET_BACK && folder != sender.storage())
                .isPresent();
        if (wiped && isOurs(sender) && node.peers().knows(sender.from())) {
            node.peers().link(sender.from()).markReplaced();
        }
    }

    /** Reports that a voter lacks entries that it had acknowledged to this leader. */
    public void reportSetBack(NodeId peer) {
        report(peer, SET_BACK + node.command("member replace " + peer));
    }

    /** Refuses a leader whose request would replace an entry that is committed here. */
    public void reportContradiction(NodeId leader, long index) {
        histories.onContradiction(leader, index);
        reportOtherHistory(leader);
    }

    /** Reports a peer that has another history, and treats it as silent. */
    private void reportOtherHistory(NodeId peer) {
        node.otherHistories().differenceOf(peer).ifPresent(difference -> {
            node.peers().link(peer).markReplaced();
            report(peer, difference + "; see backup.md#two-histories");
        });
    }

    public void onHello(Hello hello) {
        Sender sender = hello.sender();
        if (mayIntroduceItself(sender) && PeerAddress.isFull(hello.address())) {
            node.peers().learnAddress(sender.from(), hello.address());
        }
        if (isUnproven(sender)) {
            node.peers().link(sender.from()).echoPass(hello.offer(), greetings::greeting);
            return;
        }
        if (isProven(sender) && !histories.admits(hello)) {
            reportOtherHistory(sender.from());
            // Greet the peer once. It may be no member here, and would then never learn that this history exists.
            node.peers()
                    .link(sender.from())
                    .greet(greetings::greeting, node.peers().majorityDelay());
        } else if (agrees(hello, node.peers().isMember(sender.from())) && isGenuine(sender, true)) {
            node.peers().link(sender.from()).onHello(hello);
            noteHeard(sender);
            joining.onHello(hello);
            founding.onGreeting();
            node.peers().follow(hello);
        }
        if (mayIntroduceItself(sender) && node.peers().knows(sender.from())) {
            node.peers().link(sender.from()).acceptPass(hello.offer(), greetings::greeting);
        }
    }

    /**
     * Whether the message names a known peer but does not carry the pass that this server gave to that peer. Also true
     * before the two have exchanged passes.
     */
    private boolean isUnproven(Sender sender) {
        return mayIntroduceItself(sender)
                && node.peers().knows(sender.from())
                && !node.peers().link(sender.from()).isValidPass(sender.pass());
    }

    /** Whether the message comes from a known peer of this cluster, and is meant for this server. */
    private boolean isProven(Sender sender) {
        return mayIntroduceItself(sender) && node.peers().knows(sender.from()) && !isUnproven(sender);
    }

    /**
     * Whether the sender belongs to this cluster, means this server, and has the data folder that it is known by. If
     * not, reports the reason. A wrong folder is not reported while this server catches up, because its configuration
     * may be out of date.
     */
    private boolean admits(Sender sender, Optional<Long> knownStorage, boolean member) {
        Optional<String> reason = rejectionReason(sender, knownStorage, member);
        if (reason.isPresent()) {
            rejectionReason(sender, catchUp.isUnderWay() ? Optional.empty() : knownStorage, member)
                    .ifPresentOrElse(text -> report(sender.from(), text), this::countRefusal);
        }
        return reason.isEmpty();
    }

    /**
     * Whether both servers were configured with the same first members, which matters only while both logs are empty. A
     * server of another cluster is not compared, so that nothing is stored about it.
     */
    private boolean agrees(Hello hello, boolean member) {
        NodeId peer = hello.sender().from();
        if (!isOurs(hello.sender())) {
            return true;
        }
        boolean differs = member && hello.bootstrap() != greetings.firstMembers();
        if (hello.fresh() && greetings.isFresh() && differs) {
            misconfigured.add(peer);
            report(peer, differingMembers() + " and both logs are empty; give all nodes the same " + membersKey());
            return false;
        }
        misconfigured.remove(peer);
        return true;
    }

    /**
     * Whether the message comes from another server of this cluster and is meant for this one. Such a server is
     * answered even if it is not a member; its storage id is not checked yet.
     */
    private boolean mayIntroduceItself(Sender sender) {
        return isOurs(sender)
                && sender.to().equals(self.from())
                && !sender.from().equals(self.from());
    }

    private Optional<String> rejectionReason(Sender sender, Optional<Long> knownStorage, boolean member) {
        if (!isOurs(sender)) {
            return Optional.of("it belongs to cluster \"" + sender.cluster() + "\" group \"" + sender.group()
                    + "\"; check raft.cluster-id, raft.group and the addresses in raft.peers");
        }
        if (!sender.to().equals(self.from())) {
            return Optional.of("it takes us for " + sender.to() + "; check the addresses in its raft.peers");
        }
        if (!member || sender.from().equals(self.from())) {
            return Optional.of("it is not a member of this cluster, and has not said how it is reached");
        }
        if (knownStorage.isPresent() && knownStorage.get() == Configuration.SET_BACK) {
            return Optional.of(SET_BACK + node.command("member replace " + sender.from()));
        }
        if (knownStorage.isPresent() && knownStorage.get() != sender.storage()) {
            return Optional.of(
                    node.peers().link(sender.from()).isHeardRecently()
                            ? SAME_NAME
                            : WIPED + node.command("member replace"));
        }
        return misconfigured.contains(sender.from()) ? Optional.of(differingMembers()) : Optional.empty();
    }

    private String membersKey() {
        return node.settings().membership().discovery().isPresent() ? "settings in raft.discovery" : "raft.peers";
    }

    private String differingMembers() {
        return "its " + membersKey() + " differ from ours";
    }

    private boolean isOurs(Sender sender) {
        return sender.cluster().equals(self.cluster()) && sender.group().equals(self.group());
    }

    /**
     * Reports a message without the right pass. There is no report in the first seconds after a start, nor while the
     * real peer may still show the pass that it got before this server restarted.
     */
    private void reportImpostor(Sender sender) {
        countRefusal();
        NodeId peer = sender.from();
        Clock clock = node.clock();
        boolean soon = clock.isWithin(clock.timing().firstWord(), startedAt)
                || node.peers().link(peer).mayBeOldPass(sender.pass());
        if (!soon && (impostorReportedAt == startedAt || !clock.isWithin(BETWEEN_REPORTS, impostorReportedAt))) {
            impostorReportedAt = clock.now();
            node.logger()
                    .error(
                            "{} refuses messages in the name of {} that {} has not sent; another process with a"
                                    + " certificate of this cluster pretends to be {}: see security.md",
                            self.from(),
                            peer,
                            peer,
                            peer);
        }
    }

    private void countRefusal() {
        node.measures().refused().count(Measures.NOT_ADMITTED);
    }

    private void report(NodeId peer, String reason) {
        countRefusal();
        rejected.add(peer, reason, node.clock().now());
        if (reported.size() < 1000 && reported.add(peer + reason)) {
            node.logger().error("{} refuses messages from {}: {}", self.from(), peer, reason);
        }
    }
}
