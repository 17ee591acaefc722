package io.balsa.example;

import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

public final class Cart extends EventSourcedBehavior<Cart.Add, Cart.Added, Cart.Items> {
    public static final EntityTypeKey<Add> TYPE = EntityTypeKey.create(Add.class, "Cart");

    public interface Json {}

    public record Add(String item, ActorRef<Items> replyTo) implements Json {}

    public record Added(String item) implements Json {}

    public record Items(List<String> names) implements Json {}

    Cart(String id) {
        super(PersistenceId.of(TYPE.name(), id));
    }

    public static void init(ActorSystem<?> system) {
        ClusterSharding.get(system).init(Entity.of(TYPE, entity -> new Cart(entity.getEntityId())));
    }

    @Override
    public Items emptyState() {
        return new Items(List.of());
    }

    @Override
    public CommandHandler<Add, Added, Items> commandHandler() {
        return (items, add) -> Effect().persist(new Added(add.item)).thenReply(add.replyTo, now -> now);
    }

    @Override
    public EventHandler<Items, Added> eventHandler() {
        return (items, added) -> new Items(
                Stream.concat(items.names.stream(), Stream.of(added.item)).toList());
    }
}
