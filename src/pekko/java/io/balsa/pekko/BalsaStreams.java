package io.balsa.pekko;

import io.balsa.Applied;
import io.balsa.client.ConnectionSource;
import io.balsa.client.EntryReader;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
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
 * A source, flows and a sink for Pekko Streams. The cluster is a {@link Balsa}, a {@link io.balsa.Raft} or a {@link
 * io.balsa.client.Connection}. In Scala, add {@code .asScala}.
 */
public final class BalsaStreams {
    private BalsaStreams() {}

    /**
     * Returns the committed entries, each once and in order. The source goes on when leaders change or nodes fail, and
     * never completes. It reads at most {@code raft.subscription.window} ahead of the demand.
     *
     * <p>These are the entries of the log, not their effects. A command that a client has repeated may stand in two
     * entries although it was applied once, and a command of an expired session was not applied at all.
     *
     * <p>The source fails with a {@link io.balsa.client.LogGapException} when a snapshot has replaced the next entry,
     * and with an {@link io.balsa.client.UnavailableException} when no node answers at its start or the client is
     * closed.
     *
     * @param from index of the first entry, from 1 on; the source waits for one that is not committed yet
     */
    public static Source<LogEntry, NotUsed> entries(ConnectionSource cluster, long from) {
        checkIndex(from);
        // Whatever the stream around it does: a restart would repeat entries, and resuming would hide a gap.
        return Source.unfoldResourceAsync(
                        () -> CompletableFuture.completedFuture(EntryReader.open(cluster, from)),
                        BalsaStreams::read,
                        BalsaStreams::close)
                .addAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider()))
                .mapConcat(entries -> entries);
    }

    /**
     * Applies each command exactly once, and emits the results in the order of the commands. A command that fails as
     * those of {@link io.balsa.Raft} do fails the stream, unless its supervision strategy resumes.
     *
     * @param maxInFlight how many commands may wait for their answer, at least 1. With more than 1, a lost message or a
     *     change of the leader can change the order in which they are applied
     */
    public static Flow<byte[], Applied, NotUsed> flow(ConnectionSource cluster, int maxInFlight) {
        return Flow.<byte[]>create().mapAsync(checkInFlight(maxInFlight), cluster.connection()::submit);
    }

    /** The same as {@link #flow}, with a context for each command, such as an offset to commit. */
    public static <C> FlowWithContext<byte[], C, Applied, C, NotUsed> flowWithContext(
            ConnectionSource cluster, int maxInFlight) {
        return FlowWithContext.<byte[], C>create().mapAsync(checkInFlight(maxInFlight), cluster.connection()::submit);
    }

    /**
     * The same as {@link #flow}. The materialized stage completes when all commands are applied, or with the failure.
     */
    public static Sink<byte[], CompletionStage<Done>> sink(ConnectionSource cluster, int maxInFlight) {
        return flow(cluster, maxInFlight).toMat(Sink.ignore(), Keep.right());
    }

    /** Passes a failure on as it is: {@code thenApply} would wrap it, and {@code recover} would not match it. */
    private static CompletionStage<Optional<Entries>> read(EntryReader reader) {
        CompletableFuture<Optional<Entries>> next = new CompletableFuture<>();
        reader.read()
                .handle((entries, failure) ->
                        failure == null ? next.complete(Optional.of(entries)) : next.completeExceptionally(failure));
        return next;
    }

    private static CompletionStage<Done> close(EntryReader reader) {
        reader.close();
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
