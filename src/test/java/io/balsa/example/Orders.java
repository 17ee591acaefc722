package io.balsa.example;

import io.balsa.pekko.Balsa;
import io.balsa.pekko.CommandDelivery;
import io.balsa.pekko.KeyValueActor.Put;
import io.balsa.pekko.KeyValueActor.Request;
import io.balsa.pekko.KeyValueCommand;
import io.balsa.pekko.SubscribeToCommands;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;

class Orders {
    public static void main(String[] args) {
        Behavior<Void> shop = Behaviors.setup(context -> {
            ActorRef<Request> store = Balsa.get(context.getSystem()).keyValues();
            context.spawn(subscriber(store, System.out::println), "subscriber");
            context.spawn(writer(store, 1), "writer");
            return Behaviors.empty();
        });
        ActorSystem.create(shop, "shop");
    }

    static Behavior<StatusReply<Done>> writer(ActorRef<Request> store, int number) {
        return Behaviors.setup(context -> {
            context.scheduleOnce(Duration.ofSeconds(1), store, new Put("order-" + number, "tea", context.getSelf()));
            return Behaviors.receiveMessage(reply -> {
                if (reply.isError()) System.err.println("order-" + number + ": " + reply.getError());
                return writer(store, number + 1);
            });
        });
    }

    static Behavior<CommandDelivery<KeyValueCommand>> subscriber(ActorRef<Request> store, Consumer<String> screen) {
        return Behaviors.setup(context -> {
            store.tell(new SubscribeToCommands<>(KeyValueCommand.class, context.getSelf()));
            return Behaviors.receiveMessage(next -> {
                screen.accept("index " + next.index() + ", term " + next.term() + ": " + next.command());
                next.confirm();
                return Behaviors.same();
            });
        });
    }
}
