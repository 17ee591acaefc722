package io.balsa.role.history;

import io.balsa.model.NodeId;
import io.balsa.protocol.reply.Alarm;
import io.balsa.role.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The peers whose logs belong to another history than this server's, and the alarms about histories. */
public final class OtherHistories {
    /** A peer that has been stopped is forgotten after this time. One that runs is heard far more often. */
    private static final Duration MEMORY = Duration.ofSeconds(30);

    private static final int MAX_PEERS = 100;

    private static final String CHOOSE = "nothing is erased. Choose the history that is to go on, stop the nodes of the"
            + " other one and move their data folders aside; backup.md#two-histories has the steps";

    private final SortedMap<NodeId, Difference> peers = new TreeMap<>();
    private final OwnHistory own;
    private final Clock clock;
    private final long startedAt;

    /** @param replacesOwn whether a forced recovery has given up this server's history for the peer's */
    private record Difference(String reason, boolean replacesOwn, long seenAt) {}

    public OtherHistories(OwnHistory own, Clock clock) {
        this.own = own;
        this.clock = clock;
        this.startedAt = clock.now();
    }

    /**
     * @param reason how the peer's log differs, for people to read
     * @param replacesOwn whether a forced recovery has given up this server's history for the peer's
     */
    public void add(NodeId peer, String reason, boolean replacesOwn) {
        if (peers.isEmpty()) {
            own.saveCommitted();
        }
        peers.put(peer, new Difference(reason, replacesOwn, clock.now()));
        if (peers.size() > MAX_PEERS) {
            peers.remove(peer.equals(peers.lastKey()) ? peers.firstKey() : peers.lastKey());
        }
    }

    /** The peer has shown an empty log, or one of this server's history. */
    public void remove(NodeId peer) {
        peers.remove(peer);
    }

    /** Returns how the peer's log differs; empty if it has shown no difference. */
    public Optional<String> differenceOf(NodeId peer) {
        return Optional.ofNullable(peers.get(peer)).map(Difference::reason);
    }

    /**
     * Whether a peer has been recovered by force from this server's history. The operator has declared that history
     * lost, so it must get no leader again. This lasts while the peer is down, but not over a restart of this server.
     */
    public boolean isOwnGivenUp() {
        return peers.values().stream().anyMatch(Difference::replacesOwn);
    }

    /** Call it at intervals. */
    public void tick() {
        peers.values().removeIf(other -> !other.replacesOwn() && !clock.isWithin(MEMORY, other.seenAt()));
    }

    /** @param joins whether this server was told to wait until a cluster adds it */
    public List<Alarm> alarms(boolean joins) {
        List<Alarm> alarms = new ArrayList<>();
        if (!peers.isEmpty()) {
            String others =
                    String.join(", ", peers.keySet().stream().map(NodeId::name).toList());
            String problem = "it refuses " + others + ": "
                    + peers.get(peers.firstKey()).reason()
                    + (isOwnGivenUp() ? ". It begins no election, because recover has given up its history" : "");
            alarms.add(new Alarm(Alarm.OTHER_HISTORY, true, problem, CHOOSE));
        }
        if (!joins && own.awaitsLog() && !clock.isWithin(clock.timing().firstWord(), startedAt)) {
            alarms.add(new Alarm(
                    Alarm.EMPTY_FOLDER,
                    true,
                    "its data folder has no log, but its cluster has committed entries, so it founds no new one",
                    "check that its volume is mounted and that raft.data-dir is right. If the folder is lost, see"
                            + " backup.md#an-empty-folder"));
        }
        return alarms;
    }
}
