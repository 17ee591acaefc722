package io.balsa.pekko.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.model.LogEntry;
import io.balsa.pekko.Balsa;
import io.balsa.pekko.BalsaStreams;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Follows the log, and keeps a view of the values that were put. A real view stores the index, to continue after it.
 */
public final class Projection {
    private Projection() {}

    public static void main(String... args) {
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "example", ConfigFactory.load("balsa-example"));
        Balsa balsa = Balsa.get(system);
        BalsaStreams.entries(balsa, 1)
                .flatMapConcat(entry -> Source.from(keysIn(entry)).flatMapConcat(key -> row(balsa, key, entry.index())))
                .runForeach(System.out::println, system)
                .whenComplete((done, failure) -> System.err.println("the projection has ended: " + failure));
        Source.from(List.of("tea", "rice"))
                .map(item -> new KvCommand.Put(item.getBytes(UTF_8), "in stock".getBytes(UTF_8)).encode())
                .runWith(BalsaStreams.sink(balsa, 16), system);
    }

    private static List<byte[]> keysIn(LogEntry entry) {
        try {
            return entry.command().isPresent()
                            && KvCommand.decode(entry.command().get()) instanceof KvCommand.Put put
                    ? List.of(put.key())
                    : List.of();
        } catch (MalformedException ofAnotherMachine) {
            return List.of();
        }
    }

    /** Reads the present value, so that a command that is in the log twice does no harm. */
    private static Source<String, ?> row(Balsa balsa, byte[] key, long index) {
        return Source.completionStage(balsa.connection().read(new KvQuery.Get(key).encode()))
                .map(answer -> new String(KvReply.decode(answer.reply()).value(), UTF_8))
                .map(value -> index + ": " + new String(key, UTF_8) + " = " + value);
    }
}
