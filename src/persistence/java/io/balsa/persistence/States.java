package io.balsa.persistence;

import io.balsa.persistence.Pages.Mode;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests;
import io.balsa.persistence.machine.HistoryRequests.Entries;
import io.balsa.persistence.machine.HistoryRequests.PutState;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.HistoryRequests.Written;
import io.balsa.persistence.machine.Inspection.Kind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;

/** Reads, replaces and deletes the durable states of entities, and streams their changes. */
final class States {
    private final JournalClient client;
    private final Payloads payloads;
    private final Pages pages;
    private final Turns turns = new Turns();

    /** Completes all stages, which keeps the application's callbacks off the thread that ends all writes. */
    private final Executor dispatcher;

    States(ActorSystem system) {
        this.client = JournalClient.of(system);
        this.payloads = new Payloads(system);
        this.pages = new Pages(system, Kind.STATES);
        this.dispatcher = system.dispatcher();
    }

    /** A deleted state has no value, and the revision of its deletion. */
    CompletionStage<GetObjectResult<Object>> get(String persistenceId) {
        ReadEntity read = new ReadEntity(Kind.STATES, persistenceId, 0, Long.MAX_VALUE);
        return turns.take(persistenceId, () -> client.read(read))
                .thenCompose(page -> payloads.apart(() -> resultOf(page)))
                .whenCompleteAsync((state, failure) -> {}, dispatcher);
    }

    private GetObjectResult<Object> resultOf(Entries page) {
        Optional<Payload> value = page.items().stream()
                .findFirst()
                .flatMap(stored -> stored.entry().value());
        return new GetObjectResult<>(value.map(payloads::read), page.newest());
    }

    /** Begins to serialize on this thread, because the caller may change the value afterwards. */
    CompletionStage<Done> upsert(String persistenceId, long revision, Object value, String tag) {
        try {
            List<String> tags = tag == null || tag.isEmpty() ? List.of() : List.of(tag);
            CompletionStage<Entry> state = payloads.beginWrite(value)
                    .thenApply(payload -> entryOf(persistenceId, revision, tags, Optional.of(payload)));
            return put(persistenceId, state, IllegalStateException::new);
        } catch (Exception unserializable) {
            return CompletableFuture.failedFuture(unserializable);
        }
    }

    CompletionStage<Done> delete(String persistenceId, long revision) {
        Entry deleted = Entry.deletion(persistenceId, revision, System.currentTimeMillis());
        return put(persistenceId, CompletableFuture.completedFuture(deleted), DeleteRevisionException::new);
    }

    private static Entry entryOf(String persistenceId, long revision, List<String> tags, Optional<Payload> value) {
        return new Entry(persistenceId, revision, System.currentTimeMillis(), "", "", tags, value, Optional.empty());
    }

    private CompletionStage<Done> put(
            String persistenceId, CompletionStage<Entry> state, Function<String, RuntimeException> conflict) {
        return turns.take(persistenceId, () -> state.thenCompose(entry -> send(entry, conflict)))
                .whenCompleteAsync((done, failure) -> {}, dispatcher);
    }

    private CompletionStage<Done> send(Entry state, Function<String, RuntimeException> conflict) {
        return client.submit(new PutState(state)).thenApply(written -> {
            if (written.equals(Written.CLOSED)) {
                throw new IllegalStateException(HistoryRequests.IMPORT_IS_OPEN);
            } else if (!written.stored()) {
                throw conflict.apply("revision " + state.sequenceNr() + " of " + state.persistenceId()
                        + " was not stored, because the store has revision " + written.highest()
                        + ": read the state again, and run each entity only once");
            }
            return Done.done();
        });
    }

    Source<DurableStateChange<Object>, NotUsed> withTag(String tag, Offset offset, Mode mode) {
        return Pages.from(offset, start -> payloads.eachApart(pages.withTag(tag, start, mode), this::changeOf));
    }

    Source<DurableStateChange<Object>, NotUsed> inSlices(String type, int min, int max, Offset offset, Mode mode) {
        return Pages.from(
                offset, start -> payloads.eachApart(pages.inSlices(type, min, max, start, mode), this::changeOf));
    }

    Source<String, NotUsed> sortedIds(Optional<String> after, long limit) {
        return pages.sortedIds(after, limit);
    }

    private DurableStateChange<Object> changeOf(Stored stored) {
        Entry state = stored.entry();
        Offset offset = Offset.sequence(stored.offset());
        if (state.value().isEmpty()) {
            return new DeletedDurableState<>(state.persistenceId(), state.sequenceNr(), offset, state.timestamp());
        }
        Object value = payloads.readForQuery(stored);
        return new UpdatedDurableState<>(state.persistenceId(), state.sequenceNr(), value, offset, state.timestamp());
    }
}
