package io.balsa.peers.application;

import io.balsa.peers.run.Orders;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** Counts its events, and tags each with its type. A failure of the journal ends the process. */
public final class Entity extends EventSourcedBehavior<Entity.Command, Event, Long> {
    private final Set<String> tags;
    private boolean isToldToStop;

    public sealed interface Command {}

    /** Persists so many events atomically, and answers with the count of all. */
    public record Write(int events, CompletableFuture<Long> count) implements Command {}

    record Stop(CompletableFuture<Long> count) implements Command {}

    public Entity(String type, int number) {
        super(id(type, number));
        this.tags = Set.of(type);
    }

    static PersistenceId id(String type, int number) {
        return PersistenceId.of(type, Integer.toString(number));
    }

    @Override
    public Long emptyState() {
        return 0L;
    }

    @Override
    public CommandHandler<Command, Event, Long> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Write.class,
                        write -> Effect()
                                .persist(Stream.generate(Event::create)
                                        .limit(write.events())
                                        .toList())
                                .thenRun((Long count) -> write.count().complete(count)))
                .onCommand(Stop.class, stop -> {
                    isToldToStop = true;
                    return Effect().stop().thenRun((Long count) -> stop.count().complete(count));
                })
                .build();
    }

    @Override
    public EventHandler<Long, Event> eventHandler() {
        return (count, event) -> count + 1;
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return tags;
    }

    @Override
    public SignalHandler<Long> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryFailed.class, (count, failed) -> fail(failed.failure()))
                .onSignal(PostStop.instance(), count -> {
                    if (!isToldToStop) {
                        fail(new IllegalStateException("a write has failed"));
                    }
                })
                .build();
    }

    private void fail(Throwable cause) {
        Orders.fail(persistenceId().id() + " has stopped", cause);
    }
}
