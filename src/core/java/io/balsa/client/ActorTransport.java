package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RelayedRequest;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** Passes the requests of a {@link Connection} to a {@link RaftClient} as messages. */
@InternalApi
public class ActorTransport implements Transport {
    private final ActorRef<RaftClient.Command> client;

    public ActorTransport(ActorRef<RaftClient.Command> client) {
        this.client = client;
    }

    /**
     * Returns a connection over the client that has this queue. The caller must stop that client and close the
     * connection. Its stages complete on the client's thread, so their callbacks must not block.
     */
    public static Connection connection(ActorRef<RaftClient.Command> client, RequestQueue requestQueue) {
        return new ConnectionRuntime(new ActorTransport(client), requestQueue).direct();
    }

    /** Returns the transport of a connection from {@link #connection}. */
    public static ActorTransport of(Connection connection) {
        return (ActorTransport) connection.runtime().transport();
    }

    void tell(RaftClient.Command command) {
        client.tell(command);
    }

    /** Passes on the request of another client. The caller limits the memory of such requests. */
    public void relay(RelayedRequest request) {
        tell(new RaftClient.Relay(request));
    }

    @Override
    public <T> void send(SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) {
        tell(new RaftClient.Send<>(spec, answer));
    }

    @Override
    public void await(byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer) {
        tell(new RaftClient.Await(query, consistency, wait, answer));
    }

    @Override
    public void releaseSession(Consumer<? super Outcome<Long>> answer) {
        tell(new RaftClient.ReleaseSession(answer));
    }

    @Override
    public void subscribe(Subscriber subscriber) {
        tell(new RaftClient.Subscribe(subscriber));
    }

    @Override
    public void listServers(Consumer<? super Outcome<List<String>>> answer) {
        tell(new RaftClient.ListServers(answer));
    }

    @Override
    public void ask(String address, AdminQuestion question, Consumer<? super Outcome<AdminReply>> answer) {
        tell(new RaftClient.Ask(address, question, Optional.empty(), answer));
    }

    @Override
    public Transport forShard(Target shard, RequestQueue queue) {
        tell(new RaftClient.OpenShard(shard, queue));
        return new ActorTransport(client) {
            @Override
            void tell(RaftClient.Command command) {
                super.tell(new RaftClient.ToShard(queue, command));
            }
        };
    }

    /** Asks a server for another client, which has a timeout of its own. */
    public void ask(
            String address, AdminQuestion question, Duration timeout, Consumer<? super Outcome<AdminReply>> answer) {
        tell(new RaftClient.Ask(address, question, Optional.of(timeout), answer));
    }
}
