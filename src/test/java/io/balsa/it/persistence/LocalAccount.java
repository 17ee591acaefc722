package io.balsa.it.persistence;

import io.balsa.it.fixture.Waiting;
import io.balsa.it.persistence.Account.Command;
import io.balsa.it.persistence.Account.Summary;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Function;

/** One incarnation of an {@link Account} in the JVM of the test. When it fails, its requests fail with the cause. */
final class LocalAccount implements AutoCloseable {
    private final ActorSystem<?> system;
    private final CompletableFuture<Summary> failure = new CompletableFuture<>();
    private final ActorRef<Command> parent;

    LocalAccount(ActorSystem<?> system, String id, Account.Snapshots snapshots) {
        this(system, Account.create(id, snapshots));
    }

    LocalAccount(ActorSystem<?> system, Behavior<Command> account) {
        this.system = system;
        this.parent = system.systemActorOf(watching(account), UUID.randomUUID().toString(), Props.empty());
    }

    private Behavior<Command> watching(Behavior<Command> account) {
        return Behaviors.setup(context -> {
            ActorRef<Command> child = context.spawnAnonymous(account);
            context.watch(child);
            return Behaviors.receive(Command.class)
                    .onAnyMessage(command -> {
                        child.tell(command);
                        return Behaviors.same();
                    })
                    .onSignal(ChildFailed.class, failed -> {
                        failure.completeExceptionally(failed.cause());
                        return Behaviors.stopped();
                    })
                    .build();
        });
    }

    CompletionStage<Summary> write(String name, int parts) {
        return ask(replyTo -> new Account.Write(name, parts, replyTo));
    }

    /** An entity answers only after the snapshot that its last write has begun. */
    CompletionStage<Summary> read() {
        return ask(Account.Read::new);
    }

    private CompletionStage<Summary> ask(Function<ActorRef<Summary>, Command> command) {
        return failure.applyToEither(
                AskPattern.ask(parent, command, Waiting.LIMIT, system.scheduler()), summary -> summary);
    }

    @Override
    public void close() {
        Adapter.toClassic(parent).tell(PoisonPill.getInstance(), null);
    }
}
