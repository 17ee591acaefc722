package io.balsa.persistence;

import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.EventRow;
import io.balsa.persistence.machine.HistoryRequests;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Write;
import io.balsa.persistence.machine.HistoryRequests.Written;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.PersistentRepr;

/** Writes, replays and deletes the events of entities. */
final class Events {
    private final JournalClient client;
    private final EventRequests requests;
    private final Payloads payloads;
    private final Rejections rejected = new Rejections();

    /** The atomic writes of one actor that are stored together. */
    private static final class Batch {
        private final List<Entry> events = new ArrayList<>();

        /** Their places among the writes of the actor. */
        private final List<Integer> places = new ArrayList<>();

        private long bytes;
    }

    Events(ActorSystem system) {
        this.client = JournalClient.of(system);
        this.requests = client.events();
        this.payloads = new Payloads(system);
    }

    /**
     * Stores atomic writes of one entity in their order, and none after one that has failed.
     *
     * @return for each write, why it is rejected. That is only for one that cannot be serialized or is too large,
     *     because the actor goes on as if it had not been made
     */
    CompletionStage<List<Optional<Exception>>> write(List<List<PersistentRepr>> writes) {
        List<Optional<Exception>> rejections = new ArrayList<>(Collections.nCopies(writes.size(), Optional.empty()));
        PersistentRepr first = writes.getFirst().getFirst();
        return requests.change(
                first.persistenceId(),
                () -> payloads.apart(() -> sendInOrder(first, batchesOf(writes, rejections), rejections))
                        .thenCompose(sent -> sent)
                        .thenApply(lastStored -> {
                            if (rejections.getLast().isPresent()) {
                                rejected.note(first, lastStored);
                            }
                            return rejections;
                        }));
    }

    private List<Batch> batchesOf(List<List<PersistentRepr>> writes, List<Optional<Exception>> rejections) {
        List<Batch> batches = new ArrayList<>();
        for (int place = 0; place < writes.size(); place++) {
            try {
                add(batches, place, writes.get(place));
            } catch (Exception unserializable) {
                rejections.set(
                        place,
                        Optional.of(
                                Stages.causeOf(unserializable) instanceof Exception cause ? cause : unserializable));
            }
        }
        return batches;
    }

    private void add(List<Batch> batches, int place, List<PersistentRepr> write) {
        List<Entry> entries = new ArrayList<>(write.size());
        long bytes = 0;
        for (PersistentRepr event : write) {
            long time = event.timestamp() == 0 ? System.currentTimeMillis() : event.timestamp();
            entries.add(payloads.entryOf(event, time));
            bytes += entries.getLast().size();
        }
        if (batches.isEmpty() || batches.getLast().bytes + bytes > client.batchBytes()) {
            batches.add(new Batch());
        }
        Batch last = batches.getLast();
        last.events.addAll(entries);
        last.places.add(place);
        last.bytes += bytes;
    }

    /** Returns the number of the last event that the actor then knows to be stored. */
    private CompletionStage<Long> sendInOrder(
            PersistentRepr first, List<Batch> batches, List<Optional<Exception>> rejections) {
        CompletionStage<Long> sent = CompletableFuture.completedFuture(rejected.takeStoredBefore(first));
        for (Batch batch : batches) {
            sent = sent.thenCompose(after -> send(after, batch, rejections));
        }
        return sent;
    }

    private CompletionStage<Long> send(long after, Batch batch, List<Optional<Exception>> rejections) {
        Write write = new Write(after, batch.events);
        return requests.append(write, batch.bytes)
                .thenApply(written -> lastOf(write, written))
                .exceptionallyCompose(failure -> {
                    if (Stages.causeOf(failure) instanceof RefusedException refused
                            && refused.refusal() == Refusal.TOO_LARGE
                            && batch.places.size() == 1) {
                        rejections.set(batch.places.getFirst(), Optional.of(refused));
                        return CompletableFuture.completedFuture(after);
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    private static long lastOf(Write write, Written written) {
        if (written.equals(Written.CLOSED)) {
            throw new IllegalStateException(HistoryRequests.IMPORT_IS_OPEN);
        } else if (!written.stored()) {
            throw new IllegalStateException("event " + write.events().getFirst().sequenceNr() + " of "
                    + write.persistenceId() + " was not stored, because the journal's highest sequence number is "
                    + written.highest() + ": "
                    + (written.highest() > write.after()
                            ? "another actor has written with this persistence id, or the entity was erased. Run each"
                                    + " entity only once"
                            : "a restore or forced recovery has lost events. Restart the application"));
        }
        return write.events().getLast().sequenceNr();
    }

    /** @param after the sequence number after which the replay will begin */
    CompletionStage<Long> highest(String persistenceId, long after) {
        return requests.highest(persistenceId, after);
    }

    /** Each step takes its own turn, so the entity keeps writing during a long deletion. */
    CompletionStage<Void> delete(String persistenceId, long through) {
        return requests.change(persistenceId, () -> client.submit(new DeleteEvents(persistenceId, through)))
                .thenCompose(step ->
                        step.done() ? CompletableFuture.completedFuture(null) : delete(persistenceId, step.through()));
    }

    CompletionStage<Void> replay(String persistenceId, long from, long to, long max, Consumer<PersistentRepr> actor) {
        ReplayPages pages = requests.replay(persistenceId, Math.max(1, from) - 1, to);
        return payloads.apart(() -> {
            for (long left = max; left > 0 && pages.hasNext(); ) {
                List<byte[]> rows = pages.next();
                deliver(rows.subList(0, (int) Math.min(left, rows.size())), to, actor);
                left -= rows.size();
            }
            return null;
        });
    }

    private void deliver(List<byte[]> rows, long to, Consumer<PersistentRepr> actor) {
        for (byte[] row : rows) {
            Entry entry = EventRow.of(row).stored().entry();
            if (entry.sequenceNr() > to) {
                return;
            }
            actor.accept(payloads.eventOf(entry));
        }
    }
}
