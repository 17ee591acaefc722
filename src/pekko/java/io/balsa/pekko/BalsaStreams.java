package io.balsa.pekko;

import io.balsa.Applied;
import io.balsa.client.BalsaClient;
import io.balsa.client.Connection;
import io.balsa.client.ConnectionSource;
import io.balsa.client.LogSubscription;
import io.balsa.coordination.ReaderInstance;
import io.balsa.coordination.ReaderInstance.Start;
import io.balsa.model.LogEntry;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import io.balsa.typed.TypedClient;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.FlowWithContext;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Sources, flows and a sink for Pekko Streams. The cluster is a {@link Balsa} or any {@link BalsaClient}, including
 * that of a named state machine. In Scala, add {@code .asScala}.
 */
public final class BalsaStreams {
    /** How long one call waits for entries. Another one follows. */
    static final Duration WAIT = Duration.ofMinutes(1);

    private BalsaStreams() {}

    /**
     * Returns the commands that {@link SubscribeToCommands} describes, from the oldest that the cluster still has. They
     * need no confirmation. The source completes when the node, the connection or the actor system shuts down
     * gracefully, and fails where a subscriber would get a failure.
     *
     * @throws IllegalArgumentException when no command can have this type
     */
    public static <C> Source<CommittedCommand<C>, NotUsed> commands(ConnectionSource cluster, Class<C> type) {
        return commands(TypedClient.of(client(cluster)), type);
    }

    /** Like {@link #commands(ConnectionSource, Class)}, but {@linkplain SubscribeToCommands#after(String) resumes}. */
    public static <C> Source<CommittedCommand<C>, NotUsed> commands(
            ConnectionSource cluster, Class<C> type, String bookmark) {
        return commands(TypedClient.of(client(cluster)), type, bookmark);
    }

    /** Like {@link #commands(ConnectionSource, Class)}, but for a set of shards, or with other codecs. */
    public static <C> Source<CommittedCommand<C>, NotUsed> commands(TypedClient machine, Class<C> type) {
        return CommandSource.of(machine, type, CommandSource.OLDEST);
    }

    /** Like {@link #commands(ConnectionSource, Class, String)}, but for a set of shards, or with other codecs. */
    public static <C> Source<CommittedCommand<C>, NotUsed> commands(
            TypedClient machine, Class<C> type, String bookmark) {
        return CommandSource.of(machine, type, CommandSource.parse(bookmark));
    }

    /**
     * Returns the events of {@link TypedClient#events(String, Class)}. Confirm each when it is handled, and in order,
     * because a confirmation includes all earlier events. Therefore, let a failure end the stream, and do not resume
     * it. Of several streams of one reader, only one is active, as with an {@link io.balsa.coordination.EventReader}.
     * A stream that is cancelled stays the active one until its events are confirmed, for up to 30 seconds.
     *
     * <p>The source waits through outages, for a cluster that has not started, and for an upgrade that is in progress.
     * It completes when the node, the connection or the actor system shuts down gracefully. Otherwise it fails as
     * {@link io.balsa.typed.EventSubscription#next} does.
     */
    public static <E> Source<EventDelivery<E>, NotUsed> events(TypedClient machine, String reader, Class<E> type) {
        return deliveries(machine, reader, type, () -> Start.CONFIRMED);
    }

    /**
     * Like {@link #events(TypedClient, String, Class)}, but for a reader that stores a bare position, and has only one
     * instance. Prefer {@link #events(TypedClient, String, Class, Supplier)}.
     *
     * @param after the position of the last event that it has handled; 0 before the first
     */
    public static <E> Source<EventDelivery<E>, NotUsed> events(
            TypedClient machine, String reader, Class<E> type, long after) {
        return deliveries(machine, reader, type, () -> Start.after(after));
    }

    /**
     * Like {@link #events(TypedClient, String, Class)}, but for a reader that stores each event's bookmark with its
     * results.
     *
     * @param stored fetches the committed bookmark; "0" before the first. It is called whenever this stream becomes
     *     active, and about once a second while events arrive, because the cluster keeps all events after its result.
     *     It runs beside the stream, and must neither block nor change anything
     */
    public static <E> Source<EventDelivery<E>, NotUsed> events(
            TypedClient machine, String reader, Class<E> type, Supplier<? extends CompletionStage<String>> stored) {
        Start from = new Start.Stored(Objects.requireNonNull(stored, "stored"));
        return deliveries(machine, reader, type, () -> from);
    }

