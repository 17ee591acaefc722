package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.Call;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.SendQueue;
import io.balsa.config.ClientSettings;
import io.balsa.protocol.reply.ClientReply.SessionOpened;
import io.balsa.schedule.FakeLeader;
import io.balsa.threads.ClientEnvironment;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The way of one program to a {@link FakeLeader}. It has one thread, as a real client does. */
public final class FakeTransport extends UnusedTransport {
    private static final ClientSettings SETTINGS =
            new ClientSettings(Duration.ofSeconds(5), 8, 1 << 20, 1 << 20, 100, false);

    private final FakeLeader leader;
    private final ScheduledThreadPoolExecutor thread = FakeLeader.newThread("client");
    private final RequestQueue requestQueue = new RequestQueue(SETTINGS, ClientEnvironment.REAL);
    private final Connection connection = ConnectionRuntime.owning(this, requestQueue);
    private volatile long cutOffUntil = System.nanoTime();

    public FakeTransport(FakeLeader leader) {
        this.leader = leader;
        requestQueue.setWaker(() -> FakeLeader.after(thread, 0, this::drain));
    }

    public Connection connection() {
        return connection;
    }

    /** Holds back the requests and answers that begin within this time, until it is over. */
    public void cutOff(Duration time) {
        cutOffUntil = System.nanoTime() + time.toNanos();
    }

    @Override
    public void submitKept(
            long session, long sequence, long first, byte[] command, Consumer<? super Outcome<Applied>> answer) {
        ask(() -> leader.submit(session, sequence, command), answer);
    }

    @Override
    public void await(byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer) {
        pass(() -> leader.await(query, wait, applied -> pass(() -> answer.accept(new Outcome.Done<>(applied)))));
    }

    @Override
    public void openKept(Duration expireAfter, Consumer<? super Outcome<SessionOpened>> answer) {
        Optional<Long> granted = Optional.of(expireAfter.toMillis());
        ask(() -> new Outcome.Done<>(new SessionOpened(0, leader.open(expireAfter), granted)), answer);
    }

    @Override
    public void closeSession(long session, Consumer<? super Outcome<Long>> answer) {
        pass(() -> {
            leader.end(session);
            answer.accept(new Outcome.Done<>(session));
        });
    }

    @Override
    public void stop() {
        thread.shutdown();
    }

    private void drain() {
        SendQueue calls = new SendQueue();
        requestQueue.drainTo(calls);
        for (Call call : calls.takeAll()) {
            boolean writes = call.kind() == Call.Kind.COMMAND || call.kind() == Call.Kind.RELEASE;
            ask(
                    () -> new Outcome.Done<>(writes ? leader.apply(0, call.bytes()) : leader.query(call.bytes())),
                    call::answer);
        }
    }

    private <T> void ask(Supplier<Outcome<T>> request, Consumer<? super Outcome<T>> answer) {
        pass(() -> answer.accept(request.get()));
    }

    private void pass(Runnable message) {
        FakeLeader.after(thread, cutOffUntil - System.nanoTime(), message);
    }
}
