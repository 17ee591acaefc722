package io.balsa.client;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Rejects the requests that a test's transport does not expect. */
abstract class UnusedTransport implements Transport {
    @Override
    public void submitKept(
            long session, long sequence, long first, byte[] command, Consumer<? super Outcome<Applied>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void openKept(Duration expireAfter, Consumer<? super Outcome<SessionOpened>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void closeSession(long session, Consumer<? super Outcome<Long>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void submit(long session, long sequence, byte[] command, Consumer<? super Outcome<Applied>> answer) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void openSession(Consumer<? super Outcome<Long>> answer) {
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
