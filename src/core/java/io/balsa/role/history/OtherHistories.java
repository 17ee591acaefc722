package io.balsa.role.history;

import io.balsa.InternalApi;
import io.balsa.model.History;
import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The peers whose logs belong to another history than this server's, and the alarms about histories. */
@InternalApi
public final class OtherHistories {
    /**
     * A peer of another history is forgotten when it has not been heard for this time. A running peer is heard far more
     * often.
     */
    private static final Duration MEMORY = Duration.ofSeconds(30);

    /** Within this time after its start, a server has heard all peers that are running, even on a slow host. */
    private static final Duration MEETING = Duration.ofSeconds(30);

    private static final int MAX_PEERS = 100;

    private static final String CHOOSE = "nothing is erased. Choose the history that is to go on, stop the nodes of the"
            + " other one and move their data folders aside; backup.md#two-histories has the steps";

    private final SortedMap<NodeId, Difference> peers = new TreeMap<>();
    private final OwnHistory own;
    private final Clock clock;
    private final Predicate<NodeId> hasMet;
    private final long startedAt;

    /** Why this server's history must yield to the peer's, and so must elect no leader. */
    private enum Precedence {
        NONE(""),
        OLDER("its own cluster was bootstrapped just now, beside that one"),
        RECOVERED("recover has given up its own history");

        private final String reason;

        Precedence(String reason) {
            this.reason = reason;
        }
    }

    private record Difference(String reason, Precedence precedence, long seenAt) {}

    /**
     * @param hasMet tells whether this server has known a peer as a member of its own history
     */
    public OtherHistories(OwnHistory own, Clock clock, Predicate<NodeId> hasMet) {
        this.hasMet = hasMet;
        this.own = own;
        this.clock = clock;
        this.startedAt = clock.now();
    }

    /**
     * Notes that a peer has another history.
     *
     * @param reason how the peer's log differs, for people to read
     * @param history of the peer's log
     */
    public void add(NodeId peer, String reason, History history) {
        if (peers.isEmpty()) {
            own.saveCommitted();
        }
        peers.put(peer, new Difference(reason, precedenceOf(peer, history), clock.now()));
        if (peers.size() > MAX_PEERS) {
            peers.remove(peer.equals(peers.lastKey()) ? peers.firstKey() : peers.lastKey());
        }
    }

    private Precedence precedenceOf(NodeId peer, History history) {
        if (history.replaces(own.history())) {
            return Precedence.RECOVERED;
        }
        boolean wasOlder = peers.containsKey(peer) && peers.get(peer).precedence() == Precedence.OLDER;
        boolean isOlder = own.hasFounded() && hasJustStarted() && !hasMet.test(peer);
        return wasOlder || isOlder ? Precedence.OLDER : Precedence.NONE;
    }

    /** Forgets a peer's difference, because the peer has shown an empty log or a log of this server's history. */
    public void remove(NodeId peer) {
        peers.remove(peer);
    }

    /** Returns how the peer's log differs; empty if it has shown no difference. */
    public Optional<String> differenceOf(NodeId peer) {
        return Optional.ofNullable(peers.get(peer)).map(Difference::reason);
    }

    /**
     * Whether this server must neither campaign nor vote, because a leader would set a second cluster beside the right
     * one.
     */
    public boolean forbidsElection() {
        return precedence() != Precedence.NONE;
    }

    /**
     * Whether this leader must step down, because it has just started and may have been elected only because it had not
     * heard of the other history yet. A leader that has run for longer goes on: its clients rely on it, and the other
     * history may as well be the wrong one.
     */
    public boolean forbidsLeading() {
        return hasJustStarted() && forbidsElection();
    }

    private boolean hasJustStarted() {
        return clock.isWithin(MEETING, startedAt);
    }

    private Precedence precedence() {
        return peers.values().stream()
                .map(Difference::precedence)
                .max(Comparator.naturalOrder())
                .orElse(Precedence.NONE);
    }

    /**
     * Forgets the peers that are no longer heard. Call it at intervals. A member on which {@code recover} was run is
     * remembered even while it is down, until this server restarts.
     */
    public void tick(Predicate<NodeId> isMember) {
        peers.keySet().removeIf(peer -> {
            Difference last = peers.get(peer);
            boolean lasts = last.precedence() == Precedence.RECOVERED && isMember.test(peer);
            return !lasts && !clock.isWithin(MEMORY, last.seenAt());
        });
    }

    /** @param joins whether this server was told to wait until a cluster adds it */
    public List<Alarm> alarms(boolean joins) {
        List<Alarm> alarms = new ArrayList<>();
        if (!peers.isEmpty()) {
            String others =
                    String.join(", ", peers.keySet().stream().map(NodeId::name).toList());
            String problem = "it refuses " + others + ": "
                    + peers.get(peers.firstKey()).reason()
                    + (forbidsElection() ? ". It begins no election, because " + precedence().reason : "");
            alarms.add(new Alarm(Alarm.OTHER_HISTORY, true, problem, CHOOSE));
        }
        if (!joins
                && own.awaitsLog()
                && own.isBlank()
                && !clock.isWithin(clock.timing().firstWord(), startedAt)) {
            alarms.add(new Alarm(
                    Alarm.EMPTY_FOLDER,
                    true,
                    "its data folder has no log, but its cluster has committed entries,"
                            + " so it does not bootstrap a new one",
                    "check that its volume is mounted and that raft.data-dir is right. If the folder is lost, see"
                            + " backup.md#an-empty-folder"));
        }
        return alarms;
    }
}
