package io.balsa.pekko;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.pekko.MachineActor.Await;
import io.balsa.pekko.MachineActor.Execute;
import io.balsa.pekko.MachineActor.ExecuteVoid;
import io.balsa.pekko.MachineActor.Read;
import io.balsa.pekko.MachineActor.Request;
import io.balsa.pekko.MachineActor.SubscribeToEvents;
import io.balsa.typed.Command;
import io.balsa.typed.TypedClient;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.StatusReply;

/** The state of a {@link MachineActor}, and what it does with each message. */
final class MachineRequests extends AbstractBehavior<Object> {
    private final TypedClient client;

    /**
     * The commands under way, by the actor that waits and their number. The client and the machine's stash limit them.
     */
    private final Map<ActorRef<?>, Map<Long, CompletableFuture<?>>> commands = new HashMap<>();

    /** The subscription of each reader. */
    private final Map<String, ActorRef<Object>> subscriptions = new HashMap<>();

    /** Each begins when the reader's subscription has ended, and so has sent its last confirmation. */
    private final Map<String, SubscribeToEvents<?>> successors = new HashMap<>();

    private long lastNumber;

    private record Answered(ActorRef<?> replyTo, long number) {}

    private record WaiterStopped(ActorRef<?> replyTo) {}

    private record SubscriptionEnded(String reader) {}

    MachineRequests(ActorContext<Object> context, TypedClient client) {
        super(context);
        this.client = client;
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Request.class, this::onRequest)
                .onMessage(Answered.class, this::onAnswered)
                .onMessage(WaiterStopped.class, this::onWaiterStopped)
                .onMessage(SubscriptionEnded.class, this::onSubscriptionEnded)
                .onSignal(PostStop.class, signal -> onStop())
                .build();
    }

    private Behavior<Object> onRequest(Request request) {
        if (request instanceof Execute<?> execute) {
            execute(execute);
        } else if (request instanceof ExecuteVoid execute) {
            submit(execute.command(), execute.replyTo(), none -> Done.done());
        } else if (request instanceof Read<?> read) {
            read(read);
        } else if (request instanceof MachineActor.ReadAll<?> read) {
            readAll(read);
        } else if (request instanceof Await<?> await) {
            await(await);
        } else if (request instanceof SubscribeToCommands<?> subscribe) {
            CommandSubscriptionActor.spawn(getContext(), client, subscribe);
        } else {
            subscribe((SubscribeToEvents<?>) request);
        }
        return this;
    }

    private <R> void execute(Execute<R> request) {
        submit(request.command(), request.replyTo(), Function.identity());
    }

    private <R> void read(Read<R> request) {
        Replies.pipe(() -> client.read(request.query(), request.consistency()), request.replyTo());
    }

    private <R> void readAll(MachineActor.ReadAll<R> request) {
        Replies.pipe(() -> client.readAll(request.query()), request.replyTo());
    }

    private <R> void await(Await<R> request) {
        Replies.pipe(() -> client.await(request.query(), request.maxWait()), request.replyTo());
    }

    private <R, T> void submit(Command<R> command, ActorRef<StatusReply<T>> replyTo, Function<R, T> reply) {
        CompletableFuture<R> result =
                Replies.begin(() -> client.submit(command)).toCompletableFuture();
        if (!commands.containsKey(replyTo)) {
            commands.put(replyTo, new HashMap<>());
            getContext().watchWith(replyTo, new WaiterStopped(replyTo));
        }
        long number = ++lastNumber;
        commands.get(replyTo).put(number, result);
        ActorRef<Object> self = getContext().getSelf();
        Future<?> _ = result.whenComplete((value, failure) -> {
            if (!result.isCancelled()) {
                self.tell(new Answered(replyTo, number));
                replyTo.tell(Replies.status(reply.apply(value), failure));
            }
        });
    }

    private Behavior<Object> onAnswered(Answered answered) {
        Map<Long, CompletableFuture<?>> open = commands.get(answered.replyTo());
        if (open != null && open.remove(answered.number()) != null && open.isEmpty()) {
            commands.remove(answered.replyTo());
            getContext().unwatch(answered.replyTo());
        }
        return this;
    }

    private Behavior<Object> onWaiterStopped(WaiterStopped stopped) {
        commands.getOrDefault(stopped.replyTo(), Map.of()).values().forEach(command -> command.cancel(false));
        commands.remove(stopped.replyTo());
        return this;
    }

    private Behavior<Object> onStop() {
        commands.values().stream()
                .flatMap(open -> open.values().stream())
                .forEach(command -> command.completeExceptionally(
                        new OutcomeUnknownException("the actor that has sent the command has stopped")));
        return this;
    }

    private void subscribe(SubscribeToEvents<?> request) {
        ActorRef<Object> running = subscriptions.get(request.reader());
        if (running == null) {
            ActorRef<Object> child = getContext().spawnAnonymous(EventSubscriptionActor.create(client, request));
            getContext().watchWith(child, new SubscriptionEnded(request.reader()));
            subscriptions.put(request.reader(), child);
            return;
        }
        SubscribeToEvents<?> replaced = successors.put(request.reader(), request);
        if (replaced == null) {
            running.tell(request);
        } else {
            EventSubscriptionActor.tellIfReplacedByAnother(replaced, request);
        }
    }

    private Behavior<Object> onSubscriptionEnded(SubscriptionEnded ended) {
        subscriptions.remove(ended.reader());
        SubscribeToEvents<?> successor = successors.remove(ended.reader());
        if (successor != null) {
            subscribe(successor);
        }
        return this;
    }
}
