package io.balsa.machine;

import io.balsa.protocol.ClientRequest;
import io.balsa.store.FrozenStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries that read the store, which other threads answer while commands are applied. A query gets its view only when a
 * reader is free: a later state is as good, and the queries that wait then keep no old writes in memory.
 */
final class BackgroundQueries {
    private final StoreHost store;
    private final Background background;
    private final OnApplier applier;
    private final int readers;
    private final Deque<ClientRequest.Query> waiting = new ArrayDeque<>();
    private int running;

    /** What must be done on the applier's thread. */
    interface OnApplier {

        /** Returns the answers with those of the machines on the heap; empty when the query was rejected. */
        Optional<QueryAnswers> begin(ClientRequest.Query query, Predicate<byte[]> later);

        /** @param sound whether the view was free of damage, and was not replaced */
        void end(QueryAnswers answers, boolean sound);
    }

    BackgroundQueries(StoreHost store, Background background, int readers, OnApplier applier) {
        this.store = store;
        this.background = background;
        this.readers = readers;
        this.applier = applier;
    }

    boolean isNeededFor(ClientRequest.Query query) {
        return store.isInUse() && Stream.of(query.queries()).anyMatch(this::readsStore);
    }

    private boolean readsStore(byte[] query) {
        return store.queryInBackground(query).isPresent();
    }

    void add(ClientRequest.Query query) {
        waiting.addLast(query);
        startReaders();
    }

    private void startReaders() {
        while (running < readers && !waiting.isEmpty()) {
            applier.begin(waiting.removeFirst(), this::readsStore).ifPresent(this::start);
        }
    }

    private void start(QueryAnswers answers) {
        Map<byte[], Function<FrozenStore, byte[]>> steps = new IdentityHashMap<>();
        for (byte[] query : answers.query().queries()) {
            store.queryInBackground(query).ifPresent(step -> steps.put(query, step));
        }
        FrozenStore view = store.freeze();
        running++;
        background.run(() -> {
            try (view) {
                answers.fill(steps::containsKey, query -> steps.get(query).apply(view));
            }
            boolean sound = view.isSound();
            return () -> ended(answers, sound);
        });
    }

    private void ended(QueryAnswers answers, boolean sound) {
        running--;
        applier.end(answers, sound);
        startReaders();
    }
}
