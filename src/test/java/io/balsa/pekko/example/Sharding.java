package io.balsa.pekko.example;

import com.typesafe.config.ConfigFactory;
import io.balsa.pekko.Balsa;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Accounts that each live in one process at a time: with pekko.cluster.sharding.use-lease, a shard needs its lease. */
public final class Sharding {
    private static final EntityTypeKey<String> ACCOUNT = EntityTypeKey.create(String.class, "account");

    private Sharding() {}

    public static void main(String... args) {
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "example", ConfigFactory.load("balsa-example"));
        // Starts the node now: other processes need it before this one has a shard.
        Balsa balsa = Balsa.get(system);
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(ACCOUNT, entity -> account(balsa, entity.getEntityId())));

        sharding.entityRefFor(ACCOUNT, "ann").tell("deposit 10");
        sharding.entityRefFor(ACCOUNT, "bob").tell("deposit 20");
    }

    private static Behavior<String> account(Balsa balsa, String owner) {
        return Behaviors.receive((context, booking) -> {
            long fence = balsa.fence(context.getSelf()).orElseThrow(() -> new IllegalStateException("no lease"));
            System.out.println(owner + ": " + booking + " with fence " + fence);
            return Behaviors.same();
        });
    }
}
