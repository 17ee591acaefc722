package io.balsa.pekko.example;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaSetup;
import io.balsa.pekko.BalsaStreams;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedMachine;
import java.util.List;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A machine that numbers orders, and a view of its events. After a restart the view goes on with the next event. */
public final class Projection extends TypedMachine<Long> {
    public record Order(String item) implements Command<Void> {}

    public record Ordered(long number, String item) {}

    @Override
    protected Long emptyState() {
        return 0L;
    }

    @Override
    protected Handlers<Long> handlers() {
        return newHandlers().onCommand(Order.class, Projection::order).emits(Ordered.class);
    }

    private static Effect<Long, Void> order(Long orders, Order order) {
        return Effect.persist(orders + 1).thenEmit(new Ordered(orders + 1, order.item));
    }

    public static void main(String... args) {
        // The other examples run another machine, so this one has a folder of its own.
        Config config = ConfigFactory.parseString("raft.data-dir = data/projection");
        BootstrapSetup settings = BootstrapSetup.create(config.withFallback(ConfigFactory.load("balsa-example")));
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "example", settings.and(BalsaSetup.create(Projection::new)));
        TypedClient shop = TypedClient.of(Balsa.get(system).connection());
        BalsaStreams.events(shop, "view", Ordered.class)
                .runForeach(
                        event -> {
                            System.out.println("order " + event.value().number + ": " + event.value().item);
                            event.confirm();
                        },
                        system)
                .whenComplete((done, failure) -> System.err.println(failure == null ? "the view has ended" : failure));
        List.of("tea", "rice").forEach(item -> shop.submit(new Order(item)));
    }
}
