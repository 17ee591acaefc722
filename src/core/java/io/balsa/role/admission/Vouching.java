package io.balsa.role.admission;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Local;
import io.balsa.role.log.RaftLog;
import io.balsa.role.peer.PeerLink;
import io.balsa.role.peer.Presence;
import io.balsa.role.state.Node;
import io.balsa.role.state.Replica;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets the server of a shard rest while the pulses of the nodes vouch for its peers. Every message starts the ticks
 * again, and only a tick that has found no work ends them.
 *
 * <p>Only sound voters take part. Any other server, and the main group, sends and gets heartbeats and
 * greetings at every interval.
 */
@InternalApi
public final class Vouching {

    private final Node node;
    private final Optional<Presence> presence;
    private final long start;
    private final Map<NodeId, Local.PeerRow> rows = new TreeMap<>();
    private Map<NodeId, Presence.Peer> accepted = Map.of();
    private boolean hasLeader;
    private BooleanSupplier news = () -> true;

    /** @param presence empty in the main group */
    public Vouching(Node node, Optional<Presence> presence, LongSupplier random) {
        this.node = node;
        this.presence = presence;
        this.start = presence.isPresent() ? Edition.first(random.getAsLong()).start() : 0;
    }

    /** Whether this server takes part. */
    public boolean isOn() {
        return presence.isPresent()
                && node.memberStatus().isVoter()
                && node.replica().eligibility(node.id()) == Replica.Eligibility.ELIGIBLE;
    }

    /** Returns the edition of a greeting that is made now; empty in the main group. */
    Optional<Edition> edition() {
        return presence.map(any -> new Edition(start, node.replica().greetingNumber()));
    }

    public void onRow(Local.PeerRow news) {
        rows.put(news.peer(), news);
        review();
        rows.values().removeIf(known -> known.row().isEmpty());
    }

    /** Decides anew which peers are vouched for. Call it after each greeting. */
    public void review() {
        if (presence.isEmpty()) {
            return;
        }
        boolean isOn = isOn();
        accepted = new TreeMap<>();
        for (PeerLink link : node.peers().all()) {
            NodeId peer = link.peer();
            boolean accepts = isOn && mayBeVouchedFor(peer);
            link.vouch().update(Optional.ofNullable(rows.get(peer)), accepts, link.admitted(), new Edition(start, 0));
            link.adaptToDelay();
            if (accepts) {
                accepted.put(
                        peer, new Presence.Peer(node.peers().addressOf(peer).orElseThrow(), link.admitted()));
            }
        }
    }

    /** Only greetings show that a member has moved. */
    private boolean mayBeVouchedFor(NodeId peer) {
        return node.configuration().isVoter(peer)
                && !node.configuration().isSetBack(peer)
                && node.peers().addresses().isUndisputed(peer);
    }

    /** A server without a leader also greets the peers on silent nodes, which may be at other addresses. */
    boolean needsGreeting(PeerLink link, Optional<Edition> own) {
        return own.filter(link.vouch()::hasGreeting).isEmpty()
                && !(link.isAbsent()
                        && (hasLeader || presence.orElseThrow().host().hearsPulsesOf(link.peer())));
    }

    /** Whether all other members are voters that can rely on pulses instead of heartbeats. */
    public boolean coversAllPeers() {
        return !accepted.isEmpty()
                && accepted.size() == node.configuration().members().size() - 1;
    }

    /** Call it at the beginning of each tick for greetings. */
    public void beforeTick(boolean hearsLeader) {
        hasLeader = hearsLeader;
        review();
    }

    /** Starts the timer for the next tick for greetings, which rests until there is work. */
    public void afterTick(boolean hasWork) {
        RaftLog log = node.log();
        boolean isBusy = hasWork
                || !hasLeader
                || !isOn()
                || node.history().hasUnsavedCommit()
                || node.commitQueue().applied() < log.last().index();
        node.clock()
                .hellos()
                .done(
                        isBusy
                                ? 0
                                : node.peers()
                                        .inUse()
                                        .mapToLong(PeerLink::untilSilent)
                                        .reduce(node.replica().untilWork(), Math::min));
        if (node.clock().hellos().isResting()) {
            news = node.replica().news();
        }
    }

    /** A server that hangs in a message must not seem to rest. */
    public void beforeMessage() {
        presence.ifPresent(Presence::endRest);
    }

    /**
     * Shows the new state to the node.
     *
     * @param follows the leader, while this server needs no heartbeats of it
     */
    public void afterMessage(boolean leads, Optional<NodeId> follows) {
        Presence shown = presence.orElseThrow();
        if (node.clock().hellos().isResting()) {
            shown.restUntil(news);
        }
        shown.show(new Presence.State(start, node.currentTerm(), node.commitIndex(), leads, follows, accepted));
    }
}
