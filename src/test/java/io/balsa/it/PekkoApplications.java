package io.balsa.it;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.Raft;
import io.balsa.pekko.Balsa;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;

/** Actor systems with the extension in this JVM. The first ones have a node each; any further one is only a client. */
final class PekkoApplications implements AutoCloseable {
    private final Config common;
    private final int nodes;
    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final Map<Integer, Raft> rafts = new TreeMap<>();

    PekkoApplications(Path folder, int nodes, String settings) {
        Map<String, Object> raft = new HashMap<>(Map.of(
                "cluster-id", "shop", "rehearsal", "off", "client.timeout", "1 m", "data-dir", folder.toString()));
        for (int i = 0; i < nodes; i++) {
            raft.put("peers.node-" + i, "pekko://raft@127.0.0.1:" + Ports.free() + "/user/raft");
        }
        this.common = ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseMap(raft).atKey("raft"))
                .withFallback(ConfigFactory.parseResources("pekko-application.conf"))
                .resolve();
        this.nodes = nodes;
    }

    /** Returns the configuration of an application, without the defaults. */
    Config config(int number) {
        return number < nodes
                ? common.withValue("raft.node-id", ConfigValueFactory.fromAnyRef("node-" + number))
                : common;
    }

    /** Creates an actor system, but not its extension. */
    ActorSystem<Void> create(ActorSystemSetup setup) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", setup);
        systems.add(system);
        return system;
    }

    ActorSystemSetup setup(int number) {
        return ActorSystemSetup.create(BootstrapSetup.create(config(number)));
    }

    ActorSystem<Void> start(int number) {
        return start(number, ConfigFactory.empty());
    }

    ActorSystem<Void> start(int number, Config own) {
        ActorSystem<Void> system =
                create(ActorSystemSetup.create(BootstrapSetup.create(own.withFallback(config(number)))));
        Balsa balsa = Balsa.get(system);
        if (number < nodes) {
            rafts.put(number, balsa.raft());
        }
        return system;
    }

    List<ActorSystem<Void>> startFirst(int count) {
        return IntStream.range(0, count).mapToObj(this::start).toList();
    }

    static Lease lease(ActorSystem<?> system, String name, String owner) {
        return LeaseProvider.get(system).getLease(name, "raft.lease", owner);
    }

    static void awaitLeases(ActorSystem<?> system) throws Exception {
        Waiting.await(
                "leases work",
                () -> Waiting.join(Balsa.get(system).tryLease().handle((done, failure) -> failure == null)));
    }

    /** Makes one Pekko Cluster of these systems. */
    static void join(List<ActorSystem<Void>> members) throws Exception {
        members.forEach(member -> Cluster.get(member).join(members.get(0).address()));
        Waiting.await("all members are up", () -> members.stream().allMatch(member -> up(member) == members.size()));
    }

    static long up(ActorSystem<?> member) {
        return StreamSupport.stream(Cluster.get(member).state().getMembers().spliterator(), false)
                .filter(other -> other.status().equals(MemberStatus.up()))
                .count();
    }

    static void stop(ActorSystem<?> system) {
        system.terminate();
        Waiting.join(system.getWhenTerminated());
    }

    @Override
    public void close() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> Waiting.join(system.getWhenTerminated()));
        rafts.values().forEach(Raft::close);
    }
}
