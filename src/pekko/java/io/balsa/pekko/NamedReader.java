package io.balsa.pekko;

import io.balsa.client.ClusterStatus;
import io.balsa.client.Connection;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.threads.QueuedLogger;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import io.balsa.typed.Event;
import io.balsa.typed.EventSubscription;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * An {@link EventSubscription} for a subscriber actor or a stream, which have no loop of their own. It repeats what may
 * succeed later, and tells an orderly end of the client from a failure.
 *
 * @param <E> the type of the events
 */
final class NamedReader<E> {
    /** The time between two attempts. One that the machine refuses is an entry of the log. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = QueuedLogger.of(Balsa.class);

    private final Connection connection;
    private final String name;
    private final EventSubscription<E> events;
    private volatile boolean closed;

    /** The class of the failure that the log has, until events come again. */
    private volatile Class<?> logged = Void.class;

    private volatile CompletionStage<Void> lastConfirmation = CompletableFuture.completedFuture(null);

    /** @throws IllegalArgumentException as {@link TypedClient#events} does */
    NamedReader(TypedClient client, String name, Class<E> type, OptionalLong after) {
        this.connection = client.connection();
        this.name = name;
        this.events = after.isPresent() ? client.events(name, type, after.getAsLong()) : client.events(name, type);
    }

    /** Returns at least one event, however long that takes; or nothing when the reader or its client was closed. */
    CompletionStage<Optional<List<Event<E>>>> next() {
        CompletableFuture<Optional<List<Event<E>>>> result = new CompletableFuture<>();
        read(result, true);
        return result;
    }

    /** @param mayUpgrade false when the cluster has just shown that no upgrade is under way */
    private void read(CompletableFuture<Optional<List<Event<E>>>> result, boolean mayUpgrade) {
        events.next(BalsaStreams.WAIT).whenComplete((some, failure) -> {
            if (failure != null) {
                onFailure(Waits.causeOf(failure), result, mayUpgrade);
            } else if (some.isEmpty()) {
                read(result, true);
            } else {
                logged = Void.class;
                result.complete(Optional.of(some));
            }
        });
    }

    private void onFailure(Throwable failure, CompletableFuture<Optional<List<Event<E>>>> result, boolean mayUpgrade) {
        if (closed || Shutdown.isCauseOf(failure, connection)) {
            result.complete(Optional.empty());
        } else if (failure instanceof UnavailableException && !connection.isClosed()) {
            readLater(result, "the cluster", failure);
        } else if (mayUpgrade && isUnsupported(failure)) {
            isUpgrading().thenAccept(upgrading -> {
                if (upgrading) {
                    readLater(result, "the end of an upgrade", failure);
                } else {
                    read(result, false); // the upgrade may have ended since the refusal
                }
            });
        } else {
            result.completeExceptionally(failure);
        }
    }

    private static boolean isUnsupported(Throwable failure) {
        return failure instanceof RefusedException refused && refused.refusal() == Refusal.UNSUPPORTED;
    }

    /** Also true when the cluster does not answer, and when it is new and one of its nodes has never run. */
    private CompletionStage<Boolean> isUpgrading() {
        return connection
                .runtime()
                .requireNamedMachines()
                .thenCompose(known -> connection.admin().status())
                .thenApply(NamedReader::hasNewerCode)
                .exceptionally(unknown -> true);
    }

    private static boolean hasNewerCode(ClusterStatus status) {
        return status.members().stream()
                .flatMap(member -> member.versions().stream())
                .anyMatch(version -> version.played() < version.newest());
    }

    private void readLater(CompletableFuture<Optional<List<Event<E>>>> result, String what, Throwable failure) {
        if (logged != failure.getClass()) {
            logged = failure.getClass();
            LOG.warn("the reader \"{}\" waits for {}: {}", name, what, failure.getMessage());
        }
        connection.runtime().stageForProgram(TimerThread.pause(PAUSE)).thenRun(() -> read(result, true));
    }

    void confirm(long position) {
        lastConfirmation = events.confirm(position);
    }

    /** Ends the subscription. The stage completes when the last confirmation is stored or has failed. */
    CompletionStage<Void> close() {
        closed = true;
        events.close();
        return lastConfirmation;
    }
}
