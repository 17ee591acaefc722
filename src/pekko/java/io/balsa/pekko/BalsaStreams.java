package io.balsa.pekko;

import io.balsa.Applied;
import io.balsa.client.BalsaClient;
import io.balsa.client.ConnectionSource;
import io.balsa.client.LogSubscription;
import io.balsa.model.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.FlowWithContext;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * A source, flows and a sink for Pekko Streams. The cluster is a {@link Balsa} or any {@link BalsaClient}, also that of
 * a named machine. In Scala, add {@code .asScala}.
 */
public final class BalsaStreams {
    /** How long one call waits for entries. Another one follows. */
    static final Duration WAIT = Duration.ofMinutes(1);

    private BalsaStreams() {}

    /**
     * Returns the entries of a {@link LogSubscription}. The source never completes, and fails as {@link
     * LogSubscription#next} does.
     *
     * @param from index of the first entry, from 1 on; the source waits for one that is not committed yet
     */
    public static Source<LogEntry, NotUsed> entries(ConnectionSource cluster, long from) {
        checkIndex(from);
        // Whatever the stream around it does: a restart would repeat entries, and resuming would hide a gap.
        return Source.unfoldResourceAsync(
                        () -> CompletableFuture.completedFuture(client(cluster).subscribe(from)),
                        BalsaStreams::read,
                        BalsaStreams::close)
                .addAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider()))
                .mapConcat(entries -> entries);
    }

    /**
     * Applies each command exactly once, and emits the results in the order of the commands. A command that fails as
     * those of {@link BalsaClient} do fails the stream, unless its supervision strategy resumes.
     *
     * @param maxInFlight how many commands may wait for their answer, at least 1. With more than 1, a lost message or a
     *     change of the leader can change the order in which they are applied
     */
    public static Flow<byte[], Applied, NotUsed> flow(ConnectionSource cluster, int maxInFlight) {
        return Flow.<byte[]>create().mapAsync(checkInFlight(maxInFlight), client(cluster)::submit);
    }

    /** The same as {@link #flow}, with a context for each command, such as an offset to commit. */
    public static <C> FlowWithContext<byte[], C, Applied, C, NotUsed> flowWithContext(
            ConnectionSource cluster, int maxInFlight) {
        return FlowWithContext.<byte[], C>create().mapAsync(checkInFlight(maxInFlight), client(cluster)::submit);
    }

    /**
     * The same as {@link #flow}. The materialized stage completes when all commands are applied, or with the failure.
     */
    public static Sink<byte[], CompletionStage<Done>> sink(ConnectionSource cluster, int maxInFlight) {
        return flow(cluster, maxInFlight).toMat(Sink.ignore(), Keep.right());
    }

    private static BalsaClient client(ConnectionSource cluster) {
        return cluster instanceof BalsaClient client ? client : cluster.connection();
    }

    /** Passes a failure on as it is: {@code thenApply} would wrap it, and {@code recover} would not match it. */
    private static CompletionStage<Optional<List<LogEntry>>> read(LogSubscription log) {
        CompletableFuture<Optional<List<LogEntry>>> next = new CompletableFuture<>();
        log.next(WAIT)
                .handle((entries, failure) ->
                        failure == null ? next.complete(Optional.of(entries)) : next.completeExceptionally(failure));
        return next;
    }

    private static CompletionStage<Done> close(LogSubscription log) {
        log.close();
        return CompletableFuture.completedFuture(Done.done());
    }

    static void checkIndex(long from) {
        if (from < 1) {
            throw new IllegalArgumentException("the log has no index " + from + ": its first entry has index 1");
        }
    }

    private static int checkInFlight(int maxInFlight) {
        if (maxInFlight < 1) {
            throw new IllegalArgumentException("maxInFlight is " + maxInFlight + ": use at least 1");
        }
        return maxInFlight;
    }
}
