package io.balsa.persistence;

import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.persistence.machine.EventRow;
import io.balsa.persistence.machine.HistoryRequests;
import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.AppendAll;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import io.balsa.persistence.machine.HistoryRequests.Rows;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.ImportRequests.IsClosed;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.FindSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Found;
import io.balsa.persistence.machine.SnapshotRequests.Recover;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The requests of an actor system for the events of entities. Until a cluster has left the format level of 1.3.0, it
 * runs version 1 of the state machine, which gets the requests of that version.
 */
final class EventRequests {
    /** How long version 1 is assumed after a refusal. */
    private static final Duration RECHECK = Duration.ofSeconds(5);

    /** The bytes of a command that several entities share. */
    private static final int SHARED_BYTES = 48 * 1024;

    private final JournalClient client;
    private final WriteBatches batches;
    private final Turns turns = new Turns();
    private final EarlyPages afterSnapshot = new EarlyPages();
    private final EarlyPages forReplay = new EarlyPages();

    /** The generation in which the first entity has recovered; see {@link AppendAll}. */
    private final AtomicLong generation = new AtomicLong(HistoryRequests.ANY_GENERATION);

    private volatile boolean hasVersion2;
    private volatile long version1Until = System.nanoTime();

    EventRequests(JournalClient client) {
        this.client = client;
        this.batches = new WriteBatches(
                writes -> client.submit(new AppendAll(generation.get(), writes)),
                Math.min(SHARED_BYTES, client.batchBytes()));
    }

    /** Runs a change of an entity's events after its earlier requests, and before its next recovery. */
    <T> CompletionStage<T> change(String persistenceId, Supplier<CompletionStage<T>> change) {
        return turns.take(persistenceId, () -> {
            afterSnapshot.drop(persistenceId);
            return change.get();
        });
    }

    /**
     * Call it only within a {@link #change}. Only a query tries version 2, because a command that version 1 refuses
     * would stay in the log.
     */
    CompletionStage<Written> append(Write write, long bytes) {
        if (hasVersion2) {
            return batches.add(write, bytes);
        }
        Supplier<CompletionStage<Written>> first = () -> client.submit(new Append(generation.get(), write.events()));
        return either(() -> client.read(new IsClosed()), () -> CompletableFuture.completedFuture(false))
                .thenCompose(_ -> hasVersion2 ? batches.add(write, bytes) : first.get());
    }

    /** Finds the snapshot with which a recovery begins. The answer also serves the recovery's next two requests. */
    CompletionStage<Optional<Found>> snapshot(Criteria criteria) {
        String id = criteria.persistenceId();
        return either(
                () -> turns.take(
                        id,
                        () -> client.read(new Recover(criteria)).thenApply(both -> {
                            afterSnapshot.drop(id);
                            both.events().ifPresent(page -> afterSnapshot.put(id, both.after(), page));
                            return both.snapshot();
                        })),
                () -> client.read(new FindSnapshot(criteria)));
    }

    /** Reads the highest sequence number, and with it the first events that the recovery will replay. */
    CompletionStage<Long> highest(String persistenceId, long after) {
        return turns.take(persistenceId, () -> first(afterSnapshot, persistenceId, after, Long.MAX_VALUE))
                .thenApply(page -> {
                    if (page.isErased()) {
                        throw new IllegalStateException(persistenceId + " was erased after its snapshot " + after
                                + ": recover it again. If another plug-in has that snapshot, delete it there");
                    }
                    generation.compareAndSet(HistoryRequests.ANY_GENERATION, page.generation());
                    forReplay.drop(persistenceId);
                    if (page.newest() > 0) {
                        forReplay.put(persistenceId, after, page);
                    }
                    return page.newest();
                });
    }

    ReplayPages replay(String persistenceId, long after, long through) {
        CompletionStage<Rows> first = first(forReplay, persistenceId, after, through);
        return new ReplayPages(persistenceId, through, first, read -> page(read, Duration.ZERO));
    }

    private CompletionStage<Rows> first(EarlyPages early, String persistenceId, long after, long through) {
        return early.take(persistenceId, after)
                .<CompletionStage<Rows>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> page(new ReadEvents(persistenceId, after, through), Duration.ZERO));
    }

    /** @param wait how long to wait for an event; zero for a plain read */
    CompletionStage<Rows> page(ReadEvents read, Duration wait) {
        ReadEntity old = new ReadEntity(Kind.EVENTS, read.persistenceId(), read.after(), read.through());
        return either(() -> client.ask(read, wait), () -> client.ask(old, wait).thenCompose(page -> rowsOf(page, old)));
    }

    private CompletionStage<Rows> rowsOf(Entries page, ReadEntity read) {
        List<byte[]> rows = page.items().stream().map(EventRow::bytesOf).toList();
        return client.read(new ReadHighest(read.persistenceId()))
                .thenApply(highest -> new Rows(rows, page.reached(), page.newest(), highest.generation(), false));
    }

    private <T> CompletionStage<T> either(Supplier<CompletionStage<T>> newest, Supplier<CompletionStage<T>> first) {
        if (!hasVersion2 && System.nanoTime() - version1Until < 0) {
            return first.get();
        }
        CompletionStage<T> answered = newest.get().thenApply(answer -> {
            hasVersion2 = true;
            return answer;
        });
        return answered.exceptionallyCompose(failure -> {
            if (Stages.causeOf(failure) instanceof RefusedException refused
                    && refused.refusal() == Refusal.UNSUPPORTED) {
                hasVersion2 = false; // a forced recovery may have lost the upgrade
                version1Until = System.nanoTime() + RECHECK.toNanos();
                return first.get();
            }
            return CompletableFuture.failedFuture(failure);
        });
    }
}
