package io.balsa.example;

import com.typesafe.config.Config;
import io.balsa.client.RaftClient;
import io.balsa.config.NodeConfig;
import io.balsa.config.Settings;
import io.balsa.kv.KeyValueMachine;
import io.balsa.protocol.Target;
import io.balsa.role.Environment;
import io.balsa.role.RaftNode;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

public final class ShopSystem {
    private ShopSystem() {}

    public static ActorSystem<RaftClient.Command> create(Config config) {
        NodeConfig node = NodeConfig.of(config);
        return ActorSystem.create(
                Behaviors.setup(context -> guardian(context, node)), node.systemName(), node.actorSystemConfig());
    }

    private static Behavior<RaftClient.Command> guardian(ActorContext<RaftClient.Command> context, NodeConfig node) {
        Settings settings = node.settings();
        Environment world = Environment.production(settings, new KeyValueMachine());
        context.watch(context.spawn(
                RaftNode.create(world), RaftNode.NAME, DispatcherSelector.fromConfig(RaftNode.DISPATCHER)));

        Target target = new Target(settings.clusterId(), settings.group());
        List<String> servers = List.copyOf(settings.bootstrap().members().values());
        ActorRef<RaftClient.Command> client = context.spawn(
                RaftClient.create(RaftClient.Setup.remote(target, servers, node.client())), RaftClient.NAME);
        context.watch(client);
        return Behaviors.receive((same, command) -> {
            client.tell(command);
            return Behaviors.same();
        });
    }
}
