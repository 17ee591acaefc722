package io.balsa.typed;

import io.balsa.client.BalsaClient;
import io.balsa.client.Deferred;
import io.balsa.client.PerShard;
import io.balsa.client.Timers;
import io.balsa.threads.Waits;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * The events of all shards for one reader. It keeps one request open in each shard, and hands out their answers in
 * turn. A shard that is down holds up no other.
 */
final class SetEvents<E> implements EventFeed<E> {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final BalsaClient client;
    private final Timers timers;
    private final Deferred<PerShard<Shard>> shards;
    private final List<Shard> opened = new ArrayList<>();
    private final Map<Integer, CompletionStage<?>> postponed = new HashMap<>();

    /** The stage of the last {@link #next}. Its events count as read only if it has completed with them. */
    private CompletableFuture<List<Event<E>>> stage = CompletableFuture.completedFuture(List.of());

    private Bookmarks read = Bookmarks.CONFIRMED;
    private int turn;
    private boolean closed;

    private final class Shard {
        private final GroupEvents<E> events;

        /** Null when the last answer is used up. */
        private CompletableFuture<List<Event<E>>> answer;

        private long confirmed;
        private CompletableFuture<Void> confirmation = CompletableFuture.completedFuture(null);

        Shard(GroupEvents<E> events, Bookmark after) {
            this.events = events;
            this.confirmed = Math.max(0, after.position());
        }
    }

    /**
     * @param subscribe begins a subscription in each shard
     * @param isFirst false if this reader has subscribed before, so that its bookmark need not be checked first
     */
    SetEvents(
            BalsaClient client,
            Bookmarks after,
            Supplier<CompletionStage<PerShard<GroupEvents<E>>>> subscribe,
            boolean isFirst) {
        this.client = client;
        this.timers = Polling.timersOf(client);
        this.shards = new Deferred<>(
                client.connection(),
                () -> subscribe
                        .get()
                        .thenCompose(all -> all.askEach((number, own) ->
                                        isFirst || after.in(number).equals(Bookmark.CONFIRMED)
                                                ? beginning(own, after.in(number))
                                                : CompletableFuture.completedFuture(after.in(number)))
                                .thenApply(first -> adopt(all, new Bookmarks(first)))));
        registration();
    }

    /** Returns where a shard begins, once it has accepted its part of the bookmark or is known to be down. */
    private CompletionStage<Bookmark> beginning(GroupEvents<E> shard, Bookmark given) {
        return Polling.orIfDown(
                client,
                shard.registration()
                        .thenApply(position ->
                                given.equals(Bookmark.CONFIRMED) ? new Bookmark(position, Bookmark.NO_SOURCE) : given),
                given);
    }

    private synchronized PerShard<Shard> adopt(PerShard<GroupEvents<E>> subscriptions, Bookmarks first) {
        read = first;
        PerShard<Shard> all = subscriptions.map((number, own) -> new Shard(own, first.in(number)));
        opened.addAll(all.all());
        if (closed) {
            subscriptions.all().forEach(GroupEvents::close);
        }
        return all;
    }

    @Override
    public CompletionStage<?> registration() {
        return shards.send(CompletableFuture::completedFuture);
    }

    @Override
    public synchronized void postpone(int shard, CompletionStage<?> until) {
        postponed.put(shard, until);
    }

    @Override
    public CompletionStage<List<Event<E>>> next(Duration wait) {
        long until = timers.deadline(wait);
        CompletableFuture<List<Event<E>>> fresh =
                client.connection().callbacks().newStage();
        replaceStage(fresh);
        shards.send(all -> {
                    Duration left = timers.left(until);
                    poll(all);
                    endWaitAfter(left, all, fresh);
                    return CompletableFuture.completedFuture(true);
                })
                .exceptionally(failure -> fresh.completeExceptionally(Waits.causeOf(failure)));
        return fresh;
    }

    private synchronized void replaceStage(CompletableFuture<List<Event<E>>> fresh) {
        EventFeed.lastTaken(stage).ifPresent(last -> {
            read = last.bookmarks();
            opened.get(last.shard()).answer = null;
            turn = last.shard() + 1;
        });
        stage = fresh;
        if (closed) {
            fresh.completeExceptionally(GroupEvents.closedException());
        }
    }

    private void endWaitAfter(Duration time, PerShard<Shard> all, CompletableFuture<List<Event<E>>> waiting) {
        timers.unlessDone(waiting, time, () -> endWait(all, waiting));
    }

