package io.balsa.persistence.projection;

import io.balsa.InternalApi;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.projection.HandlerRecoveryStrategy;
import org.apache.pekko.projection.Projection;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.RunningProjection;
import org.apache.pekko.projection.StatusObserver;
import org.apache.pekko.projection.internal.ActorHandlerInit;
import org.apache.pekko.projection.internal.AtLeastOnce;
import org.apache.pekko.projection.internal.HandlerAdapter$;
import org.apache.pekko.projection.internal.HandlerStrategy;
import org.apache.pekko.projection.internal.NoopStatusObserver$;
import org.apache.pekko.projection.internal.SingleHandlerStrategy;
import org.apache.pekko.projection.internal.SourceProviderAdapter;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.OptionConverters;
import scala.reflect.ClassTag;

/**
 * A projection whose offset is in Balsa's key-value store. Run it with {@code ProjectionBehavior}, and manage it with
 * {@code ProjectionManagement}. The application needs Pekko Projection.
 *
 * <p>When two instances have one id, the newer one takes over, and the older one stores nothing more. It fails, and
 * continues only if the newer one ends.
 *
 * @param <O> the type of the offsets
 * @param <E> the type of the envelopes
 */
public final class BalsaProjection<O, E> implements Projection<E> {
    /** A view shows an event only when its offset is saved, so that happens sooner than by Pekko's defaults. */
    private static final AtLeastOnce OF_A_VIEW = saving(500, Duration.ofMillis(50), Option.empty());

    private final Definition<O, E> definition;

    private BalsaProjection(Definition<O, E> definition) {
        this.definition = definition;
    }

    /**
     * Creates a projection whose handler has effects elsewhere. After a failure, the envelopes since the last saved
     * offset are handled again.
     *
     * @param handler returns a new handler for each start, which may be a {@code StatefulHandler}
     */
    public static <O, E> BalsaProjection<O, E> atLeastOnce(
            ProjectionId id, SourceProvider<O, E> source, Supplier<Handler<E>> handler) {
        return atLeastOnce(id, new SourceProviderAdapter<>(source), () -> HandlerAdapter$.MODULE$.apply(handler.get()));
    }

    /** Does the same for Scala. */
    public static <O, E> BalsaProjection<O, E> atLeastOnce(
            ProjectionId id,
            org.apache.pekko.projection.scaladsl.SourceProvider<O, E> source,
            scala.Function0<org.apache.pekko.projection.scaladsl.Handler<E>> handler) {
        AtLeastOnce byConfiguration = new AtLeastOnce(Option.empty(), Option.empty(), Option.empty());
        Optional<HandlerStrategy> effects = Optional.of(new SingleHandlerStrategy<>(handler));
        return new BalsaProjection<>(new Definition<>(
                id, source, effects, Optional.empty(), byConfiguration, silent(), Optional.empty(), Optional.empty()));
    }

    /**
     * Creates a projection that keeps a view in the key-value store. The changes of each envelope are stored exactly
     * once, in one transaction with the offset.
     */
    public static <O, E> BalsaProjection<O, E> exactlyOnce(
            ProjectionId id, SourceProvider<O, E> source, View.Handler<E> handler) {
        return exactlyOnce(id, new SourceProviderAdapter<>(source), handler);
    }

    /** Does the same for Scala. */
    public static <O, E> BalsaProjection<O, E> exactlyOnce(
            ProjectionId id,
            org.apache.pekko.projection.scaladsl.SourceProvider<O, E> source,
            View.Handler<E> handler) {
        return new BalsaProjection<>(new Definition<>(
                id,
                source,
                Optional.empty(),
                Optional.of(handler),
                OF_A_VIEW,
                silent(),
                Optional.empty(),
                Optional.empty()));
    }

    /** Java does not see that an observer of all objects is one of each type. */
    private static <E> StatusObserver<E> silent() {
        return ClassTag.<StatusObserver<E>>apply(StatusObserver.class)
                .unapply(NoopStatusObserver$.MODULE$)
                .get();
    }

    private static AtLeastOnce saving(int envelopes, Duration time, Option<HandlerRecoveryStrategy> recovery) {
        return new AtLeastOnce(Option.apply(envelopes), Option.apply(DurationConverters.toScala(time)), recovery);
    }

    /** Saves the offset after so many envelopes, or after this time. For a view, the default is 500 and 50 ms. */
    public BalsaProjection<O, E> withSaveOffset(int afterEnvelopes, Duration afterDuration) {
        if (afterEnvelopes < 1 || !afterDuration.isPositive()) {
            throw new IllegalArgumentException("an offset cannot be saved after " + afterEnvelopes + " envelopes or "
                    + afterDuration + ": both must be positive");
        }
        return new BalsaProjection<>(definition.with(
                saving(afterEnvelopes, afterDuration, definition.saving().recoveryStrategy())));
    }

    /**
     * Begins after this offset if the store has never had the projection, for example because it has kept its offset in
     * a database until now.
     */
    public BalsaProjection<O, E> withInitialOffset(O offset) {
        return new BalsaProjection<>(definition.beginningAt(offset));
    }

    /** Says what happens when the handler fails. A failure of the store always restarts the projection. */
    public BalsaProjection<O, E> withRecoveryStrategy(HandlerRecoveryStrategy strategy) {
        AtLeastOnce now = definition.saving();
        return new BalsaProjection<>(
                definition.with(new AtLeastOnce(now.afterEnvelopes(), now.orAfterDuration(), Option.apply(strategy))));
    }

    @Override
    public ProjectionId projectionId() {
        return definition.id();
    }

    @Override
    public BalsaProjection<O, E> withRestartBackoff(Duration min, Duration max, double randomFactor) {
        return new BalsaProjection<>(definition.with(RestartSettings.create(min, max, randomFactor)));
    }

    @Override
    public BalsaProjection<O, E> withRestartBackoff(Duration min, Duration max, double randomFactor, int maxRestarts) {
        return new BalsaProjection<>(
                definition.with(RestartSettings.create(min, max, randomFactor).withMaxRestarts(maxRestarts, min)));
    }

    @Override
    public BalsaProjection<O, E> withRestartBackoff(FiniteDuration min, FiniteDuration max, double randomFactor) {
        return withRestartBackoff(DurationConverters.toJava(min), DurationConverters.toJava(max), randomFactor);
    }

    @Override
    public BalsaProjection<O, E> withRestartBackoff(
            FiniteDuration min, FiniteDuration max, double randomFactor, int maxRestarts) {
        return withRestartBackoff(
                DurationConverters.toJava(min), DurationConverters.toJava(max), randomFactor, maxRestarts);
    }

    @Override
    public StatusObserver<E> statusObserver() {
        return definition.observer();
    }

    @Override
    public BalsaProjection<O, E> withStatusObserver(StatusObserver<E> observer) {
        return new BalsaProjection<>(definition.with(observer));
    }

    @InternalApi
    @Override
    public Source<Done, Future<Done>> mappedSource(ActorSystem<?> system) {
        return new Instance<>(definition, system).once();
    }

    @InternalApi
    @Override
    public <T> Option<ActorHandlerInit<T>> actorHandlerInit() {
        return OptionConverters.toScala(
                definition.effects().flatMap(effects -> OptionConverters.toJava(effects.<T>actorHandlerInit())));
    }

    @InternalApi
    @Override
    public RunningProjection run(ActorSystem<?> system) {
        return new Instance<>(definition, system).start();
    }
}
