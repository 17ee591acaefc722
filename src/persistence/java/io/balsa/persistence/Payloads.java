package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.SnapshotRequests.Header;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.serialization.AsyncSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;
import scala.util.Try;

/**
 * Converts objects with the application's serializers, which may wait, for example for a key. So {@link #write} and
 * {@link #read} run {@link #apart}, where they delay no other entity. They may also throw checked exceptions.
 */
final class Payloads {
    private final ExtendedActorSystem system;
    private final Serialization serialization;
    private final Executor ownThread;

    Payloads(ActorSystem system) {
        this.system = (ExtendedActorSystem) system;
        this.serialization = SerializationExtension.get(system);
        this.ownThread = new ApplicationThreads(
                "balsa-serializer", this.system.dynamicAccess().classLoader());
    }

    /** Runs a conversion on a thread of its own. */
    <T> CompletionStage<T> apart(Supplier<T> conversion) {
        return CompletableFuture.supplyAsync(conversion, ownThread);
    }

    /** Converts the items of each page on one thread. A failure reaches the stream only when its item is due. */
    <A, B> Source<B, NotUsed> eachApart(Source<List<A>, NotUsed> pages, Function<A, B> conversion) {
        return pages.mapConcat(page -> beginAll(page, conversion))
                .mapAsync(1, outcome -> outcome)
                .map(Try::get);
    }

    private <A, B> List<CompletableFuture<Try<B>>> beginAll(List<A> items, Function<A, B> conversion) {
        List<CompletableFuture<Try<B>>> outcomes =
                items.stream().map(item -> new CompletableFuture<Try<B>>()).toList();
        ownThread.execute(() -> {
            for (int place = 0; place < items.size(); place++) {
                A item = items.get(place);
                // Try lets fatal errors pass, and they must end the stream too.
                Future<?> _ =
                        outcomes.get(place).completeAsync(() -> Try.apply(() -> conversion.apply(item)), Runnable::run);
            }
        });
        return outcomes;
    }

    Payload write(Object value) {
        return beginWrite(value).join();
    }

    /** Calls the serializer on this thread, and does not wait for an asynchronous one. */
    CompletableFuture<Payload> beginWrite(Object value) {
        Serializer serializer = serialization.findSerializerFor(value);
        CompletableFuture<byte[]> bytes = serializer instanceof AsyncSerializer async
                ? called(() -> async.toBinaryAsync(value))
                : CompletableFuture.completedFuture(
                        serialization.serialize(value).get());
        String manifest = Serializers.manifestFor(serializer, value);
        return bytes.thenApply(written -> new Payload(serializer.identifier(), manifest, written));
    }

    Object read(Payload payload) {
        Option<Serializer> serializer = serialization.serializerByIdentity().get(payload.serializer());
        return serializer.isDefined() && serializer.get() instanceof AsyncSerializer async
                ? called(() -> async.fromBinaryAsync(payload.bytes(), payload.manifest()))
                        .join()
                : serialization
                        .deserialize(payload.bytes(), payload.serializer(), payload.manifest())
                        .get();
    }

    /** Reads the value of an entry. Unlike a recovery, a query could not tell whose value has failed. */
    Object readForQuery(Stored stored) {
        Entry entry = stored.entry();
        try {
            return read(entry.value().orElseThrow());
        } catch (Exception unreadable) {
            Throwable cause = Stages.causeOf(unreadable);
            throw new IllegalStateException(
                    "cannot deserialize number " + entry.sequenceNr() + " of " + entry.persistenceId()
                            + ", at the offset " + stored.offset() + ": " + cause,
                    cause);
        }
    }

    /** Pekko would log a warning for each blocking call of such a serializer. */
    private <T> CompletableFuture<T> called(Supplier<scala.concurrent.Future<T>> call) {
        return FutureConverters.asJava(Serialization$.MODULE$.withTransportInformation(system, call::get))
                .toCompletableFuture();
    }

    Entry entryOf(PersistentRepr event, long timestamp) {
        Object value = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
        List<String> tags = event.payload() instanceof Tagged tagged
                ? List.copyOf(CollectionConverters.asJava(tagged.tags()))
                : List.of();
        return new Entry(
                        event.persistenceId(),
                        event.sequenceNr(),
                        timestamp,
                        event.writerUuid(),
                        event.manifest(),
                        tags,
                        Optional.of(write(value)),
                        writeMetadata(event.metadata()))
                .withFittingTexts();
    }

    PersistentRepr eventOf(Entry entry) {
        PersistentRepr event = PersistentRepr.apply(
                        read(entry.value().orElseThrow()),
                        entry.sequenceNr(),
                        entry.persistenceId(),
                        entry.manifest(),
                        false,
                        ActorRef.noSender(),
                        entry.writer())
                .withTimestamp(entry.timestamp());
        return entry.metadata().map(this::read).map(event::withMetadata).orElse(event);
    }

    Header headerOf(SnapshotMetadata metadata, Payload snapshot) {
        return new Header(
                metadata.persistenceId(),
                metadata.sequenceNr(),
                metadata.timestamp(),
                snapshot.serializer(),
                snapshot.manifest(),
                writeMetadata(metadata.metadata()));
    }

    private Optional<Payload> writeMetadata(Option<Object> metadata) {
        return OptionConverters.toJava(metadata).map(this::write);
    }

    Option<Object> readMetadata(Optional<Payload> metadata) {
        return OptionConverters.toScala(metadata.map(this::read));
    }
}
