package io.balsa.example;

import io.balsa.example.WorkQueue.Dead;
import io.balsa.pekko.EventDelivery;
import io.balsa.pekko.MachineActor;
import io.balsa.pekko.MachineActor.SubscribeToEvents;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

public final class DeadJobReporter {
    private DeadJobReporter() {}

    public static Behavior<EventDelivery<Dead>> create(ActorRef<MachineActor.Request> queue, ActorRef<String> pager) {
        return Behaviors.setup(context -> {
            queue.tell(new SubscribeToEvents<>("reporter", Dead.class, context.getSelf()));
            return Behaviors.receiveMessage(dead -> {
                pager.tell("the job " + dead.value().task() + " is dead");
                dead.confirm();
                return Behaviors.same();
            });
        });
    }
}
