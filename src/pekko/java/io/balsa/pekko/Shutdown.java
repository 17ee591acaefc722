package io.balsa.pekko;

import io.balsa.client.Connection;
import io.balsa.client.UnavailableException;
import io.balsa.threads.Waits;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.stream.KillSwitch;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Source;

/** Keeps an orderly shutdown, of the client or of the actor system, from being an error for subscribers and streams. */
final class Shutdown {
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
}
