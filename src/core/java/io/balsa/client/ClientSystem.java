package io.balsa.client;

import com.typesafe.config.Config;
import io.balsa.config.host.ActorSystemStarter;
import io.balsa.config.host.NetworkSettings;
import io.balsa.threads.Waits;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Starts and stops the actor system of a {@link Connection}, whose only actor is a {@link RaftClient}. */
final class ClientSystem {
    private static final String NAME = "client";
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(500);

    private ClientSystem() {}

    /** The system has no shutdown hook, because the hooks of the program may need the client to the end. */
    static ActorSystem<RaftClient.Command> start(RaftClient.Setup setup, RequestQueue requestQueue, Config config) {
        return ActorSystemStarter.start(
                guardian(setup, requestQueue),
                NAME,
                ActorSystemStarter.WITHOUT_HOOKS.withFallback(NetworkSettings.ofClient(config, setup.endpoints())));
    }

    /** Tries to close the client's session first. If that fails, the cluster removes the session later. */
    static void stop(ActorSystem<RaftClient.Command> system) {
        if (system.whenTerminated().isCompleted()) {
            return;
        }
        OutcomeFuture<Long> left = new OutcomeFuture<>();
        system.tell(new RaftClient.Leave(left));
        Waits.uninterruptibly(left, SESSION_TIMEOUT);
        system.terminate();
        if (!Waits.uninterruptibly(ActorSystemStarter.whenEnded(system), STOP_TIMEOUT)) {
            system.log().warn("the client's actor system does not stop in time; the client no longer waits for it");
        }
    }

    /** The system ends when the client fails, because restarting would not repair the cause. */
    private static Behavior<RaftClient.Command> guardian(RaftClient.Setup setup, RequestQueue requestQueue) {
        return Behaviors.setup(context -> {
            ActorRef<RaftClient.Command> client = context.spawn(
                    RaftClient.create(setup, requestQueue),
                    RaftClient.NAME,
                    DispatcherSelector.fromConfig(RaftClient.DISPATCHER));
            context.watch(client);
            return Behaviors.receiveMessage(command -> {
                client.tell(command);
                return Behaviors.same();
            });
        });
    }
}