    /** An open request may not have reached its shard yet. So all shards must say that they have no event. */
    private void endWait(PerShard<Shard> all, CompletableFuture<List<Event<E>>> waiting) {
        client.connection()
                .callbacks()
                .completing(all.askAll(own -> own.events.hasNext()))
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        waiting.completeExceptionally(Waits.causeOf(failure));
                    } else if (!found.contains(true)) {
                        waiting.complete(List.of());
                    } else {
                        endWaitAfter(client.connection().timeout(), all, waiting);
                    }
                });
    }

    private void poll(PerShard<Shard> all) {
        steps(all).forEach(Runnable::run);
    }

    /** Returns what to do outside the lock: ask the shards that have no open request, and pass on one answer. */
    private synchronized List<Runnable> steps(PerShard<Shard> all) {
        List<Runnable> steps = new ArrayList<>();
        Optional<Runnable> delivery = Optional.empty();
        for (int i = 0; i < all.count() && !stage.isDone(); i++) {
            int number = (turn + i) % all.count();
            Shard shard = all.get(number);
            if (shard.answer == null) {
                CompletableFuture<List<Event<E>>> answer = new CompletableFuture<>();
                shard.answer = answer;
                steps.add(afterPause(number, () -> ask(all, shard, answer)));
            } else if (shard.answer.isDone() && delivery.isEmpty()) {
                delivery = Optional.of(delivery(all, number));
            }
        }
        delivery.ifPresent(steps::add);
        return steps;
    }

    private Runnable afterPause(int number, Runnable ask) {
        CompletionStage<?> pause = postponed.remove(number);
        GroupEvents<E> events = opened.get(number).events;
        return pause == null ? ask : () -> pause.thenRun(events::registerAgain).thenRun(ask);
    }

    private Runnable delivery(PerShard<Shard> all, int number) {
        CompletableFuture<List<Event<E>>> waiting = stage;
        CompletionStage<List<Event<E>>> answer = all.get(number).answer;
        Bookmarks before = read;
        if (all.get(number).answer.isCompletedExceptionally()) {
            all.get(number).answer = null;
        }
        return () -> answer.handle((events, failure) -> failure == null
                ? waiting.complete(
                        events.stream().map(event -> event.in(number, before)).toList())
                : waiting.completeExceptionally(Waits.causeOf(all.naming(number, failure))));
    }

    /** Asks until the shard has events or refuses. */
    private void ask(PerShard<Shard> all, Shard shard, CompletableFuture<List<Event<E>>> answer) {
        Future<?> _ = timers.repeat(
                        Polling.PAUSE,
                        () -> shard.events.next(WAIT),
                        last -> last.failure() == null
                                ? last.value().isEmpty()
                                : !isClosed() && Polling.mayPass(client, last.failure()))
                .whenComplete((events, failure) -> {
                    if (failure == null ? answer.complete(events) : answer.completeExceptionally(failure)) {
                        poll(all);
                    }
                });
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public CompletionStage<Void> confirm(Bookmarks handled) {
        return shards.send(all -> confirm(all, handled));
    }

    private synchronized CompletionStage<Void> confirm(PerShard<Shard> all, Bookmarks handled) {
        if (handled.all().size() != all.count()) {
            throw new IllegalArgumentException("this event is not one of this set");
        }
        List<CompletableFuture<Void>> open = new ArrayList<>();
        for (int number = 0; number < all.count(); number++) {
            Shard shard = all.get(number);
            if (handled.in(number).position() > shard.confirmed || shard.confirmation.isCompletedExceptionally()) {
                shard.confirmed = Math.max(shard.confirmed, handled.in(number).position());
                shard.confirmation = shard.events
                        .confirm(Bookmarks.of(new Bookmark(shard.confirmed, Bookmark.NO_SOURCE)))
                        .toCompletableFuture();
                open.add(shard.confirmation);
            } else if (!shard.confirmation.isDone()) {
                open.add(shard.confirmation);
            }
        }
        return client.connection()
                .callbacks()
                .completing(CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public void close() {
        CompletableFuture<List<Event<E>>> waiting;
        List<Shard> all;
        synchronized (this) {
            closed = true;
            waiting = stage;
            all = List.copyOf(opened);
        }
        waiting.completeExceptionally(GroupEvents.closedException());
        all.forEach(shard -> shard.events.close());
    }
}
