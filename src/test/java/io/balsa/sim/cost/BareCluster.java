package io.balsa.sim.cost;

import com.sun.management.ThreadMXBean;
import io.balsa.client.RaftClient;
import io.balsa.client.RequestQueue;
import io.balsa.config.ClientSettings;
import io.balsa.config.Settings;
import io.balsa.machine.StateMachine;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.link.Link;
import io.balsa.role.Environment;
import io.balsa.role.NodeView;
import io.balsa.role.RaftNode;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.disk.SimDisk;
import io.balsa.sim.disk.SimDisk.Operation;
import io.balsa.sim.fixture.ClusterEnvironment;
import io.balsa.sim.network.SimNetwork.Transmission;
import io.balsa.sim.network.SimRoute;
import io.balsa.sim.runtime.SimProcess;
import io.balsa.sim.server.SimEnvironment;
import io.balsa.sim.server.Tuning;
import io.balsa.store.Engine;
import io.balsa.trace.Trace;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * Three production servers and a client in one thread and virtual time, without checks and without a trace: what is
 * counted is their own work.
 */
final class BareCluster {
    private static final NodeId CLIENT = NodeId.of("client");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration SYNC = Duration.ofMillis(1);
    private static final Tuning TUNING =
            new Tuning(8 * 1024 * 1024, 64 * 1024, 60 * 1024, 8, 1024 * 1024, 100, 16, Tuning.ORDINARY.snapshots());
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1024 * 1024, SimEnvironment.LARGEST_COMMAND, 64, false);

    private final ClusterEnvironment environment = ClusterEnvironment.of(1, TUNING);
    private final Configuration configuration =
            SimEnvironment.configuration(List.of(Cluster.S1, Cluster.S2, Cluster.S3));
    private final TreeMap<NodeId, Server> servers = new TreeMap<>();
    private final RequestQueue requestQueue =
            new RequestQueue(SETTINGS, () -> environment.runtime().nanos());
    private final Supplier<StateMachine> machines;
    private final Supplier<byte[]> commands;
    private long answered;
    private long failed;

    /** One server: its disk, its public state and its address. */
    private static final class Server {
        private final SimDisk disk = new SimDisk();
        private final NodeView view = new NodeView();
        private ActorRef<RaftMessage> ref;
    }

    /** Creates the cluster; its servers have elected a leader, and the client has a session. */
    BareCluster(Supplier<StateMachine> machines, Supplier<byte[]> commands) {
        this.machines = machines;
        this.commands = commands;
        configuration.members().keySet().forEach(this::boot);
        environment.system().boot(CLIENT.name(), this::client, ref -> {});
        until(() -> servers.values().stream().anyMatch(server -> server.view.isLeader()));
        run(1, 1);
    }

    /**
     * Runs so many commands.
     *
     * @param inFlight how many at a time
     * @return the cost of one command, for all servers and the client together
     */
    Cost run(int count, int inFlight) {
        Cost.Sum before = sum();
        long end = answered + count;
        for (int loop = 0; loop < inFlight; loop++) {
            submit(end - inFlight);
        }
        until(() -> answered == end);
        return sum().since(before).per(count);
    }

    private void submit(long lastToFollow) {
        requestQueue.submit(commands.get()).whenComplete((applied, failure) -> {
            answered++;
            failed += failure == null ? 0 : 1;
            if (answered <= lastToFollow) {
                submit(lastToFollow);
            }
        });
    }

    private void until(BooleanSupplier condition) {
        boolean held = environment.runtime().runUntil(condition, TIMEOUT);
        if (!held || failed > 0) {
            throw new AssertionError("answered " + answered + ", of which failed " + failed);
        }
    }

    private Cost.Sum sum() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return new Cost.Sum(
                threads.getThreadAllocatedBytes(Thread.currentThread().threadId()),
                environment.runtime().events(),
                environment.runtime().actorTimers(),
                environment.network().traffic().sent,
                count(Operation.WRITE),
                count(Operation.FORCE));
    }

    private long count(Operation operation) {
        return servers.values().stream()
                .mapToLong(server -> server.disk.count(operation))
                .sum();
    }

    private void boot(NodeId id) {
        Server server = new Server();
        servers.put(id, server);
        server.disk.onForce(() -> environment.runtime().stall(SYNC.toNanos()));
        environment.system().boot(id.name(), process -> node(id, process), ref -> server.ref = ref);
    }

    private Behavior<RaftMessage> node(NodeId id, SimProcess process) {
        Settings settings = environment.settings(id, configuration, false);
        return RaftNode.create(new Environment(
                settings,
                servers.get(id).disk,
                (peer, address, context) -> link(process, id, peer),
                () -> environment.runtime().nanos(),
                new SplittableRandom(id.name().hashCode()),
                machines.get(),
                servers.get(id).view,
                inspection -> {},
                Trace.NONE,
                environment::wallMillis,
                Engine.Provider.onClassPath()));
    }

    private Behavior<RaftClient.Command> client(SimProcess process) {
        List<String> addresses = List.copyOf(configuration.members().values());
        RaftClient.Setup setup = new RaftClient.Setup(
                SimEnvironment.TARGET,
                addresses,
                SETTINGS,
                () -> environment.runtime().nanos(),
                (address, context) -> link(process, CLIENT, idAt(address)),
                0);
        return RaftClient.create(setup, requestQueue);
    }

    private NodeId idAt(String address) {
        return configuration.members().keySet().stream()
                .filter(id -> SimEnvironment.address(id).equals(address))
                .findFirst()
                .orElseThrow();
    }

    private Link link(SimProcess from, NodeId sender, NodeId receiver) {
        SimRoute route = new SimRoute(sender, receiver);
        return message -> environment
                .network()
                .send(
                        from,
                        new Transmission(route, message, true),
                        arrived -> servers.get(receiver).ref.tell((RaftMessage) arrived));
    }
}
