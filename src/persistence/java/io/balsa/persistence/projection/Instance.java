package io.balsa.persistence.projection;

import io.balsa.coordination.Registration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.RunningProjectionManagement;
import org.apache.pekko.projection.internal.ManagementState;
import org.apache.pekko.projection.internal.ProjectionSettings;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * A running projection, which makes a new {@link Attempt} after each failure. A new instance takes over at once. The
 * one that it has replaced takes over again only when the new one is gone, because it may be the one that survives.
 */
final class Instance<O, E> implements RunningProjection, RunningProjectionManagement<O> {
    private static final String RUNNING = "running";
    private static final String FAILING = "failing";

    private final Definition<O, E> definition;
    private final ActorSystem<?> system;
    private final OffsetStore<O> store;
    private final String name = UUID.randomUUID().toString();
    private final SharedKillSwitch restarts = KillSwitches.shared("restarts");
    private final CompletableFuture<Done> ended = new CompletableFuture<>();
    private final AtomicBoolean isFailing = new AtomicBoolean();

    private volatile Optional<Registration> alive = Optional.empty();
    private volatile boolean hasClaimed;

    private Optional<Attempt<O, E>> attempt = Optional.empty();
    private CompletionStage<?> attemptEnded = CompletableFuture.completedFuture(null);
    private boolean isStopped;

    Instance(Definition<O, E> definition, ActorSystem<?> system) {
        this.definition = definition;
        this.system = system;
        this.store = new OffsetStore<>(definition.id(), definition.initialOffset(), system);
    }

    Instance<O, E> start() {
        RestartSettings backoff = definition
                .backoff()
                .orElseGet(() -> ProjectionSettings.apply(system).restartBackoff());
        RestartSource.onFailuresWithBackoff(backoff, this::nextAttempt)
                .via(restarts.flow())
                .run(system)
                .whenComplete((done, failure) -> end());
        return this;
    }

    /** Returns the stream of a single attempt, for Pekko's test kit. */
    org.apache.pekko.stream.scaladsl.Source<Done, Future<Done>> once() {
        return newAttempt().mappedSource().mapMaterializedValue(done -> {
            FutureConverters.asJava(done).whenComplete((result, failure) -> end());
            return done;
        });
    }

    private Attempt<O, E> newAttempt() {
        return Attempt.of(definition, system, store, this::claim);
    }

    private synchronized Source<Done, ?> nextAttempt() {
        if (isStopped) {
            return Source.empty();
        }
        Attempt<O, E> next = newAttempt();
        Source<Done, Future<Done>> stream = next.mappedSource().asJava();
        CompletableFuture<Void> over = new CompletableFuture<>();
        attempt = Optional.of(next);
        attemptEnded = over;
        return stream.mapMaterializedValue(done -> FutureConverters.asJava(done).whenComplete((result, failure) -> {
                    over.complete(null);
                    show(failure != null);
                }))
                .recoverWithRetries(1, RunningProjection.AbortProjectionException$.class, Source::empty);
    }

    private Ownership<O> claim() {
        if (alive.isEmpty()) {
            alive = Optional.of(store.register(name, RUNNING));
            ended.minimalCompletionStage().thenRun(() -> alive.ifPresent(Registration::closeAsync));
        }
        String json = store.update(before -> {
            boolean isOthers = !before.owner().isEmpty() && !before.owner().equals(name);
            if (ended.isDone() || (hasClaimed && isOthers && store.runs(before.owner()))) {
                throw Ownership.replaced(store);
            }
            return new ProjectionRecord(before.reached(), before.paused(), name);
        });
        hasClaimed = true;
        return new Ownership<>(store, json, this::onSaved);
    }

    private void onSaved() {
        show(false);
    }

    /** An instance counts as failing from a failure until it has saved an offset again. */
    private void show(boolean failing) {
        if (isFailing.getAndSet(failing) != failing) {
            alive.ifPresent(registration -> registration.updateAsync(failing ? FAILING : RUNNING));
        }
    }

    private void end() {
        ended.complete(Done.done());
    }

    /** Lets the envelope in progress end, and does not wait for a backoff. */
    @Override
    public synchronized Future<Done> stop() {
        isStopped = true;
        attempt.ifPresent(running -> {
            running.killSwitch().shutdown();
            running.abort().tryFailure(RunningProjection.AbortProjectionException$.MODULE$);
        });
        attemptEnded.whenComplete((done, failure) -> restarts.shutdown());
        return FutureConverters.asScala(ended);
    }

    @Override
    public Future<Option<O>> getOffset() {
        return FutureConverters.asScala(store.apart(() -> OptionConverters.toScala(store.offsetOf(store.read()))));
    }

    @Override
    public Future<Done> setOffset(Option<O> offset) {
        return change(before -> new ProjectionRecord(
                OptionConverters.toJava(offset).map(next -> store.reached(next, Optional.empty())),
                before.paused(),
                ""));
    }

    @Override
    public Future<Option<ManagementState>> getManagementState() {
        return FutureConverters.asScala(
                store.apart(() -> Option.apply(new ManagementState(store.read().paused()))));
    }

    @Override
    public Future<Done> setPaused(boolean paused) {
        return change(before -> new ProjectionRecord(before.reached(), paused, ""));
    }

    private Future<Done> change(UnaryOperator<ProjectionRecord> change) {
        return FutureConverters.asScala(store.apart(() -> store.update(change)).thenApply(_ -> Done.done()));
    }
}
