package io.balsa.client;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** The way to an actor of a test in the place of the client. It can read and answer the requests of sessions. */
final class ReadableTransport extends ActorTransport {
    private final ActorRef<Object> client;

    record CloseSession(long session, Consumer<? super Outcome<Long>> answer) {}

    record OpenKept(Duration expireAfter, Consumer<? super Outcome<SessionOpened>> answer) {}

    record SubmitKept(
            long session,
            long sequence,
            long firstUnacknowledged,
            byte[] command,
            Consumer<? super Outcome<Applied>> answer) {}

    private ReadableTransport(ActorRef<Object> client) {
        super(client.narrow());
        this.client = client;
    }

    static Connection open(ActorRef<Object> client, RequestQueue requestQueue) {
        return new ConnectionRuntime(new ReadableTransport(client), requestQueue).direct();
    }

    @Override
    public void submitKept(
            long session, long sequence, long first, byte[] command, Consumer<? super Outcome<Applied>> answer) {
        client.tell(new SubmitKept(session, sequence, first, command, answer));
    }

    @Override
    public void openKept(Duration expireAfter, Consumer<? super Outcome<SessionOpened>> answer) {
        client.tell(new OpenKept(expireAfter, answer));
    }

    @Override
    public void closeSession(long session, Consumer<? super Outcome<Long>> answer) {
        client.tell(new CloseSession(session, answer));
    }
}
