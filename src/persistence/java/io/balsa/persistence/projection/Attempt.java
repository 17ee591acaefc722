package io.balsa.persistence.projection;

import io.balsa.persistence.projection.ProjectionRecord.Reached;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.internal.HandlerStrategy;
import org.apache.pekko.projection.internal.InternalProjectionState;
import org.apache.pekko.projection.internal.ProjectionContextImpl;
import org.apache.pekko.projection.internal.ProjectionSettings;
import org.apache.pekko.projection.internal.SingleHandlerStrategy;
import org.apache.pekko.projection.scaladsl.Handler;
import scala.Option;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * One run of a projection's stream, from its stored offset to its failure. Pekko runs both kinds as at least once: it
 * passes envelopes to a handler, and then saves an offset. For a view, the handler's changes wait for that offset.
 */
final class Attempt<O, E> extends InternalProjectionState<O, E> {
    private final ActorSystem<?> system;
    private final Writer<O, E> writer;

    /** The last envelope that Pekko has finished. It saves one offset at a time. */
    private volatile E finished;

    /** Claims the projection when the stream starts, and then writes it. */
    private static final class Writer<O, E> {
        private final OffsetStore<O> store;
        private final Definition<O, E> definition;
        private final Supplier<Ownership<O>> claiming;
        private final long commandBytes;
        private volatile Ownership<O> claim;
        private volatile Optional<ViewWriter<O, E>> view;

        Writer(OffsetStore<O> store, Definition<O, E> definition, Supplier<Ownership<O>> claiming, long commandBytes) {
            this.store = store;
            this.definition = definition;
            this.claiming = claiming;
            this.commandBytes = commandBytes;
        }

        boolean beginPaused() {
            claim = claiming.get();
            view = definition.view().map(handler -> new ViewWriter<>(store, claim, handler, this::at, commandBytes));
            return claim.progress().paused();
        }

        private Reached at(E envelope) {
            return store.reached(
                    definition.source().extractOffset(envelope),
                    Optional.of(definition.source().extractCreationTime(envelope)));
        }

        HandlerStrategy handlers() {
            return definition
                    .effects()
                    .orElseGet(() -> new SingleHandlerStrategy<E>(() -> new Handler<E>() {
                        @Override
                        public Future<Done> process(E envelope) {
                            return run(() -> view.orElseThrow().process(envelope));
                        }
                    }));
        }

        Future<Done> save(E envelope) {
            return run(() ->
                    view.ifPresentOrElse(own -> own.finish(envelope), () -> claim.advance(at(envelope), _ -> {})));
        }

        private Future<Done> run(Runnable work) {
            return FutureConverters.asScala(store.apart(() -> {
                work.run();
                return Done.done();
            }));
        }
    }

    private Attempt(Definition<O, E> definition, ActorSystem<?> system, Writer<O, E> writer) {
        super(
                definition.id(),
                definition.source(),
                definition.saving(),
                writer.handlers(),
                definition.observer(),
                ProjectionSettings.apply(system));
        this.system = system;
        this.writer = writer;
    }

    static <O, E> Attempt<O, E> of(
            Definition<O, E> definition, ActorSystem<?> system, OffsetStore<O> store, Supplier<Ownership<O>> claiming) {
        long commandBytes = system.settings().config().getBytes("raft.max-command-size");
        return new Attempt<>(definition, system, new Writer<>(store, definition, claiming, commandBytes));
    }

    @Override
    public LoggingAdapter logger() {
        return system.classicSystem().log();
    }

    @Override
    public ActorSystem<?> system() {
        return system;
    }

    @Override
    public ExecutionContext executionContext() {
        return system.executionContext();
    }

    /** Pekko calls this first. */
    @Override
    public Future<Object> readPaused() {
        return FutureConverters.asScala(writer.store.<Object>apart(writer::beginPaused));
    }

    @Override
    public Future<Option<O>> readOffsets() {
        return FutureConverters.asScala(
                writer.store.apart(() -> OptionConverters.toScala(writer.store.offsetOf(writer.claim.progress()))));
    }

    @Override
    public Future<Done> saveOffsetAndReport(ProjectionId id, ProjectionContextImpl<O, E> context, int envelopes) {
        finished = context.envelope();
        return super.saveOffsetAndReport(id, context, envelopes);
    }

    @Override
    public Future<Done> saveOffset(ProjectionId id, O offset) {
        return writer.save(finished);
    }
}
