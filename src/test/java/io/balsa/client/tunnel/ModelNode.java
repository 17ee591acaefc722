package io.balsa.client.tunnel;

import io.balsa.protocol.reply.ClientReply;
import io.balsa.sim.runtime.SimRuntime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A node as a client sees it through a tunnel. Like the real one, it keeps a request until it reaches a leader or the
 * request's time is up, says that it has no leader only when asked, and says by itself when it has one again.
 */
final class ModelNode {
    private final SimRuntime runtime = SimRuntime.current();
    private final ModelCluster cluster;
    private final String name;

    /** The ids of the unanswered requests of each tunnel. */
    private final Map<Client, Set<Long>> tunnels = new LinkedHashMap<>();

    private final Set<Client> awaitingLeader = new LinkedHashSet<>();
    private final List<Runnable> postponed = new ArrayList<>();
    private State state = State.SERVING;

    enum State {
        SERVING,
        /** The node says that it has a leader, but gets nothing committed. */
        STUCK,
        LEADERLESS,
        SILENT,
        DEAD
    }

    /** The other end of a tunnel. */
    interface Client {
        void tell(Frame frame);

        void reset();
    }

    ModelNode(ModelCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    State state() {
        return state;
    }

    void become(State next) {
        if (next == state) {
            return;
        }
        cluster.note(name + " is " + next);
        state = next;
        if (next == State.DEAD) {
            tunnels.keySet().forEach(Client::reset);
            tunnels.clear();
        } else if (next == State.SERVING) {
            awaitingLeader.forEach(this::tellState);
            awaitingLeader.clear();
            postponed.forEach(Runnable::run);
            postponed.clear();
        }
    }

    void accept(Client client) {
        if (state == State.DEAD) {
            client.reset();
        } else {
            tunnels.put(client, new HashSet<>());
            whenAwake(() -> tellState(client));
        }
    }

    void forget(Client client) {
        whenAwake(() -> tunnels.remove(client));
    }

    void receive(Client client, Frame frame) {
        whenAwake(frame instanceof Frame.Relay relay ? () -> admit(client, relay) : () -> tellState(client));
    }

    private void tellState(Client client) {
        client.tell(new Frame.State(0, ModelCluster.TARGET, name, state != State.LEADERLESS, false));
        if (state == State.LEADERLESS) {
            awaitingLeader.add(client);
        }
    }

    private void admit(Client client, Frame.Relay relay) {
        Set<Long> open = tunnels.get(client);
        if (open != null && open.size() >= cluster.conditions().room()) {
            client.tell(new Frame.Failed(relay.id(), false, Optional.empty(), name + " is busy"));
        } else if (open != null) {
            open.add(relay.id());
            Frame late = new Frame.Failed(relay.id(), true, Optional.empty(), name + " has no answer");
            runtime.after(
                    TimeUnit.MILLISECONDS.toNanos(relay.timeoutMillis()), () -> whenAwake(() -> answer(client, late)));
            whenServing(() -> pass(client, relay));
        }
    }

    private void pass(Client client, Frame.Relay relay) {
        if (isOpen(client, relay.id())) {
            ClientReply reply = cluster.log().apply(relay);
            cluster.afterSync(() -> whenServing(() -> answer(client, new Frame.Replied(relay.id(), false, reply))));
        }
    }

    private void answer(Client client, Frame frame) {
        if (isOpen(client, frame.id())) {
            tunnels.get(client).remove(frame.id());
            client.tell(frame);
        }
    }

    private boolean isOpen(Client client, long id) {
        return tunnels.getOrDefault(client, Set.of()).contains(id);
    }

    private void whenAwake(Runnable task) {
        if (state == State.SILENT) {
            postponed.add(task);
        } else if (state != State.DEAD) {
            task.run();
        }
    }

    private void whenServing(Runnable task) {
        if (state == State.SERVING) {
            task.run();
        } else {
            postponed.add(task);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
