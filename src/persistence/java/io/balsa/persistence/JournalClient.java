package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.client.Connection;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.machine.HistoryRequests;
import io.balsa.persistence.machine.ImportRequests.IsClosed;
import io.balsa.persistence.machine.JournalMachine;
import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.TypedClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.event.LoggingAdapter;

/**
 * The way from the plug-ins of one actor system to the state machine, through the extension {@link Balsa}. No request
 * throws. Their stages complete on Balsa's thread for callbacks, where no serializer may run.
 */
final class JournalClient implements Extension {
    private static final Id ID = new Id();

    /** The most bytes that a command takes if it could be split, so that other commands need not wait long. */
    private static final int LARGEST_BATCH = 256 * 1024;

    private static final String NOT_STARTED = "The journal has not answered yet: {}. If that lasts, check that a"
            + " majority is up, and that every node runs with raft.machines.journal = \"{}\"{}";

    private final AtomicBoolean isFirstOutcome = new AtomicBoolean(true);
    private final LoggingAdapter log;
    private final boolean namesACluster;
    private final boolean isOnlyAClient;
    private final Connection connection;
    private final TypedClient machine;
    private final int batchBytes;
    private final EventRequests events;

    private static final class Id extends AbstractExtensionId<JournalClient> {
        @Override
        public JournalClient createExtension(ExtendedActorSystem system) {
            return new JournalClient(system);
        }
    }

    private JournalClient(ExtendedActorSystem system) {
        Config config = system.settings().config();
        log = system.log();
        connection = Balsa.get(system).connection();
        namesACluster = config.hasPath("raft.cluster-id");
        isOnlyAClient = !mayBeMember(config);
        machine = JournalMachine.client(connection);
        batchBytes = (int) Math.min(LARGEST_BATCH, config.getBytes("raft.max-command-size") / 4);
        events = new EventRequests(this);
    }

    /** Returns whether the process may be one of the nodes of a cluster. */
    static boolean mayBeMember(Config config) {
        return config.hasPath("raft.node-id")
                || !config.getString("raft.discovery.address").isEmpty();
    }

    static JournalClient of(ClassicActorSystemProvider system) {
        return ID.get(system);
    }

    EventRequests events() {
        return events;
    }

    /** Returns the size of a batch of events, or of a part of a snapshot, which certainly fits into a command. */
    int batchBytes() {
        return batchBytes;
    }

    <R> CompletionStage<R> submit(Command<R> command) {
        return request(() -> machine.submit(command));
    }

    <R> CompletionStage<R> read(Query<R> query) {
        return request(() -> machine.read(query)).exceptionallyCompose(this::explained);
    }

    /** @param wait how long the query waits for its condition; zero for a plain read */
    <R> CompletionStage<R> ask(Query<R> query, Duration wait) {
        return wait.isZero()
                ? read(query)
                : request(() -> machine.await(query, wait)).exceptionallyCompose(this::explained);
    }

    private <R> CompletionStage<R> explained(Throwable failure) {
        if (Stages.causeOf(failure) instanceof RefusedException refused && refused.refusal() == Refusal.FAILED_QUERY) {
            return request(() -> machine.read(new IsClosed()))
                    .exceptionally(unknown -> false)
                    .thenCompose(isClosed -> CompletableFuture.failedFuture(
                            isClosed ? new IllegalStateException(HistoryRequests.IMPORT_IS_OPEN) : failure));
        }
        return CompletableFuture.failedFuture(failure);
    }

    private <R> CompletionStage<R> request(Supplier<CompletionStage<R>> send) {
        try {
            return isFirstOutcome.get() ? send.get().whenComplete(this::onFirstOutcome) : send.get();
        } catch (IllegalArgumentException | IllegalStateException unsent) {
            return CompletableFuture.failedFuture(unsent);
        }
    }

    /** The client cannot tell a node that is not set up from one that is busy or down, so its error may mislead. */
    private void onFirstOutcome(Object reply, Throwable failure) {
        if (isFirstOutcome.getAndSet(false) && failure != null && namesACluster && !connection.isClosed()) {
            log.warning(
                    NOT_STARTED,
                    Stages.causeOf(failure).getMessage(),
                    JournalMachine.class.getName(),
                    isOnlyAClient ? ". This process has no raft.node-id, so it is only a client" : "");
        }
    }

    /** Returns whether a query has failed for an outage, so that a later one may succeed. */
    boolean isOutage(Throwable failure) {
        Throwable cause = Stages.causeOf(failure);
        return (cause instanceof UnavailableException || cause instanceof OutcomeUnknownException)
                && !connection.isClosed();
    }
}
