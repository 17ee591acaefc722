package io.balsa.client;

import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import java.util.List;
import java.util.function.Consumer;

/** Rejects the requests that a test's transport does not expect. */
abstract class UnusedTransport implements Transport {
    @Override
    public <T> void send(SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void releaseSession(Consumer<? super Outcome<Long>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void subscribe(Subscriber subscriber) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void listServers(Consumer<? super Outcome<List<String>>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void ask(String address, AdminQuestion question, Consumer<? super Outcome<AdminReply>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Transport forShard(Target shard, RequestQueue queue) {
        throw new UnsupportedOperationException();
    }
}
