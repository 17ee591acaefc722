package io.balsa.peers.drivers;

import com.typesafe.config.ConfigFactory;
import io.balsa.peers.application.Entity;
import io.balsa.peers.interfaces.EchoMachine;
import io.balsa.peers.interfaces.EchoMachine.Fired;
import io.balsa.peers.interfaces.EchoMachine.Note;
import io.balsa.peers.interfaces.EchoMachine.Reply;
import io.balsa.peers.interfaces.Target;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.CommandDelivery;
import io.balsa.pekko.EventDelivery;
import io.balsa.pekko.KeyValueActor;
import io.balsa.pekko.KeyValueCommand;
import io.balsa.pekko.MachineActor;
import io.balsa.pekko.SubscribeToCommands;
import io.balsa.typed.Command;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.pattern.StatusReply;

/** The actors and the lease of {@code balsa-pekko}, and an entity on the journal. */
final class ActorDriver implements Driver {
    private final ActorSystem system;
    private final Balsa balsa;
    private ActorRef<Entity.Command> entity;

    ActorDriver(Target target) {
        system = ActorSystem.create(
                "application",
                ConfigFactory.load(ConfigFactory.parseString(target.arteryHocon())
                        .withFallback(ConfigFactory.parseResources("compare-balsa.conf"))));
        balsa = Balsa.get(system);
    }

    private <M, R> R ask(ActorRef<M> actor, Function<ActorRef<StatusReply<R>>, M> message) {
        return AskPattern.askWithStatus(actor, message, WAIT, Adapter.toTyped(system.scheduler()))
                .toCompletableFuture()
                .join();
    }

    /** Spawns an actor that lives until the inbox is closed. */
    private <M> ActorRef<M> subscriber(Inbox inbox, Consumer<M> handler) {
        ActorRef<M> actor = Adapter.spawnAnonymous(system, Behaviors.<M>receiveMessage(message -> {
            handler.accept(message);
            return Behaviors.same();
        }));
        inbox.closedBy(() -> system.stop(Adapter.toClassic(actor)));
        return actor;
    }

    @Override
    public void put(String map, String key, String value) {
        this.<KeyValueActor.Request, Done>ask(
                balsa.keyValues(), to -> new KeyValueActor.Put(map + "/" + key, value, to));
    }

    @Override
    public String get(String map, String key) {
        Optional<String> value = ask(balsa.keyValues(), to -> new KeyValueActor.Get(map + "/" + key, to));
        return value.orElseThrow();
    }

    @Override
    public boolean lock(String name) {
        Lease lease = LeaseProvider.get(system).getLease(name, "raft.lease", "bench");
        return lease.acquire().toCompletableFuture().join()
                && lease.release().toCompletableFuture().join();
    }

    @Override
    public Reply send(Command<Reply> command, boolean toSet) {
        return ask(
                toSet ? balsa.set(EchoMachine.SET) : balsa.machine(EchoMachine.NAME),
                to -> new MachineActor.Execute<>(command, to));
    }

    @Override
    public Reply await(Fired query) {
        return ask(balsa.machine(EchoMachine.NAME), to -> new MachineActor.Await<>(query, WAIT, to));
    }

    @Override
    public Feed events() {
        Inbox inbox = new Inbox();
        ActorRef<EventDelivery<Note>> reader = subscriber(inbox, delivery -> {
            inbox.add(delivery.value().text());
            delivery.confirm();
        });
        balsa.machine(EchoMachine.NAME).tell(new MachineActor.SubscribeToEvents<>(READER, Note.class, reader));
        return inbox;
    }

    @Override
    public Feed commands(long after) {
        Inbox inbox = new Inbox();
        ActorRef<CommandDelivery<KeyValueCommand>> subscriber = subscriber(inbox, delivery -> {
            inbox.add(delivery.command() instanceof KeyValueCommand.Put put ? put.value() : "");
            delivery.confirm();
        });
        balsa.keyValues().tell(new SubscribeToCommands<>(KeyValueCommand.class, subscriber).after(after));
        return inbox;
    }

    @Override
    public long persist(int events) {
        if (entity == null) {
            entity = Adapter.spawnAnonymous(system, new Entity("writer", 0));
        }
        CompletableFuture<Long> count = new CompletableFuture<>();
        entity.tell(new Entity.Write(events, count));
        return count.join();
    }
}
