package io.balsa.pekko;

import io.balsa.Applied;
import io.balsa.client.Connection;
import io.balsa.pekko.BalsaMessages.Query;
import io.balsa.pekko.BalsaMessages.Submit;
import io.balsa.pekko.BalsaMessages.Subscribe;
import io.balsa.typed.TypedClient;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;

/** The actors in the application's actor system that pass requests on to the client. */
record RequestActors(
        ActorRef<Submit> commands,
        ActorRef<Query> queries,
        ActorRef<Subscribe> subscriptions,
        ActorRef<MachineActor.Request> machine,
        ActorRef<KeyValueActor.Request> keyValues) {
    static RequestActors spawn(ActorSystem<?> system, Connection connection) {
        Behavior<Submit> commands =
                Behaviors.receive((context, submit) -> reply(connection.submit(submit.command()), submit.replyTo()));
        Behavior<Query> queries = Behaviors.receive(
                (context, query) -> reply(connection.read(query.query(), query.consistency()), query.replyTo()));
        Behavior<Subscribe> subscriptions = Behaviors.receive((context, request) -> {
            context.spawnAnonymous(SubscriptionActor.create(connection, request));
            return Behaviors.same();
        });
        return new RequestActors(
                system.systemActorOf(commands, "balsa-commands", Props.empty()),
                system.systemActorOf(queries, "balsa-queries", Props.empty()),
                system.systemActorOf(subscriptions, "balsa-subscriptions", Props.empty()),
                spawnForMachine(system, TypedClient.of(connection), ""),
                system.systemActorOf(KeyValueActor.create(connection), "balsa-key-values", Props.empty()));
    }

    static ActorRef<MachineActor.Request> spawnForMachine(ActorSystem<?> system, TypedClient machine, String suffix) {
        return system.systemActorOf(MachineActor.create(machine), "balsa-machine" + suffix, Props.empty());
    }

    private static <T> Behavior<T> reply(CompletionStage<Applied> result, ActorRef<StatusReply<Applied>> replyTo) {
        result.whenComplete((applied, failure) ->
                replyTo.tell(failure == null ? StatusReply.success(applied) : StatusReply.error(failure)));
        return Behaviors.same();
    }
}
