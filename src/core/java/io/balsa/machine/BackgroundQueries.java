package io.balsa.machine;

import io.balsa.protocol.ClientRequest;
import io.balsa.store.FrozenStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries that read the store, which other threads answer while commands are applied. A query gets its view only when a
 * reader is free: a later state is as good, and the queries that wait then keep no old writes in memory.
 *
 * <p>A query may wait for a reader, and then read, for a limited time each. So queries whose clients have given up, and
 * one that never ends, cannot keep all others out. Time is measured in ticks.
 */
final class BackgroundQueries {
    private final StoreHost store;
    private final Background background;
    private final OnApplier applier;
    private final int readers;
    private final long mostTicks;
    private final Deque<Queued> waiting = new ArrayDeque<>();

    /** The views that are being read, with the tick at which each was taken. */
    private final Map<FrozenStore, Long> running = new LinkedHashMap<>();

    private long ticks;

    private record Queued(ClientRequest.Query query, long since) {}

    /** What must be done on the applier's thread. */
    interface OnApplier {

        /** Returns the answers with those of the machines on the heap; empty when the query was rejected. */
        Optional<QueryAnswers> begin(ClientRequest.Query query, Predicate<byte[]> later);

        /** @param sound whether the view was free of damage, and was not replaced */
        void end(QueryAnswers answers, boolean sound);

        /** The query has found no reader in time. */
        void busy(ClientRequest.Query query);
    }

    BackgroundQueries(StoreHost store, Background background, Applier.DiskParts disk, OnApplier applier) {
        this.store = store;
        this.background = background;
        this.readers = disk.settings().readers();
        this.mostTicks = 1 + disk.settings().maxQueryTime().dividedBy(disk.fullRetry());
        this.applier = applier;
    }

    boolean isNeededFor(ClientRequest.Query query) {
        return store.isInUse() && Stream.of(query.queries()).anyMatch(this::readsStore);
    }

    private boolean readsStore(byte[] query) {
        return store.queryInBackground(query).isPresent();
    }

    void add(ClientRequest.Query query) {
        waiting.addLast(new Queued(query, ticks));
        startReaders();
    }

    private void startReaders() {
        while (running.size() < readers && !waiting.isEmpty()) {
            applier.begin(waiting.removeFirst().query(), this::readsStore).ifPresent(this::start);
        }
    }

    private void start(QueryAnswers answers) {
        Map<byte[], Function<FrozenStore, byte[]>> steps = new IdentityHashMap<>();
        for (byte[] query : answers.query().queries()) {
            store.queryInBackground(query).ifPresent(step -> steps.put(query, step));
        }
        FrozenStore view = store.freeze();
        running.put(view, ticks);
        background.run(() -> {
            try (view) {
                answers.fill(steps::containsKey, query -> answer(steps.get(query), view));
            }
            boolean sound = view.isSound();
            return () -> ended(view, answers, sound);
        });
    }

    /** A machine that has caught the end of its time may have answered from a part of the state. */
    private static byte[] answer(Function<FrozenStore, byte[]> step, FrozenStore view) {
        byte[] answer = step.apply(view);
        view.requireWanted();
        return answer;
    }

    /** Ends the queries whose time is over. */
    void tick() {
        ticks++;
        running.forEach((view, since) -> {
            if (ticks - since > mostTicks) {
                view.cancel("the query has taken longer than raft.store.max-query-time; ask for less at a time");
            }
        });
        while (!waiting.isEmpty() && ticks - waiting.getFirst().since() > mostTicks) {
            applier.busy(waiting.removeFirst().query());
        }
    }

    private void ended(FrozenStore view, QueryAnswers answers, boolean sound) {
        running.remove(view);
        applier.end(answers, sound);
        startReaders();
    }
}
