package io.balsa.machine.query;

import io.balsa.machine.context.ApplierContext;
import io.balsa.machine.context.ApplierParts;
import io.balsa.machine.disk.StoreHost;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.store.FrozenStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queries that read the store, which other threads answer while commands are applied. A query gets its view only when a
 * reader is free: a later state is as good, and the queries that wait then keep no old writes in memory.
 *
 * <p>Long queries leave room for short ones. When all readers have long queries, a spare reader takes the new ones. If
 * it gets a long one too and more are waiting, the client with the most readers loses its youngest query. That query
 * begins again when one of the regular readers is free.
 *
 * <p>A query is ended by making its next access of the store fail.
 */
final class BackgroundQueries {
    /** A query that has read for this time is long. */
    static final Duration SHORT = Duration.ofMillis(100);

    private final StoreHost store;
    private final ApplierContext context;
    private final OnApplier applier;
    private final LongSupplier nanos;
    private final int readers;
    private final long longestRun;
    private final long longestWait;
    private final QueryQueue untried = new QueryQueue();
    private final QueryQueue displaced = new QueryQueue();

    /** The queries that are on readers, oldest first. */
    private final List<Running> running = new ArrayList<>();

    /** A query on a reader. */
    private static final class Running {
        private final PendingQuery query;
        private final FrozenStore view;
        private final long since;
        private boolean cancelled;
        private boolean isDisplaced;
        private long cancelledAt;

        Running(PendingQuery query, FrozenStore view, long since) {
            this.query = query;
            this.view = view;
            this.since = since;
        }

        Client client() {
            return query.query().client();
        }

        void cancel(String reason, long now) {
            view.cancel(reason);
            cancelled = true;
            cancelledAt = now;
        }

        /** Returns whether its reader will probably be free soon. */
        boolean mayEndSoon(long now) {
            return now - (cancelled ? cancelledAt : since) < SHORT.toNanos();
        }
    }

    /** What must be done on the applier's thread. */
    interface OnApplier {

        /** Returns the answers with those of the machines on the heap; empty when the query was rejected. */
        Optional<QueryAnswers> begin(PendingQuery query, Predicate<byte[]> later);

        /** @param sound whether the view was free of damage, and was not replaced */
        void end(PendingQuery query, QueryAnswers answers, boolean sound);

        /** The query has found no reader in time, or its client has given up. */
        void busy(PendingQuery query);
    }

    BackgroundQueries(StoreHost store, ApplierContext context, OnApplier applier) {
        ApplierParts parts = context.parts();
        this.store = store;
        this.context = context;
        this.nanos = parts.nanos();
        this.readers = parts.disk().settings().readers();
        this.longestRun = parts.disk().settings().maxQueryTime().toNanos();
        this.longestWait = Math.min(longestRun, QueryQueue.LONGEST_WAIT.toNanos());
        this.applier = applier;
    }

    boolean isNeededFor(ClientRequest.Query query) {
        return store.isInUse() && Stream.of(query.queries()).anyMatch(this::readsStore);
    }

    private boolean readsStore(byte[] query) {
        return store.queryInBackground(query).isPresent();
    }

    /** Returns whether {@link #tick} has nothing to do. Queries wait only while others run. */
    boolean isIdle() {
        return running.isEmpty();
    }

    void add(PendingQuery query) {
        untried.add(query, nanos.getAsLong());
        startReaders();
    }

    /** Returns the queries that a client need not send again, however long they take. */
    Stream<Long> requestsOf(Client client) {
        Stream<Long> atWork = running.stream()
                .filter(one -> one.client().equals(client))
                .map(one -> one.query.query().request());
        return Stream.concat(atWork, Stream.concat(untried.requestsOf(client), displaced.requestsOf(client)));
    }

    private void startReaders() {
        for (Optional<PendingQuery> next = next(); next.isPresent(); next = next()) {
            PendingQuery query = next.get();
            applier.begin(query, this::readsStore).ifPresent(answers -> start(query, answers));
        }
    }

    /**
     * Returns the next query for a free reader. Displaced queries come first, because new queries can also use the
     * spare reader.
     */
    private Optional<PendingQuery> next() {
        if (running.size() < readers) {
            return displaced.take(any -> true).or(() -> untried.take(any -> true));
        }
        return running.size() == readers && areAllLong() ? untried.take(any -> true) : Optional.empty();
    }

    private boolean areAllLong() {
        long now = nanos.getAsLong();
        return running.stream().noneMatch(one -> one.mayEndSoon(now));
    }

    private void start(PendingQuery query, QueryAnswers answers) {
        IdentityHashMap<byte[], Function<FrozenStore, byte[]>> steps = new IdentityHashMap<>();
        for (byte[] one : query.query().queries()) {
            store.queryInBackground(one).ifPresent(step -> steps.put(one, step));
        }
        FrozenStore view = store.freeze();
        Running reader = new Running(query, view, nanos.getAsLong());
        running.add(reader);
        context.inBackground(() -> {
            try (view) {
                answers.fill(steps::containsKey, one -> answer(steps.get(one), view));
            }
            boolean sound = view.isSound();
            return () -> ended(reader, answers, sound);
        });
    }

    /**
     * Runs one query on a view. Fails if the view was cancelled meanwhile, because the machine may have caught that
     * exception and answered from a part of the state.
     */
    private static byte[] answer(Function<FrozenStore, byte[]> step, FrozenStore view) {
        byte[] answer = step.apply(view);
        view.requireWanted();
        return answer;
    }

    /** Ends the queries whose time is over, and makes room for those that wait behind long ones. */
    void tick() {
        long now = nanos.getAsLong();
        running.stream().filter(one -> !one.cancelled).forEach(one -> cancelIfOver(one, now));
        untried.takeExpired(now, now - longestWait).forEach(applier::busy);
        displaced.takeExpired(now, now - longestRun).forEach(applier::busy);
        startReaders();
        if (!untried.isEmpty() && running.size() > readers && areAllLong()) {
            displaceOne(now);
        }
    }

    private void cancelIfOver(Running one, long now) {
        if (one.query.isAbandoned(now)) {
            one.cancel("the client of the query has given up", now);
        } else if (now - one.since > longestRun) {
            one.cancel("the query has taken longer than raft.store.max-query-time; ask for less at a time", now);
        }
    }

    private void displaceOne(long now) {
        running.stream()
                .filter(one -> !one.cancelled)
                .max(Comparator.comparingLong(this::readersOfClient).thenComparingInt(running::indexOf))
                .ifPresent(one -> {
                    one.isDisplaced = true;
                    one.cancel("the query makes room for others, and will begin again", now);
                });
    }

    private long readersOfClient(Running query) {
        return running.stream()
                .filter(one -> one.client().equals(query.client()))
                .count();
    }

    private void ended(Running reader, QueryAnswers answers, boolean sound) {
        running.remove(reader);
        long now = nanos.getAsLong();
        boolean interrupted = reader.cancelled && answers.hasFailed();
        if (interrupted && reader.query.isAbandoned(now)) {
            applier.busy(reader.query);
        } else if (interrupted && reader.isDisplaced) {
            displaced.add(reader.query, now);
        } else {
            applier.end(reader.query, answers, sound);
        }
        startReaders();
    }
}
