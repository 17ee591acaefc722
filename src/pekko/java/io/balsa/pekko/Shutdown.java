package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.Timers;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.ReaderInstance;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Source;

/** Keeps an orderly shutdown, of the client or of the actor system, from being an error for subscribers and streams. */
final class Shutdown {
    private static final Duration WHEN_TERMINATED = Duration.ofSeconds(3);
    private static final Duration BEFORE_END_OF_PHASE = Duration.ofSeconds(1);

    private Shutdown() {}

    /** Returns whether a subscription has failed only because the program has closed its node or connection. */
    static boolean isCauseOf(Throwable failure, Connection connection) {
        return Waits.causeOf(failure) instanceof UnavailableException
                && connection.runtime().isClosedInOrder();
    }

    /** Returns a source that completes before its actor system terminates, which would abort it. */
    static <T> Source<T, NotUsed> completes(Source<T, ?> source, Connection connection) {
        return Source.fromMaterializer((materializer, attributes) -> source.viaMat(
                                KillSwitches.<T>single(), Keep.right())
                        .watchTermination((kill, ended) -> register(materializer.system(), connection, kill, ended)))
                .mapMaterializedValue(registered -> NotUsed.getInstance());
    }

    private static NotUsed register(
            ActorSystem system, Connection connection, KillSwitch kill, CompletionStage<Done> ended) {
        Cancellable task = CoordinatedShutdown.get(system)
                .addCancellableTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "end-balsa-source", () -> {
                    end(kill, connection);
                    return ended.exceptionally(failure -> Done.done());
                });
        ended.whenComplete((done, failure) -> task.cancel());
        return NotUsed.getInstance();
    }

    /** A node that fails shuts its application down, and a stream without demand has not noticed the failure yet. */
    private static void end(KillSwitch kill, Connection connection) {
        if (connection.isClosed() && !connection.runtime().isClosedInOrder()) {
            kill.abort(new UnavailableException(connection.runtime().closedReason()));
        } else {
            kill.shutdown();
        }
    }

    /** Lets a reader leave its election while the connection is still open, so that its successor need not wait. */
    static <E> ReaderInstance<E> handsOver(
            ReaderInstance<E> reader, ClassicActorSystemProvider system, Connection connection) {
        Cancellable task = CoordinatedShutdown.get(system)
                .addCancellableTask(
                        CoordinatedShutdown.PhaseClusterShutdown(),
                        "hand-over-balsa-reader",
                        () -> connection.isClosed()
                                ? CompletableFuture.completedFuture(Done.done())
                                : handOver(
                                        reader,
                                        CoordinatedShutdown.get(system),
                                        connection.runtime().timers()));
        reader.whenClosed().thenRun(task::cancel);
        return reader;
    }

    /** A coordinated shutdown gives the handler the time of its phase. A call of {@code terminate} asks for no wait. */
    private static CompletionStage<Done> handOver(
            ReaderInstance<?> reader, CoordinatedShutdown shutdown, Timers timers) {
        boolean isAbrupt =
                shutdown.getShutdownReason().equals(Optional.of(CoordinatedShutdown.actorSystemTerminateReason()));
        Duration phase = Duration.ofNanos(
                shutdown.timeout(CoordinatedShutdown.PhaseClusterShutdown()).toNanos());
        CompletionStage<?> left = isAbrupt ? reader.closeAbruptly() : reader.closeWhenDrained();
        return timers.completeAfter(
                left.thenApply(done -> Done.done()).toCompletableFuture(),
                Done.done(),
                isAbrupt ? WHEN_TERMINATED : phase.minus(BEFORE_END_OF_PHASE));
    }
}
