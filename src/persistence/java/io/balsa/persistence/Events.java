package io.balsa.persistence;

import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.persistence.Pages.Mode;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests;
import io.balsa.persistence.machine.HistoryRequests.Append;
import io.balsa.persistence.machine.HistoryRequests.DeleteEvents;
import io.balsa.persistence.machine.HistoryRequests.Kind;
import io.balsa.persistence.machine.HistoryRequests.ReadHighest;
import io.balsa.persistence.machine.HistoryRequests.Written;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/** Writes, replays and deletes the events of entities. */
final class Events {
    private final ActorSystem system;
    private final JournalClient client;
    private final Payloads payloads;
    private final Pages pages;
    private final Turns turns = new Turns();

    /** The generation in which the first entity has recovered; see {@link Append}. */
    private final AtomicLong generation = new AtomicLong(HistoryRequests.ANY_GENERATION);

    /** The atomic writes that go into one command. */
    private static final class Batch {
        private final List<Entry> events = new ArrayList<>();

        /** Their places among the writes of the actor. */
        private final List<Integer> places = new ArrayList<>();

        private long bytes;
    }

    Events(ActorSystem system) {
        this.system = system;
        this.client = JournalClient.of(system);
        this.payloads = new Payloads(system);
        this.pages = new Pages(system, Kind.EVENTS);
    }

    /**
     * Stores atomic writes of one entity in their order, and none after one that has failed.
     *
     * @return for each write, why it is rejected. That is only for one that cannot be serialized or is too large,
     *     because the actor goes on as if it had not been made
     */
    CompletionStage<List<Optional<Exception>>> write(List<List<PersistentRepr>> writes) {
        List<Optional<Exception>> rejections = new ArrayList<>(Collections.nCopies(writes.size(), Optional.empty()));
        return turns.take(
                writes.get(0).get(0).persistenceId(),
                () -> payloads.apart(() -> batchesOf(writes, rejections))
                        .thenCompose(batches -> sendInOrder(batches, rejections))
                        .thenApply(all -> rejections));
    }

    private List<Batch> batchesOf(List<List<PersistentRepr>> writes, List<Optional<Exception>> rejections) {
        List<Batch> batches = new ArrayList<>();
        for (int place = 0; place < writes.size(); place++) {
            try {
                add(
                        batches,
                        place,
                        writes.get(place).stream().map(this::entryOf).toList());
            } catch (Exception unserializable) {
                rejections.set(
                        place,
                        Optional.of(
                                Stages.causeOf(unserializable) instanceof Exception cause ? cause : unserializable));
            }
        }
        return batches;
    }

    private CompletionStage<?> sendInOrder(List<Batch> batches, List<Optional<Exception>> rejections) {
        CompletionStage<?> sent = CompletableFuture.completedFuture(null);
        for (Batch batch : batches) {
            sent = sent.thenCompose(before -> send(batch, rejections));
        }
        return sent;
    }

    Entry entryOf(PersistentRepr event) {
        Object value = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
        List<String> tags = event.payload() instanceof Tagged tagged
                ? List.copyOf(CollectionConverters.asJava(tagged.tags()))
                : List.of();
        return new Entry(
                        event.persistenceId(),
                        event.sequenceNr(),
                        event.timestamp() == 0 ? System.currentTimeMillis() : event.timestamp(),
                        event.writerUuid(),
                        event.manifest(),
                        tags,
                        Optional.of(payloads.write(value)),
                        payloads.writeMetadata(event.metadata()))
                .withFittingTexts();
    }

    private void add(List<Batch> batches, int place, List<Entry> write) {
        long bytes = write.stream().mapToLong(Entry::size).sum();
        if (batches.isEmpty() || batches.get(batches.size() - 1).bytes + bytes > client.batchBytes()) {
            batches.add(new Batch());
        }
        Batch last = batches.get(batches.size() - 1);
        last.events.addAll(write);
        last.places.add(place);
        last.bytes += bytes;
    }

    private CompletionStage<Void> send(Batch batch, List<Optional<Exception>> rejections) {
        return append(batch.events).exceptionallyCompose(failure -> {
            if (Stages.causeOf(failure) instanceof RefusedException refused
                    && refused.refusal() == Refusal.TOO_LARGE
                    && batch.places.size() == 1) {
                rejections.set(batch.places.get(0), Optional.of(refused));
                return CompletableFuture.completedFuture(null);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** Stores events in one command. The caller sees to the order of an entity's commands. */
    CompletionStage<Void> append(List<Entry> events) {
        return client.submit(new Append(generation.get(), events))
                .thenAccept(written -> requireStored(written, events.get(0)));
    }

    private static void requireStored(Written written, Entry first) {
        if (!written.stored()) {
            throw new IllegalStateException("event " + first.sequenceNr() + " of " + first.persistenceId()
                    + " was not stored, because the journal's highest sequence number is " + written.highest() + ": "
                    + (written.highest() >= first.sequenceNr()
                            ? "another actor has written with this persistence id. Run each entity only once"
                            : "a restore or forced recovery has lost events. Restart the application"));
        }
    }

    CompletionStage<Long> highest(String persistenceId) {
        return turns.take(persistenceId, () -> client.read(new ReadHighest(persistenceId)))
                .thenApply(highest -> {
                    generation.compareAndSet(HistoryRequests.ANY_GENERATION, highest.generation());
                    return highest.sequenceNr();
                });
    }

    /** Each step takes its own turn, so the entity keeps writing during a long deletion. */
    CompletionStage<Void> delete(String persistenceId, long through) {
        return turns.take(persistenceId, () -> client.submit(new DeleteEvents(persistenceId, through)))
                .thenCompose(step ->
                        step.done() ? CompletableFuture.completedFuture(null) : delete(persistenceId, step.through()));
    }

    CompletionStage<Void> replay(String persistenceId, long from, long to, long max, Consumer<PersistentRepr> actor) {
        return payloads.eachApart(
                        pages.ofEntity(persistenceId, from, to, Mode.CURRENT), stored -> eventOf(stored.entry()))
                .take(max)
                .runForeach(actor::accept, system)
                .thenAccept(done -> {});
    }

    private PersistentRepr eventOf(Entry entry) {
        PersistentRepr event = PersistentRepr.apply(
                        payloads.read(entry.value().orElseThrow()),
                        entry.sequenceNr(),
                        entry.persistenceId(),
                        entry.manifest(),
                        false,
                        ActorRef.noSender(),
                        entry.writer())
                .withTimestamp(entry.timestamp());
        return entry.metadata().map(payloads::read).map(event::withMetadata).orElse(event);
    }
}
