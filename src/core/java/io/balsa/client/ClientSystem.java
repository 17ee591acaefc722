package io.balsa.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.config.ClassPath;
import io.balsa.config.ClientConfig;
import io.balsa.config.ClientSettings;
import io.balsa.config.PekkoSettings;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Target;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.startup.NetworkSettings;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Opens connections that have an actor system of their own, whose only actor is a {@link RaftClient}. {@link
 * Transport.Actors#find} finds this class by its name, because {@code balsa-client} lacks it.
 */
final class ClientSystem implements Transport.Actors {
    private static final String NAME = "client";

    @Override
    public Connection open(List<String> nodes, Config settings) {
        return open(nodes, new Target("", ""), settings, true);
    }

    @Override
    public Connection open(Config config) {
        ClientConfig client = ClientConfig.ofApplication(config);
        Target target = new Target(client.clusterId(), client.group());
        return open(List.copyOf(client.members().values()), target, client.config(), true);
    }

    @Override
    public Connection open(List<String> endpoints, Target target, Config config) {
        return open(endpoints, target, config, false);
    }

    /**
     * Starts the actor system and its client. The system has no shutdown hook, because the program's own hooks may
     * still need the client.
     */
    private static Connection open(List<String> endpoints, Target target, Config given, boolean learnsMembers) {
        long began = System.nanoTime();
        // With a node's file and the secret, the client would otherwise issue itself the certificate of that node.
        Config config = ClassPath.withDefaults(given).withValue("raft.node-id", ConfigValueFactory.fromAnyRef(null));
        endpoints.forEach(PeerAddress::checked);
        ClientSettings settings = ClientConfig.settingsOf(config);
        if (PekkoSettings.isTls(config)) {
            PekkoSettings.requireKeys(config, Optional.empty());
        }
        RequestQueue requestQueue = new RequestQueue(settings, ClientEnvironment.REAL);
        RaftClient.Setup setup = RaftClient.Setup.remote(target, endpoints, settings);
        ActorSystem<RaftClient.Command> system = ActorSystemStarter.start(
                guardian(setup, requestQueue),
                NAME,
                ActorSystemStarter.WITHOUT_HOOKS.withFallback(NetworkSettings.ofClient(config, setup.endpoints())));
        if (learnsMembers) {
            system.tell(new RaftClient.LearnMembers());
        }
        Connection connection = OwnedTransport.open(
                system, requestQueue, system::terminate, ActorSystemStarter.whenEnded(system), system.log());
        if (learnsMembers) {
            awaitFirstAnswer(connection, setup.endpoints(), Duration.ofNanos(System.nanoTime() - began));
        }
        return connection;
    }

    /**
     * The first exchange with a node loads much of Artery and Jackson. On a slow or busy host, that would use up the
     * timeout of the program's first request. It takes less time than the start of the actor system, on any host.
     */
    private static void awaitFirstAnswer(Connection connection, List<String> endpoints, Duration limit) {
        NodeAdmin nodes = connection.runtime().direct().admin().nodes();
        CompletableFuture<Void> answered = new CompletableFuture<>();
        endpoints.forEach(address -> nodes.status(address).thenRun(() -> answered.complete(null)));
        ClientEnvironment.REAL.await(answered, limit);
    }

    /** The root actor. It ends the system when the client fails, because a restart would not repair the cause. */
    private static Behavior<RaftClient.Command> guardian(RaftClient.Setup setup, RequestQueue requestQueue) {
        return Behaviors.setup(context -> {
            ActorRef<RaftClient.Command> client = context.spawn(
                    RaftClient.create(setup, requestQueue),
                    RaftClient.NAME,
                    DispatcherSelector.fromConfig(RaftClient.DISPATCHER));
            context.watch(client);
            return Behaviors.receive((same, command) -> {
                client.tell(command);
                return Behaviors.same();
            });
        });
    }
}