    private static <E> Source<EventDelivery<E>, NotUsed> deliveries(
            TypedClient machine, String reader, Class<E> type, Supplier<Start> start) {
        Connection connection = machine.connection();
        Supplier<ReaderInstance<E>> open =
                () -> new ReaderInstance<>(machine, reader, type, start.get(), new Log(Balsa.class));
        return Source.<EventDelivery<E>, Object>fromMaterializer((materializer, attributes) -> {
                    ReaderInstance<E> own = Shutdown.handsOver(open.get(), materializer.system(), connection);
                    return deliveries(own, connection);
                })
                .mapMaterializedValue(later -> NotUsed.getInstance());
    }

    /** The source reads ahead into a buffer. Only the events that have left it can still be confirmed at its end. */
    private static <E> Source<EventDelivery<E>, Object> deliveries(ReaderInstance<E> reader, Connection connection) {
        AtomicReference<Bookmarks> delivered = new AtomicReference<>(Bookmarks.CONFIRMED);
        return elements(connection, () -> reader, BalsaStreams::nextDelivery, ReaderInstance::closeWhenDrained)
                .map(delivery -> {
                    delivered.set(delivery.event().bookmarks());
                    return delivery;
                })
                .watchTermination((none, ended) -> ended.handle((done, failure) ->
                        failure == null ? reader.closeAfter(delivered.get()) : reader.closeAbruptly()));
    }

    private static <E> CompletionStage<Optional<EventDelivery<E>>> nextDelivery(ReaderInstance<E> reader) {
        return reader.next().thenApply(next -> next.map(event -> EventDelivery.of(event, () -> reader.confirm(event))));
    }

    /**
     * Returns the entries of a {@link LogSubscription}. The source completes when the node, the connection or the actor
     * system shuts down gracefully. Otherwise it fails as {@link LogSubscription#next} does.
     *
     * @param from index of the first entry, starting at 1; the source waits for one that is not committed yet
     */
    public static Source<LogEntry, NotUsed> entries(ConnectionSource cluster, long from) {
        checkIndex(from);
        Connection connection = cluster.connection();
        return elements(
                        connection,
                        () -> client(cluster).subscribe(from),
                        log -> read(log, connection),
                        LogSubscription::close)
                .mapConcat(block -> block);
    }

    /** Returns a source of the elements that a subscription reads. */
    private static <S, T> Source<T, NotUsed> elements(
            Connection connection,
            Supplier<S> open,
            Function<S, CompletionStage<Optional<T>>> read,
            Consumer<S> close) {
        return stopping(resource(open, read, close).map(StatusReply::getValue), connection);
    }

    /**
     * Returns the results of a subscription's reads. A failure is the last element, because the failure of a stream
     * would overtake the elements that were read ahead, and a gap would not name them.
     */
    static <S, T> Source<StatusReply<T>, NotUsed> resource(
            Supplier<S> open, Function<S, CompletionStage<Optional<T>>> read, Consumer<S> close) {
        return Source.unfoldResourceAsync(
                () -> CompletableFuture.completedFuture(new Opened<>(open.get(), new AtomicBoolean())),
                opened -> opened.next(read),
                opened -> {
                    close.accept(opened.subscription());
                    return CompletableFuture.completedFuture(Done.done());
                });
    }

    private record Opened<S>(S subscription, AtomicBoolean hasFailed) {
        <T> CompletionStage<Optional<StatusReply<T>>> next(Function<S, CompletionStage<Optional<T>>> read) {
            if (hasFailed.get()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return read.apply(subscription).handle((element, failure) -> {
                hasFailed.set(failure != null);
                return failure == null
                        ? element.map(StatusReply::success)
                        : Optional.of(StatusReply.error(Waits.causeOf(failure)));
            });
        }
    }

    /** Returns a source that ends at its first failure, and completes when the actor system shuts down. */
    static <T> Source<T, NotUsed> stopping(Source<T, NotUsed> elements, Connection connection) {
        // Whatever the stream around it does: a restart would repeat elements, and resuming would hide a gap.
        return Shutdown.completes(
                elements.addAttributes(ActorAttributes.withSupervisionStrategy(Supervision.getStoppingDecider())),
                connection);
    }

    /**
     * Applies each command exactly once, and emits the results in the order of the commands. A command that fails with
     * one of the exceptions of {@link BalsaClient} fails the stream, unless its supervision strategy resumes.
     *
     * @param maxInFlight how many commands may wait for their answer, at least 1. They are applied in their order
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

    private static CompletionStage<Optional<List<LogEntry>>> read(LogSubscription log, Connection connection) {
        return log.next(WAIT)
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> Shutdown.isCauseOf(failure, connection)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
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
