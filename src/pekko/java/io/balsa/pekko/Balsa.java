package io.balsa.pekko;

import io.balsa.Raft;
import io.balsa.client.Connection;
import io.balsa.client.ConnectionSource;
import io.balsa.typed.TypedClient;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.TimeoutSettings;

/**
 * The Pekko extension: runs the node that {@code raft} in the application's configuration describes. Without a {@code
 * raft.node-id} the process is only a client of {@code raft.peers}.
 *
 * <p>The node has its own actor system, with its own port and threads. It transfers leadership and stops after the
 * application's last actor, and before that actor system counts as terminated. When Pekko Cluster has downed the
 * application, the node keeps running, and the next actor system in this process takes it over. When the node fails,
 * the extension shuts the application's actor system down.
 */
public final class Balsa implements Extension, ConnectionSource {
    private static final Id ID = new Id();

    private final RaftRuntime runtime;
    private final Connection connection;
    private final Leases leases;
    private final ActorSystem<?> system;
    private final RequestActors actors;
    private final Map<String, ActorRef<MachineActor.Request>> namedMachines = new ConcurrentHashMap<>();
    private final Map<String, ActorRef<MachineActor.Request>> sets = new ConcurrentHashMap<>();

    /** Starts the extension together with its actor system: {@code pekko.extensions += "io.balsa.pekko.Balsa$Id"}. */
    public static final class Id extends AbstractExtensionId<Balsa> implements ExtensionIdProvider {
        @Override
        public Id lookup() {
            return ID;
        }

        @Override
        public Balsa createExtension(ExtendedActorSystem system) {
            return new Balsa(system);
        }
    }

    private Balsa(ExtendedActorSystem system) {
        List<TimeoutSettings> usedLeases =
                LeaseChecks.usedLeases(system.settings().config());
        this.system = Adapter.toTyped(system);
        runtime = RaftRuntime.start(system);
        try {
            connection = runtime.connectionFor(system);
            leases = new Leases(system, runtime.connection());
            runtime.endWith(system, leases::close);
            actors = RequestActors.spawn(this.system, connection);
            usedLeases.forEach(leases::locks);
        } catch (RuntimeException failed) {
            runtime.close();
            throw failed;
        }
    }

    /**
     * Returns the extension of a typed or classic actor system. The first call starts the node, and returns when it has
     * recovered from its disk. It fails as {@link Raft#start} does.
     */
    public static Balsa get(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    /**
     * Returns the node of this process.
     *
     * @throws IllegalStateException when the process is only a client
     */
    public Raft raft() {
        return runtime.node()
                .orElseThrow(() -> new IllegalStateException(
                        "this process has no node, because raft.node-id is not set: set it, or use connection()"));
    }

    /** Returns the client of the cluster. Its sessions end with the actor system, even when the node keeps running. */
    @Override
    public Connection connection() {
        return connection;
    }

    /**
     * Returns the actor for the commands, queries and events of the main state machine, which must be typed with the
     * default codecs. Like all actors here, it serves only actors of this process.
     */
    public ActorRef<MachineActor.Request> machine() {
        return actors.machine();
    }

    /**
     * Like {@link #machine()}, but for a named state machine. Each name has one actor, which lives as long as the actor
     * system.
     *
     * @throws IllegalArgumentException when the name is invalid
     */
    public ActorRef<MachineActor.Request> machine(String name) {
        return namedMachines.computeIfAbsent(
                name,
                absent -> RequestActors.spawnForMachine(system, TypedClient.of(connection.machine(name)), "-" + name));
    }

    /**
     * Like {@link #machine()}, but for a set of shards; see {@link TypedClient#ofSet}.
     *
     * @throws IllegalArgumentException when the name is invalid
     */
    public ActorRef<MachineActor.Request> set(String name) {
        return sets.computeIfAbsent(
                name, absent -> RequestActors.spawnForMachine(system, TypedClient.ofSet(connection, name), ":" + name));
    }

    /** Returns the actor that puts and gets strings in the key-value store. */
    public ActorRef<KeyValueActor.Request> keyValues() {
        return actors.keyValues();
    }

    /** Returns the actor that applies commands in raw bytes. */
    public ActorRef<BalsaMessages.Submit> commands() {
        return actors.commands();
    }

    /** Returns the actor that answers queries in raw bytes. */
    public ActorRef<BalsaMessages.Query> queries() {
        return actors.queries();
    }

    /** Returns the actor that sends committed entries to subscribers. */
    public ActorRef<BalsaMessages.Subscribe> subscriptions() {
        return actors.subscriptions();
    }

    /**
     * Returns the fence of the lease under which an actor runs: a cluster singleton, a sharded entity, or a child of
     * one. Call it before each write, and have the storage reject a fence below the highest that it has seen. It never
     * blocks.
     *
     * @return empty when the lease may be lost, and when the actor runs without a lease. A shard that is being handed
     *     off ignores the loss of its lease, so its entities keep running with an empty fence
     */
    public OptionalLong fence(ActorRef<?> actor) {
        return leases.fence(actor.path());
    }

    /**
     * Acquires and releases a lease with the settings of {@code raft.lease}, for example in a readiness check.
     *
     * @return fails with a {@link org.apache.pekko.coordination.lease.LeaseException} that says what is wrong
     */
    public CompletionStage<Done> tryLease() {
        return leases.tryOnce();
    }

    Leases leases() {
        return leases;
    }
}
