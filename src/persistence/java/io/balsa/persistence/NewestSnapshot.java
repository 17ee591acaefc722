package io.balsa.persistence;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;

/** Loads a snapshot from another store. Pekko offers that only to a persistent actor that recovers. */
final class NewestSnapshot extends AbstractPersistentActor {
    private final String store;
    private final String persistenceId;
    private final CompletableFuture<Optional<SnapshotOffer>> result;

    NewestSnapshot(String store, String persistenceId, CompletableFuture<Optional<SnapshotOffer>> result) {
        this.store = store;
        this.persistenceId = persistenceId;
        this.result = result;
    }

    static CompletionStage<Optional<SnapshotOffer>> load(ActorSystem system, String store, String persistenceId) {
        CompletableFuture<Optional<SnapshotOffer>> result = new CompletableFuture<>();
        ActorRef actor = ((ExtendedActorSystem) system)
                .systemActorOf(
                        Props.create(NewestSnapshot.class, store, persistenceId, result),
                        "balsa-import-" + UUID.randomUUID());
        return Source.completionStage(result)
                .watch(actor)
                .runWith(Sink.head(), system)
                .whenComplete((newest, failure) -> system.stop(actor));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public String journalPluginId() {
        return Section.JOURNAL;
    }

    @Override
    public String snapshotPluginId() {
        return store;
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.latest(), Long.MAX_VALUE, 0);
    }

    @Override
    public Receive createReceiveRecover() {
        return new Receive(PartialFunctions.of(Object.class, message -> {
            if (message instanceof SnapshotOffer offer) {
                result.complete(Optional.of(offer));
            } else if (message instanceof RecoveryCompleted) {
                result.complete(Optional.empty());
            }
        }));
    }

    @Override
    public Receive createReceive() {
        return emptyBehavior();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, Option<Object> event) {
        result.completeExceptionally(cause);
    }
}
