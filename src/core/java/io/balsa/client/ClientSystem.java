package io.balsa.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.config.ClassPath;
import io.balsa.config.ClientConfig;
import io.balsa.config.ClientSettings;
import io.balsa.config.PekkoSettings;
import io.balsa.dispatch.ActorLog;
import io.balsa.model.PeerAddress;
import io.balsa.protocol.Target;
import io.balsa.startup.ActorSystemStarter;
import io.balsa.startup.NetworkSettings;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(500);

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
        return ConnectionRuntime.owning(new Owned(system), requestQueue);
    }

    /** The transport that ends together with its actor system. */
    private static final class Owned extends ActorTransport {
        private final ActorSystem<RaftClient.Command> system;

        Owned(ActorSystem<RaftClient.Command> system) {
            super(system);
            this.system = system;
        }

        /** Tries to close the client's session first. If that fails, the cluster removes the session later. */
        @Override
        public void stop() {
            if (system.whenTerminated().isCompleted()) {
                return;
            }
            OutcomeFuture<Long> left = new OutcomeFuture<>();
            system.tell(new RaftClient.Leave(left));
            Waits.uninterruptibly(left, SESSION_TIMEOUT);
            system.terminate();
            if (!Waits.uninterruptibly(ended(), STOP_TIMEOUT)) {
                ActorLog.always(system.log())
                        .warn("the client's actor system does not stop in time; the client no longer waits for it");
            }
        }

        @Override
        public void abort() {
            system.terminate();
        }

        @Override
        public CompletionStage<?> ended() {
            return ActorSystemStarter.whenEnded(system);
        }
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
