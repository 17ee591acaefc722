package io.balsa.persistence;

import io.balsa.client.RefusedException;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.SnapshotRequests;
import io.balsa.persistence.machine.SnapshotRequests.AbortUpload;
import io.balsa.persistence.machine.SnapshotRequests.AddPart;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import io.balsa.persistence.machine.SnapshotRequests.DeleteSnapshots;
import io.balsa.persistence.machine.SnapshotRequests.Found;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import io.balsa.persistence.machine.SnapshotRequests.ReadPart;
import io.balsa.persistence.machine.SnapshotRequests.SaveSnapshot;
import io.balsa.persistence.machine.SnapshotRequests.Saved;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;

/** Saves, loads and deletes the snapshots of entities, one part at a time. */
final class Snapshots {
    private final JournalClient client;
    private final Payloads payloads;
    private final Turns turns = new Turns();

    Snapshots(ActorSystem system) {
        this.client = JournalClient.of(system);
        this.payloads = new Payloads(system);
    }

    /** Serializes at once, and not in the entity's turn, because a classic actor may go on to change its state. */
    CompletionStage<Void> save(SnapshotMetadata metadata, Object snapshot) {
        CompletionStage<Supplier<CompletionStage<Void>>> upload = payloads.apart(() -> uploadOf(metadata, snapshot));
        return turns.take(metadata.persistenceId(), () -> upload.thenCompose(Supplier::get));
    }

    private Supplier<CompletionStage<Void>> uploadOf(SnapshotMetadata metadata, Object snapshot) {
        Payload payload = payloads.write(snapshot);
        Header header = payloads.headerOf(metadata, payload);
        return () -> upload(header, payload.bytes());
    }

    CompletionStage<Void> upload(Header header, byte[] bytes) {
        return upload(header, bytes, 0, SnapshotRequests.NEW_UPLOAD);
    }

    private CompletionStage<Void> upload(Header header, byte[] bytes, int from, long upload) {
        int to = from + Math.min(bytes.length - from, client.batchBytes());
        AddPart part = new AddPart(upload, Arrays.copyOfRange(bytes, from, to));
        boolean isLast = to == bytes.length;
        return client.submit(isLast ? new SaveSnapshot(header, part) : part)
                .exceptionallyCompose(failure -> abort(upload, failure))
                .thenApply(number -> number.orElseThrow(() ->
                        failure(header, "was not saved, because it took too long to send, or its entity was erased")))
                .thenCompose(
                        number -> isLast ? CompletableFuture.completedFuture(null) : upload(header, bytes, to, number));
    }

    /** Frees the parts of a snapshot that has filled the quota. After an outage, the state machine's timer does. */
    private <T> CompletionStage<T> abort(long upload, Throwable failure) {
        CompletionStage<T> failed = CompletableFuture.failedFuture(failure);
        return upload != SnapshotRequests.NEW_UPLOAD && Stages.causeOf(failure) instanceof RefusedException
                ? client.submit(new AbortUpload(upload))
                        .exceptionally(leftToTheTimer -> null)
                        .thenCompose(freed -> failed)
                : failed;
    }

    CompletionStage<Optional<SelectedSnapshot>> load(Criteria criteria) {
        return turns.take(
                criteria.persistenceId(),
                () -> client.events()
                        .snapshot(criteria)
                        .thenCompose(found -> found.map(this::load).orElseGet(Snapshots::none)));
    }

    private static CompletionStage<Optional<SelectedSnapshot>> none() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    private CompletionStage<Optional<SelectedSnapshot>> load(Found found) {
        Header header = found.saved().header();
        return download(found).thenCompose(bytes -> payloads.apart(() -> Optional.of(snapshotOf(header, bytes))));
    }

    CompletionStage<byte[]> download(Found found) {
        Saved saved = found.saved();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(found.firstPart().length);
        bytes.writeBytes(found.firstPart());
        CompletionStage<?> read = CompletableFuture.completedFuture(null);
        for (int number = 1; number < saved.parts(); number++) {
            ReadPart next = new ReadPart(saved.upload(), number);
            read = read.thenCompose(before -> client.read(next))
                    .thenAccept(part -> bytes.writeBytes(part.orElseThrow(
                            () -> failure(saved.header(), "was deleted while it was read; recover again"))));
        }
        return read.thenApply(all -> bytes.toByteArray());
    }

    private SelectedSnapshot snapshotOf(Header header, byte[] bytes) {
        return new SelectedSnapshot(
                new SnapshotMetadata(
                        header.persistenceId(),
                        header.sequenceNr(),
                        header.timestamp(),
                        payloads.readMetadata(header.metadata())),
                payloads.read(new Payload(header.serializer(), header.manifest(), bytes)));
    }

    CompletionStage<Void> delete(Criteria criteria) {
        return turns.take(criteria.persistenceId(), () -> deleteInSteps(criteria));
    }

    private CompletionStage<Void> deleteInSteps(Criteria criteria) {
        return client.submit(new DeleteSnapshots(criteria))
                .thenCompose(
                        rest -> rest.map(this::deleteInSteps).orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private static IllegalStateException failure(Header header, String problem) {
        return new IllegalStateException(
                "snapshot " + header.sequenceNr() + " of " + header.persistenceId() + " " + problem);
    }
}
