package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.client.delivery.InFlightRequests;
import io.balsa.client.delivery.Outcome;
import io.balsa.client.delivery.RequestDispatcher;
import io.balsa.client.delivery.SingleRequest;
import io.balsa.client.link.Endpoint;
import io.balsa.client.link.Endpoints;
import io.balsa.client.tunnel.Failover;
import io.balsa.client.tunnel.Frame;
import io.balsa.client.tunnel.TunnelSocket;
import io.balsa.client.tunnel.TunnelSockets;
import io.balsa.config.HttpClientSettings;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.Target;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.Log;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The client without actors. It runs the {@link RequestDispatcher} of the actor client over a tunnel to one node.
 *
 * <p>It works like an actor: other threads only queue tasks, and {@link #work} runs them one at a time. That happens on
 * the threads of the tunnel, or on the timer's, and never waits for the network.
 */
final class HttpTransport implements Transport {
    private static final Log LOG = new Log(Connection.class);
    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration LATER = Duration.ofMillis(500);
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final HttpClientSettings settings;
    private final RequestQueue requestQueue;
    private final TunnelSockets sockets;
    private final ClientEnvironment environment;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Events events = new Events();
    private final Failover tunnel;
    private final Endpoints<Failover> endpoints;
    private final RequestDispatcher dispatcher;
    private final HttpWatches watches;
    private final HttpAdminRequests adminRequests;
    private final HttpSubscriptions subscriptions;
    private Optional<Consumer<? super Outcome<Long>>> pendingClose = Optional.empty();
    private Future<?> timer = CompletableFuture.completedFuture(null);
    private Optional<Duration> interval = Optional.empty();
    private boolean closed;

    /**
     * The last id of an admin request or a subscription. These ids count down and the dispatcher's count up, so they
     * never collide.
     */
    private long ids;

    HttpTransport(HttpClientSettings settings, Target target, RequestQueue requestQueue, TunnelSockets sockets) {
        requestQueue.setTarget(target);
        this.sockets = sockets;
        this.environment = requestQueue.environment();
        this.requestQueue = requestQueue;
        this.settings = settings;
        this.tunnel = new Failover(
                settings.forGroup(target.group()), target, events, this::onTunnelChanged, sockets, environment);
        this.endpoints = new Endpoints<>(address -> tunnel);
        endpoints.at(tunnel.address());
        InFlightRequests inFlight = new InFlightRequests(0);
        this.dispatcher = new RequestDispatcher(endpoints, inFlight, settings.client(), requestQueue::release);
        this.watches = new HttpWatches(requestQueue, dispatcher, inFlight);
        this.adminRequests = new HttpAdminRequests(tunnel, () -> --ids);
        this.subscriptions = new HttpSubscriptions(tunnel, () -> --ids, this::run);
        requestQueue.setWaker(this::wake);
    }

    static Connection open(HttpClientSettings settings, Target target, ClientEnvironment environment) {
        RequestQueue requestQueue = new RequestQueue(settings.client(), environment);
        return ConnectionRuntime.owning(
                new HttpTransport(settings, target, requestQueue, TunnelSockets.REAL.sharingConnections()),
                requestQueue);
    }

    @Override
    public <T> void send(SingleRequest.RequestSpec<T> spec, Consumer<? super Outcome<T>> answer) {
        run(() -> requestQueue.singleRequest(spec, answer).ifPresent(dispatcher::accept));
    }

    @Override
    public void await(byte[] query, Consistency consistency, Duration wait, Consumer<? super Outcome<Applied>> answer) {
        run(() -> requestQueue.waitingQuery(query, consistency, wait, answer).ifPresent(dispatcher::accept));
    }

    @Override
    public void follow(byte[] query, Duration wait, Consumer<? super Outcome<Applied>> answer) {
        if (!watches.share(query, answer)) {
            await(query, Consistency.STALE, wait, answer);
        }
    }

    @Override
    public void releaseSession(Consumer<? super Outcome<Long>> answer) {
        run(() -> pendingClose = Optional.of(answer));
    }

    @Override
    public void subscribe(Subscriber subscriber) {
        run(() -> subscriptions.add(subscriber, requestQueue.deadline(), environment.nanos()));
    }

    @Override
    public void listServers(Consumer<? super Outcome<List<String>>> answer) {
        run(() -> adminRequests.listServers(requestQueue.deadline(), answer));
    }

    @Override
    public void ask(String address, AdminQuestion question, Consumer<? super Outcome<AdminReply>> answer) {
        run(() -> adminRequests.ask(address, question, requestQueue.deadline(), answer));
    }

    @Override
    public Transport forShard(Target shard, RequestQueue queue) {
        return new HttpTransport(settings, shard, queue, sockets);
    }

    /** Tries to close the client's session first. If that fails, the cluster removes the session later. */
    @Override
    public void stop() {
        OutcomeFuture<Long> left = new OutcomeFuture<>();
        run(() -> requestQueue.closeInto(dispatcher.sendQueue()));
        releaseSession(left);
        Waits.uninterruptibly(left, SESSION_TIMEOUT);
        abort();
        Waits.uninterruptibly(ended.thenCompose(done -> closeTunnels()), STOP_TIMEOUT);
    }

    @Override
    public void abort() {
        run(() -> closed = true);
        wakeTimer(); // the writer may be stuck
    }

    @Override
    public CompletionStage<?> ended() {
        return ended;
    }

    private void run(Runnable task) {
        tasks.add(task);
        wake();
    }

    private void wake() {
        if (!tunnel.requestWork()) {
            wakeTimer();
        }
    }

    private void wakeTimer() {
        if (!woken.getAndSet(true)) {
            Future<?> _ = environment.after(Duration.ZERO, () -> work(() -> woken.set(false)));
        }
    }

    /** Handles an event and all tasks, and sends what can be sent. */
    private void work(Runnable event) {
        handle(() -> {
            event.run();
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            if (!closed) {
                sendPending(environment.nanos());
            }
        });
    }

    /** Runs one step at a time. A failure ends the client, as it does an actor. */
    private synchronized void handle(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error failure) {
            closed = true;
            requestQueue.setClosedReason("the client has failed: " + failure);
            LOG.error("the client has failed, and ends", failure);
        }
        if (closed) {
            endAll();
        }
    }

    private void sendPending(long now) {
        if (!requestQueue.gathering().letsClientWait(now) || pendingClose.isPresent()) {
            requestQueue.drainTo(dispatcher.sendQueue());
        }
        pendingClose.filter(answer -> dispatcher.mayCloseSession()).ifPresent(this::closeOwnSession);
        endOrReportUnserved(now);
        boolean needed = !dispatcher.isIdle() || !adminRequests.isIdle() || !subscriptions.isIdle();
        tunnel.check(needed, now);
        if (tunnel.reachesLeader(now)) {
            endpoints.leadershipClaimed(tunnel, 0, true);
        } else {
            endpoints.forgetLeader(tunnel);
        }
        dispatcher.sendPending(events);
        if (tunnel.answers(now)) {
            adminRequests.sendPending(now);
            subscriptions.sendPending(now);
        }
        tunnel.flush();
        if (needed || tunnel.isConnected()) {
            boolean urgent = tunnel.isUrgent(now) || dispatcher.hasUnsent(events) || !adminRequests.isIdle();
            tickWithin(needed && urgent ? SOON : LATER);
        }
    }

    private void tickWithin(Duration time) {
        if (interval.isEmpty() || time.compareTo(interval.get()) < 0) {
            timer.cancel(false);
            interval = Optional.of(time);
            timer = environment.after(time, () -> work(this::tick));
        }
    }

    private void tick() {
        timer.cancel(false);
        interval = Optional.empty();
        long now = environment.nanos();
        requestQueue.drainTo(dispatcher.sendQueue());
        dispatcher.tick(events);
        adminRequests.expire(now);
        subscriptions.expire(now);
    }

    private void closeOwnSession(Consumer<? super Outcome<Long>> answer) {
        pendingClose = Optional.empty();
        OptionalLong session = dispatcher.releaseSession();
        if (session.isPresent()) {
            requestQueue
                    .singleRequest(SingleRequest.closeSession(session.getAsLong()), answer)
                    .ifPresent(dispatcher::accept);
        } else {
            answer.accept(new Outcome.Done<>(0L));
        }
    }

    private void endOrReportUnserved(long now) {
        if (!tunnel.reachesLeader(now) && !(dispatcher.isIdle() && subscriptions.isIdle())) {
            requestQueue.outages().report(now, () -> dispatcher.reason(now));
        }
        requestQueue.outages().removal().ifPresent(reason -> {
            dispatcher.endForRemoval(reason);
            refuseAll(Outcome.Refusal.SET_REMOVED, reason);
        });
        Optional<Outcome.Refusal> refusal = tunnel.refusal();
        boolean seemsForeign = refusal.equals(Optional.of(Outcome.Refusal.FOREIGN));
        if (requestQueue.outages().isForeign(seemsForeign) || (refusal.isPresent() && !seemsForeign)) {
            refuseAll(refusal.orElseThrow(), "no node serves this client: " + tunnel);
        }
    }

    private void refuseAll(Outcome.Refusal refusal, String reason) {
        dispatcher.refuseAll(refusal, reason);
        adminRequests.refuseAll(refusal, reason);
        subscriptions.endAll(new Outcome.Refused<>(refusal, reason));
    }

    private void onTunnelChanged() {
        dispatcher.connectionLost();
        adminRequests.connectionLost();
        subscriptions.connectionLost();
        wakeTimer(); // in case work was requested from the writer of the old tunnel
    }

    private void onAnswer(Frame frame, long now) {
        if (frame instanceof Frame.Replied replied) {
            dispatcher.onRelayed(frame.id(), new Outcome.Done<>(replied.reply()), replied.doubt(), now);
        } else if (frame instanceof Frame.Continued continued) {
            watches.onContinued(continued, tunnel, now);
        } else if (frame instanceof Frame.Failed failed && frame.id() > 0) {
            dispatcher.onRelayed(frame.id(), failed.outcome(), failed.doubt(), now);
        } else {
            adminRequests.onFrame(frame);
            subscriptions.onFrame(frame, now);
        }
    }

    /**
     * Ends all open requests. It runs again for each task that arrives after the end, so late requests are answered
     * too.
     */
    private void endAll() {
        timer.cancel(false);
        CompletionStage<Void> _ = tunnel.close();
        if (!tasks.isEmpty()) {
            wakeTimer(); // they have woken the writer, which now ends without running them
        }
        String reason = requestQueue.closedReason();
        requestQueue.closeInto(dispatcher.sendQueue());
        dispatcher.close(reason);
        adminRequests.close(reason);
        subscriptions.endAll(new Outcome.Done<>(null));
        pendingClose.ifPresent(answer -> answer.accept(new Outcome.Unavailable<>(reason)));
        pendingClose = Optional.empty();
        ended.complete(null);
    }

    private synchronized CompletionStage<Void> closeTunnels() {
        return tunnel.close();
    }

    /** Receives the events of the sockets, and answers the dispatcher's questions. */
    private final class Events implements TunnelSocket.Listener, RequestDispatcher.Context {
        /**
         * A continued answer only replaces one waiting query with the next, so it leaves nothing to send. Whatever its
         * receiver requests wakes the client by itself.
         */
        @Override
        public void onFrames(TunnelSocket socket, List<Frame> frames) {
            if (frames.size() == 1 && frames.getFirst() instanceof Frame.Continued) {
                handle(() -> receive(socket, frames));
            } else {
                work(() -> receive(socket, frames));
            }
        }

        private void receive(TunnelSocket socket, List<Frame> frames) {
            long now = nanos();
            for (Frame frame : frames) {
                if (tunnel.onFrame(socket, frame, now)) {
                    onAnswer(frame, now);
                }
            }
        }

        @Override
        public void onEnd(TunnelSocket socket, Throwable reason) {
            work(() -> tunnel.onEnd(socket, reason, nanos()));
        }

        @Override
        public void onWorkRequested() {
            work(() -> {});
        }

        @Override
        public long nanos() {
            return environment.nanos();
        }

        @Override
        public Target target() {
            return tunnel.target();
        }

        @Override
        public void askWhoLeads(Endpoint endpoint) {
            // There is no need to ask: the node sends a frame by itself when it knows a leader again.
        }
    }
}
