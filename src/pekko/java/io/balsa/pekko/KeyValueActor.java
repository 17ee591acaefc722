package io.balsa.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.Applied;
import io.balsa.client.BalsaClient;
import io.balsa.client.ConnectionSource;
import io.balsa.client.RefusedException;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.typed.TypedClient;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;

/**
 * Puts and gets strings in the key-value store that {@code bin/client.sh} and HTTP use, for the actors of one process.
 * {@link SubscribeToCommands} sends its commands to a subscriber.
 * {@link Balsa#keyValues()} returns a shared instance.
 *
 * <p>An error reply contains an exception of {@link BalsaClient}, or an {@link IllegalArgumentException} for a key that
 * is empty or too long.
 */
public final class KeyValueActor {
    private KeyValueActor() {}

    /** A message for this actor. */
    public sealed interface Request permits Put, Get, SubscribeToCommands {}

    /** Stores a value, exactly once. */
    public record Put(String key, String value, ActorRef<StatusReply<Done>> replyTo) implements Request {
        public Put {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /** Reads a value, which is empty when the key has none. It sees every write that was acknowledged before. */
    public record Get(String key, ActorRef<StatusReply<Optional<String>>> replyTo) implements Request {
        public Get {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /** Returns the actor for a cluster. */
    public static Behavior<Request> create(ConnectionSource cluster) {
        BalsaClient store = cluster.connection().machine(CoordinationMachines.KEYS);
        return Behaviors.receive((context, request) -> {
            if (request instanceof Put put) {
                Replies.pipe(() -> put(store, put), put.replyTo());
            } else if (request instanceof Get get) {
                Replies.pipe(() -> get(store, get), get.replyTo());
            } else if (request instanceof SubscribeToCommands<?> subscribe) {
                CommandSubscriptionActor.spawn(context, TypedClient.of(store), subscribe);
            }
            return Behaviors.same();
        });
    }

    private static CompletionStage<Done> put(BalsaClient store, Put put) {
        return store.submit(
                        new KvCommand.Put(put.key().getBytes(UTF_8), put.value().getBytes(UTF_8)).encode())
                .thenApply(KeyValueActor::checked)
                .thenApply(written -> Done.done());
    }

    private static CompletionStage<Optional<String>> get(BalsaClient store, Get get) {
        return store.read(new KvQuery.Get(get.key().getBytes(UTF_8)).encode())
                .thenApply(KeyValueActor::checked)
                .thenApply(found -> found.map(reply -> new String(reply.value(), UTF_8)));
    }

    /** Returns nothing when the key has no value. */
    private static Optional<KvReply> checked(Applied applied) {
        KvReply reply;
        try {
            reply = KvReply.decode(applied.reply());
        } catch (MalformedException unknown) {
            throw new IllegalStateException("the reply of the key-value store cannot be read", unknown);
        }
        if (reply.isOfForeignTag()) {
            throw RefusedException.foreignTag();
        }
        return switch (reply.status()) {
            case OK -> Optional.of(reply);
            case NOT_FOUND -> Optional.empty();
            default -> throw new IllegalArgumentException("a key must have 1 to " + KvCommand.MAX_KEY_BYTES + " bytes");
        };
    }
}
