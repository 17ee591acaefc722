package io.balsa.client;

import com.typesafe.config.Config;
import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * How a {@link Connection} reaches its cluster: the client actor, or one connection to an HTTP port. Ordinary commands
 * and queries reach it through the {@link RequestQueue}; these methods are for all other requests.
 *
 * <p>Any thread may call them, and none blocks. Answers come on a thread of the transport, which they must not block.
 */
@InternalApi
public interface Transport {
    /** Sends a request that is never part of a batch. */
    <T> void send(SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer);

    /**
     * Applies a command of a {@link KeptSession}.
     *
     * @param firstUnacknowledged the client has the replies to all commands below this sequence
     */
    default void submitKept(
            long session,
            long sequence,
            long firstUnacknowledged,
            byte[] command,
            Consumer<? super Outcome<Applied>> answer) {
        send(SingleRequest.submit(session, sequence, firstUnacknowledged, command), answer);
    }

    /** Queries the state machine, and lets the leader wait for a change before it answers. */
    void await(byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer);

    /**
     * Does {@link #await} for a watch, which asks for the changes after an index that it knows. So the answer may be
     * older than this call, and may come early without a change.
     */
    default void follow(byte[] query, Duration wait, Consumer<? super Outcome<Applied>> answer) {
        await(query, Consistency.LINEARIZABLE, wait, answer);
    }

    /** Opens a session that expires soon when it is not used. */
    default void openKept(Duration expireAfter, Consumer<? super Outcome<SessionOpened>> answer) {
        send(SingleRequest.openSession(Optional.of(expireAfter), opened -> opened), answer);
    }

    default void closeSession(long session, Consumer<? super Outcome<Long>> answer) {
        send(SingleRequest.closeSession(session), answer);
    }

    /** Closes the client's own session, if it has one, when all requests are answered. */
    void releaseSession(Consumer<? super Outcome<Long>> answer);

    void subscribe(Subscriber subscriber);

    /** Answers with the full addresses of some servers, for {@link #ask}. */
    void listServers(Consumer<? super Outcome<List<String>>> answer);

    /** Asks the server at a full address. Its answer is of the kind that belongs to the question. */
    void ask(String address, AdminQuestion question, Consumer<? super Outcome<AdminReply>> answer);

    /**
     * Returns a transport of the same kind to a shard of this cluster, which takes its calls from the queue.
     */
    Transport forShard(Target shard, RequestQueue queue);

    /**
     * Closes the client's session, and waits a few seconds for its threads. Does nothing if the client belongs to the
     * caller that created the connection.
     */
    default void stop() {}

    /**
     * Begins to end the client without closing its session. Does nothing if the client belongs to the caller that
     * created the connection.
     */
    default void abort() {}

    /**
     * Completes when the client has ended or failed, if this transport owns the client. Otherwise it never completes.
     */
    default CompletionStage<?> ended() {
        return new CompletableFuture<Void>();
    }

    /** Opens connections through the client actor. Only {@code balsa-core} has the implementation. */
    interface Actors {
        /** @throws IllegalArgumentException when the program has only {@code balsa-client} */
        static Actors find() {
            try {
                return Class.forName("io.balsa.client.ClientSystem")
                        .asSubclass(Actors.class)
                        .getDeclaredConstructor()
                        .newInstance();
            } catch (ReflectiveOperationException absent) {
                throw new IllegalArgumentException(
                        "balsa-client reaches nodes at their HTTP port: give addresses such as"
                                + " \"http://127.0.0.1:8051\", or set raft.client.endpoints. For the actor client,"
                                + " depend on balsa-core instead",
                        absent);
            }
        }

        /** Does {@link Connection#open(String...)}. */
        Connection open(List<String> nodes, Config settings);

        /** Does {@link Connection#open(Config)}. */
        Connection open(Config config);

        /** Does {@link Connection#open(List, Target, Config)}. */
        Connection open(List<String> endpoints, Target target, Config config);
    }
}
