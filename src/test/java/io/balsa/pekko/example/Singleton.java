package io.balsa.pekko.example;

import com.typesafe.config.ConfigFactory;
import io.balsa.pekko.Balsa;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/** A job that runs in one process at a time, even when the Pekko Cluster has split. */
public final class Singleton {
    private Singleton() {}

    public static void main(String... args) {
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "example", ConfigFactory.load("balsa-example"));
        Behavior<String> job = job(Duration.ofSeconds(1), fence -> System.out.println("report with fence " + fence));
        // With pekko.cluster.singleton.use-lease, Pekko starts the actor only when this process has the lease.
        ClusterSingleton.get(system).init(SingletonActor.of(job, "reports"));
    }

    /** A process that wakes up from a pause runs for a moment before Pekko stops the actor. It gets no fence then. */
    public static Behavior<String> job(Duration interval, LongConsumer writeWithFence) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay("tick", interval);
            return Behaviors.receive((context, tick) -> {
                Balsa.get(context.getSystem()).fence(context.getSelf()).ifPresent(writeWithFence);
                return Behaviors.same();
            });
        });
    }
}
