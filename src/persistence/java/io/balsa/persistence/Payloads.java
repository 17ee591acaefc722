package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Serialized;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.AsyncSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;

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
        ClassLoader application = this.system.dynamicAccess().classLoader();
        this.ownThread = task -> {
            Thread thread = Thread.ofVirtual().name("balsa-serializer").unstarted(task);
            thread.setContextClassLoader(application);
            thread.start();
        };
    }

    /** Runs a conversion on a thread of its own. */
    <T> CompletionStage<T> apart(Supplier<T> conversion) {
        return CompletableFuture.supplyAsync(conversion, ownThread);
    }

    /** Converts the items of each page on one thread. The stream has each result at once, up to the first failure. */
    <A, B> Source<B, NotUsed> eachApart(Source<List<A>, NotUsed> pages, Function<A, B> conversion) {
        return pages.mapConcat(page -> {
                    List<CompletableFuture<B>> results = page.stream()
                            .map(item -> new CompletableFuture<B>())
                            .toList();
                    ownThread.execute(() -> convertAll(page, conversion, results));
                    return results;
                })
                .mapAsync(1, Stages::unwrapped);
    }

    private static <A, B> void convertAll(
            List<A> items, Function<A, B> conversion, List<CompletableFuture<B>> results) {
        for (int place = 0; place < items.size(); place++) {
            A item = items.get(place);
            if (results.get(place)
                    .completeAsync(() -> conversion.apply(item), Runnable::run)
                    .isCompletedExceptionally()) {
                return;
            }
        }
    }

    Serialized write(Object value) {
        Serializer serializer = serialization.findSerializerFor(value);
        byte[] bytes = serializer instanceof AsyncSerializer async
                ? awaited(() -> async.toBinaryAsync(value))
                : serialization.serialize(value).get();
        return new Serialized(serializer.identifier(), Serializers.manifestFor(serializer, value), bytes);
    }

    Object read(Serialized payload) {
        Option<Serializer> serializer = serialization.serializerByIdentity().get(payload.serializer());
        return serializer.isDefined() && serializer.get() instanceof AsyncSerializer async
                ? awaited(() -> async.fromBinaryAsync(payload.bytes(), payload.manifest()))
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
    private <T> T awaited(Supplier<Future<T>> call) {
        Future<T> result = Serialization$.MODULE$.withTransportInformation(system, call::get);
        return FutureConverters.asJava(result).toCompletableFuture().join();
    }

    Optional<Serialized> writeMetadata(Option<Object> metadata) {
        return OptionConverters.toJava(metadata).map(this::write);
    }

    Option<Object> readMetadata(Optional<Serialized> metadata) {
        return OptionConverters.toScala(metadata.map(this::read));
    }
}
