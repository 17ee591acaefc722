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
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.LeaseSettings;

/** One run of a program: an actor system, its node, and a {@link Coordination}. */
final class Program {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);

    private final ActorSystem<Void> system;
    private final Balsa balsa;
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
        Config config =
                ConfigFactory.parseString("raft.node-id = node-" + number).withFallback(cluster);
        this.system = ActorSystem.create(
                Behaviors.empty(),
                "hostile",
                ActorSystemSetup.create(BootstrapSetup.create(config), BalsaSetup.create(Stalling::new)));
        this.balsa = Balsa.get(system);
        this.shared = Coordination.of(balsa, TIME_TO_LIVE);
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
        return balsa.connection();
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
        shared = Coordination.of(balsa, TIME_TO_LIVE);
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
