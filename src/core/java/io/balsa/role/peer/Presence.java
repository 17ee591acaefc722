package io.balsa.role.peer;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import io.balsa.protocol.Edition;
import io.balsa.protocol.Pulse;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What the server of a shard shows to its node, for the pulses. The server writes it, and any thread may read it. */
@InternalApi
public final class Presence {

    private final Host host;
    private volatile Optional<State> state = Optional.empty();
    private volatile Optional<BooleanSupplier> rest = Optional.empty();

    /**
     * @param follows the leader, while this server needs no heartbeats of it
     * @param peers those for which it accepts pulses
     */
    public record State(
            long start, long term, long commitIndex, boolean leads, Optional<NodeId> follows, Map<NodeId, Peer> peers) {

        public Pulse.Row rowFor(NodeId receiver, String group) {
            Edition admitted = peers.containsKey(receiver) ? peers.get(receiver).admitted() : Edition.NONE;
            return new Pulse.Row(
                    group, start, term, commitIndex, leads, follows.equals(Optional.of(receiver)), admitted);
        }
    }

    /** @param admitted its last greeting that the server has admitted */
    public record Peer(String address, Edition admitted) {}

    /** What the node knows before the shard does. */
    public interface Host {

        boolean hearsPulsesOf(NodeId node);

        /** Whether the node is short of CPU, or has more shards awake than a slow node can afford. */
        boolean isStrained();
    }

    public Presence(Host host) {
        this.host = host;
    }

    public Host host() {
        return host;
    }

    /** Empty while the server reads its folder. */
    public Optional<State> state() {
        return state;
    }

    public void show(State now) {
        if (state.isEmpty() || !state.get().equals(now)) {
            state = Optional.of(now);
        }
    }

    /** @param news tells on any thread whether something outside the server has changed, so that it must tick */
    public void restUntil(BooleanSupplier news) {
        rest = Optional.of(news);
    }

    public void endRest() {
        rest = Optional.empty();
    }

    public boolean isResting() {
        return rest.isPresent();
    }

    public boolean mustWake() {
        return rest.filter(BooleanSupplier::getAsBoolean).isPresent();
    }
}
