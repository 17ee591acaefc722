package io.balsa.machine;

import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.store.FrozenStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries that read the store, which other threads answer while commands are applied. A query gets its view only when a
 * reader is free: a later state is as good, and the queries that wait then keep no old writes in memory.
 *
 * <p>A query may wait for a reader, and then read, for a limited time each. So queries that never end cannot keep all
 * others out for ever. Time is measured in ticks.
 */
final class BackgroundQueries {
    /** A client that still waits sends its query again, and that of one which has given up takes no reader. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

    private final StoreHost store;
    private final Background background;
    private final OnApplier applier;
    private final int readers;
    private final long mostTicks;
    private final long mostWaitingTicks;
    private final Deque<Queued> waiting = new ArrayDeque<>();

    /** The views that are being read, with the tick at which each was taken. */
    private final Map<FrozenStore, Long> running = new LinkedHashMap<>();

    /** The request numbers of the queries that wait or run. */
    private final Map<Client, Set<Long>> requests = new HashMap<>();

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

    BackgroundQueries(StoreHost store, Background background, DiskParts disk, OnApplier applier) {
        this.store = store;
        this.background = background;
        this.readers = disk.settings().readers();
        this.mostTicks = 1 + disk.settings().maxQueryTime().dividedBy(disk.fullRetry());
        this.mostWaitingTicks = Math.min(mostTicks, 1 + LONGEST_WAIT.dividedBy(disk.fullRetry()));
        this.applier = applier;
    }

    boolean isNeededFor(ClientRequest.Query query) {
        return store.isInUse() && Stream.of(query.queries()).anyMatch(this::readsStore);
    }

    private boolean readsStore(byte[] query) {
        return store.queryInBackground(query).isPresent();
    }

    void add(ClientRequest.Query query) {
        requests.computeIfAbsent(query.client(), first -> new HashSet<>()).add(query.request());
        waiting.addLast(new Queued(query, ticks));
        startReaders();
    }

    /** Returns the queries that a client need not send again, however long they take. */
    Set<Long> requestsOf(Client client) {
        return requests.getOrDefault(client, Set.of());
    }

    private void forget(ClientRequest.Query query) {
        requests.computeIfPresent(query.client(), (client, numbers) -> {
            numbers.remove(query.request());
            return numbers.isEmpty() ? null : numbers;
        });
    }

    private void startReaders() {
        while (running.size() < readers && !waiting.isEmpty()) {
            ClientRequest.Query query = waiting.removeFirst().query();
            applier.begin(query, this::readsStore).ifPresentOrElse(this::start, () -> forget(query));
        }
    }

    private void start(QueryAnswers answers) {
        IdentityHashMap<byte[], Function<FrozenStore, byte[]>> steps = new IdentityHashMap<>();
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
        while (!waiting.isEmpty() && ticks - waiting.getFirst().since() > mostWaitingTicks) {
            ClientRequest.Query query = waiting.removeFirst().query();
            forget(query);
            applier.busy(query);
        }
    }

    private void ended(FrozenStore view, QueryAnswers answers, boolean sound) {
        running.remove(view);
        forget(answers.query());
        applier.end(answers, sound);
        startReaders();
    }
}
