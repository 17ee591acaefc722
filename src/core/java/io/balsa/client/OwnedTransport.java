package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.dispatch.ActorLog;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;

/** The transport to a client actor that ends together with its connection. */
@InternalApi
public final class OwnedTransport extends ActorTransport {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(500);

    private final ClientEnvironment environment;
    private final Runnable terminate;
    private final CompletionStage<?> ended;
    private final Logger log;

    private OwnedTransport(
            ActorRef<RaftClient.Command> client,
            ClientEnvironment environment,
            Runnable terminate,
            CompletionStage<?> ended,
            Logger log) {
        super(client);
        this.environment = environment;
        this.terminate = terminate;
        this.ended = ended;
        this.log = log;
    }

    /**
     * Returns a connection for a program, over the client that has this queue.
     *
     * @param terminate begins to end the client's actors
     * @param ended completes when they have ended
     */
    public static Connection open(
            ActorRef<RaftClient.Command> client,
            RequestQueue queue,
            Runnable terminate,
            CompletionStage<?> ended,
            Logger log) {
        return ConnectionRuntime.owning(new OwnedTransport(client, queue.environment(), terminate, ended, log), queue);
    }

    /** Tries to close the client's session first. If that fails, the cluster removes the session later. */
    @Override
    public void stop() {
        if (ended.toCompletableFuture().isDone()) {
            return;
        }
        OutcomeFuture<Long> left = new OutcomeFuture<>();
        tell(new RaftClient.Leave(left));
        environment.await(left, SESSION_TIMEOUT);
        abort();
        if (!environment.await(ended, STOP_TIMEOUT)) {
            ActorLog.always(log)
                    .warn("the client's actor system does not stop in time; the client no longer waits for it");
        }
    }

    @Override
    public void abort() {
        terminate.run();
    }

    @Override
    public CompletionStage<?> ended() {
        return ended;
    }
}
