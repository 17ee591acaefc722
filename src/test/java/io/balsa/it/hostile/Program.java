package io.balsa.it.hostile;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.client.Connection;
import io.balsa.coordination.Coordination;
import io.balsa.machine.StateMachine;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaLease;
import io.balsa.pekko.BalsaSetup;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.LeaseSettings;

/**
 * One run of a program: an actor system, its node, a client, and a {@link Coordination}. The client is that of the
 * node, or one on HTTP that uses all nodes.
 */
final class Program {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);

    private final ActorSystem<Void> system;
    private final Balsa balsa;
    private final Connection connection;
    private volatile Coordination shared;

    /** A command names a moment of this JVM's clock, and keeps its node from applying anything until then. */
    private static final class Stalling implements StateMachine {
        @Override
        public byte[] apply(long index, byte[] command) {
            Mischief.block(Duration.ofNanos(ByteBuffer.wrap(command).getLong() - System.nanoTime()));
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    Program(Config cluster, int number) {
        Config config = ConfigFactory.parseMap(Map.of(
                        "raft.node-id",
                        "node-" + number,
                        "raft.http.port",
                        httpPorts(cluster).get(number)))
                .withFallback(cluster);
        this.system = ActorSystem.create(
                Behaviors.empty(),
                "hostile",
                ActorSystemSetup.create(BootstrapSetup.create(config), BalsaSetup.create(Stalling::new)));
        this.balsa = Balsa.get(system);
        this.connection = balsa.connection();
        this.shared = Coordination.of(connection, TIME_TO_LIVE);
    }

    private Program(Program beside, Connection connection) {
        this.system = beside.system;
        this.balsa = beside.balsa;
        this.connection = connection;
        this.shared = Coordination.of(connection, TIME_TO_LIVE);
    }

    /** Returns the part of this program that uses HTTP. Its client outlives the node, until the caller closes it. */
    Program overHttp(Config cluster) {
        return new Program(
                this,
                Connection.open(httpPorts(cluster).stream()
                        .map(port -> "http://127.0.0.1:" + port)
                        .toArray(String[]::new)));
    }

    private static List<Integer> httpPorts(Config cluster) {
        return cluster.getIntList("hostile.http-ports");
    }

    /** Returns a command that stalls all nodes for a time. */
    static byte[] stall(Duration time) {
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(System.nanoTime() + time.toNanos())
                .array();
    }

    Coordination shared() {
        return shared;
    }

    Connection connection() {
        return connection;
    }

    BalsaLease lease(String name, String owner) {
        Config settings = system.settings().config().getConfig("raft.lease");
        return new BalsaLease(
                LeaseSettings.apply(
                        settings.withFallback(system.settings().config().getConfig("pekko.coordination.lease")),
                        name,
                        owner),
                (ExtendedActorSystem) system.classicSystem());
    }

    /** Closes the {@link Coordination} while threads use it, and begins another one. */
    void replaceCoordination() {
        Coordination old = shared;
        shared = Coordination.of(connection, TIME_TO_LIVE);
        old.close();
    }

    /** The node goes away first, under the hands of the program. */
    void stop(Ledger ledger) {
        balsa.raft().close();
        if (!balsa.raft().connection().isClosed()) {
            ledger.violate("a node has not stopped when its close returns");
        }
        system.terminate();
        Mischief.join(system.getWhenTerminated());
    }
}
