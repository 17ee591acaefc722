package io.balsa.machine;

import io.balsa.model.MachineAddress;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * Queries whose clients wait until the state has changed. Each is answered when its condition holds, or when its time
 * is over.
 *
 * <p>The conditions are evaluated after commands have been applied, but no more than {@link #CHECKS_PER_TICK} of them
 * in one {@link #TICK}. So thousands of waiting clients delay commands only a little, and get their answers a tick
 * later. Time is measured in ticks, so the host must call {@link #tick} at a fixed rate while queries wait.
 */
final class QueriesAwaitingChange {
    static final Duration TICK = Duration.ofMillis(50);
    private static final int CHECKS_PER_TICK = 25_000;

    /** Artery drops messages when more than 1024 wait for a connection, and the clients may share one. */
    private static final int ANSWERS_PER_TICK = 600;

    /** For each {@link Budget}. The rest of {@link #ANSWERS_PER_TICK} is left for the others. */
    private static final int ANSWERS_PER_BUDGET = 500;

    /**
     * For each {@link Budget}, while more than a few wait. One large value could otherwise be copied for all of them at
     * once.
     */
    private static final long BYTES_PER_TICK = 1024 * 1024;

    private final UnansweredQueries open;
    private final ToLongFunction<ClientRequest.Query> answer;
    private final Map<Client, Set<Long>> requests = new HashMap<>();
    private final Map<Budget, Spent> spent = new HashMap<>();
    private List<Waiting> waiting = new ArrayList<>();
    private long ticks;
    private int checksLeft = CHECKS_PER_TICK;
    private int answersLeft = ANSWERS_PER_TICK;
    private boolean changed;

    /** A query that waits at most until a tick. */
    private record Waiting(ClientRequest.Query query, String machine, BooleanSupplier ready, long lastTick) {}

    /**
     * The answers that share {@link #ANSWERS_PER_BUDGET} and {@link #BYTES_PER_TICK}. So a large value or a crowd of
     * watchers delays neither the grant of a lock, which another machine gives, nor a query whose time is over without
     * a change.
     */
    private record Budget(String machine, boolean ready) {}

    /** What a {@link Budget} has used in this tick. */
    private static final class Spent {
        private int answers;
        private long bytes;
    }

    /**
     * @param answer answers a query from the present state, and returns the bytes of the answer
     */
    QueriesAwaitingChange(UnansweredQueries open, ToLongFunction<ClientRequest.Query> answer) {
        this.open = open;
        this.answer = answer;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns the request numbers of the waiting queries of a client. */
    Set<Long> requestsOf(Client client) {
        return requests.getOrDefault(client, Set.of());
    }

    /** Keeps a query until {@code ready}. Answers it at once when that is true already, or when too many wait. */
    void add(ClientRequest.Query query, BooleanSupplier ready) {
        long wait = Math.min(query.waitMillis().orElse(0L), ClientRequest.Query.LONGEST_WAIT.toMillis());
        if (wait <= 0 || ready.getAsBoolean() || !open.startWaiting(query)) {
            var unused = answer.applyAsLong(query);
        } else {
            waiting.add(new Waiting(query, machineOf(query), ready, ticks + wait / TICK.toMillis()));
            requests.computeIfAbsent(query.client(), first -> new HashSet<>()).add(query.request());
        }
    }

    private static String machineOf(ClientRequest.Query query) {
        byte[] bytes = query.queries()[0];
        return MachineAddress.isIn(bytes) ? MachineAddress.name(bytes) : "";
    }

    /** Answers what is ready after commands have been applied, unless that has to wait for the next tick. */
    void applied() {
        changed = true;
        if (checksLeft >= waiting.size()) {
            check();
        }
    }

    /** Answers what is ready or has waited long enough. */
    void tick() {
        ticks++;
        checksLeft = CHECKS_PER_TICK;
        answersLeft = ANSWERS_PER_TICK;
        spent.clear();
        check();
    }

    /** Returns true also when the condition fails: the query then fails likewise, and is refused. */
    private static boolean isReady(Waiting one) {
        try {
            return one.ready().getAsBoolean();
        } catch (RuntimeException | StackOverflowError | LinkageError failed) {
            return true;
        }
    }

    private void check() {
        List<Waiting> before = waiting;
        checksLeft -= before.size();
        waiting = new ArrayList<>();
        boolean many = before.size() > open.largeAnswers();
        boolean deferred = false;
        for (Waiting one : before) {
            boolean ready = answersLeft > 0 && changed && isReady(one);
            boolean due = ready || (answersLeft > 0 && ticks >= one.lastTick());
            if (!due || !answerWithin(new Budget(one.machine(), ready), one.query(), many)) {
                waiting.add(one);
                deferred |= ready;
            }
        }
        changed &= deferred || answersLeft == 0;
    }

    /** Returns false if the query has to wait for the next tick. */
    private boolean answerWithin(Budget budget, ClientRequest.Query query, boolean many) {
        Spent used = spent.computeIfAbsent(budget, first -> new Spent());
        if (used.answers >= ANSWERS_PER_BUDGET || (many && used.bytes >= BYTES_PER_TICK)) {
            return false;
        }
        answersLeft--;
        used.answers++;
        used.bytes += end(query);
        return true;
    }

    private long end(ClientRequest.Query query) {
        requests.computeIfPresent(query.client(), (client, numbers) -> {
            numbers.remove(query.request());
            return numbers.isEmpty() ? null : numbers;
        });
        open.endWaiting(query);
        return answer.applyAsLong(query);
    }
}
