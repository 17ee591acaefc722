package io.balsa.machine.query;

import io.balsa.machine.Interrupts;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.model.MachineAddress;
import io.balsa.protocol.Client;
import io.balsa.protocol.ClientRequest;
import io.balsa.protocol.reply.ClientReply;
import io.balsa.store.KeyedCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.Address;

/**
 * Queries whose clients wait until the state has changed. Each is answered when its condition holds, or when its time
 * is over.
 *
 * <p>The conditions are evaluated after commands have been applied, but no more than {@link #CHECKS_PER_TICK} of them
 * in one {@link #TICK}. So thousands of waiting clients delay commands only a little, and get their answers a tick
 * later. A {@link KeyedCondition} is evaluated only after a write to its keys. Time is measured in ticks, so the host
 * must call {@link #tick} at a fixed rate while queries wait.
 */
final class QueriesAwaitingChange {
    static final Duration TICK = Duration.ofMillis(50);
    private static final int CHECKS_PER_TICK = 25_000;

    /**
     * The most answers to each other process in one tick. Artery drops messages when more than 1024 wait for a
     * connection.
     */
    private static final int ANSWERS_PER_PROCESS = 600;

    /**
     * The answers that a {@link Budget} gets in each tick, and the most that it may send to one process. That leaves a
     * part of {@link #ANSWERS_PER_PROCESS} for the other budgets.
     */
    private static final int ANSWERS_PER_BUDGET = 500;

    /**
     * A {@link Budget} saves up the answers that it does not use, up to this number. So after a rare change, many
     * waiting queries are answered at once instead of over several ticks.
     */
    private static final int SAVED_ANSWERS = 2000;

    /**
     * The bytes of answers that a {@link Budget} may send in one tick, while many queries wait. One large value could
     * otherwise be copied for all of them at once.
     */
    private static final long BYTES_PER_TICK = 1024 * 1024;

    private final UnansweredQueries open;
    private final ToLongFunction<ClientRequest.Query> answer;
    private final Function<Client, Address> processOf;
    private final Map<Client, Set<Long>> requests = new HashMap<>();
    private final Map<Budget, Spent> spent = new HashMap<>();
    private final Map<Address, Integer> sent = new HashMap<>();
    private List<Waiting> waiting = new ArrayList<>();
    /** The queries that are refused as soon as their process has room for the answer. */
    private final List<Waiting> refused = new ArrayList<>();

    private long ticks;
    private int checksLeft = CHECKS_PER_TICK;
    private boolean changed;

    /** A query that waits at most until a tick. */
    private static final class Waiting {
        private final ClientRequest.Query query;
        private final String machine;
        private final Address process;
        private final BooleanSupplier condition;
        private final long lastTick;

        /** Cancels the wait for a write to the condition's keys; null while the condition must be evaluated. */
        private Runnable sleep;

        Waiting(ClientRequest.Query query, Address process, BooleanSupplier condition, long lastTick) {
            this.query = query;
            this.machine = machineOf(query);
            this.process = process;
            this.condition = condition;
            this.lastTick = lastTick;
        }

        /** A condition that throws counts as true, so that the query runs, fails in the same way, and is refused. */
        boolean isReady() {
            if (sleep != null) {
                return false;
            }
            try {
                if (holds(condition)) {
                    return true;
                }
            } catch (OutOfMemoryError fatal) {
                throw fatal;
            } catch (Throwable failed) {
                return true;
            }
            sleepIfKeyed();
            return false;
        }

        void sleepIfKeyed() {
            if (condition instanceof KeyedCondition keyed) {
                sleep = keyed.onChange(() -> sleep = null);
            }
        }

        void wake() {
            if (sleep != null) {
                sleep.run();
                sleep = null;
            }
        }
    }

    /**
     * A class of answers with its own {@link #ANSWERS_PER_BUDGET} and {@link #BYTES_PER_TICK}. Each machine has two:
     * one for queries whose change has come, and one for those whose time is over. So a large value or a crowd of
     * watchers delays neither another machine's answers, such as the grant of a lock, nor the queries that time out.
     */
    private record Budget(String machine, boolean ready) {}

    /** What a {@link Budget} has used. */
    private static final class Spent {
        /** The answers to each other process in this tick. */
        private final Map<Address, Integer> sent = new HashMap<>();

        /** The answers that later ticks have not yet made up for. */
        private int answers;

        private long bytes;

        /** Begins a tick. Returns true if the budget is whole again. */
        boolean recover() {
            sent.clear();
            answers -= ANSWERS_PER_BUDGET;
            bytes = 0;
            return answers <= 0;
        }
    }

    /**
     * @param answer answers a query from the present state, and returns the bytes of the answer
     * @param processOf returns the address of the actor system of a client
     */
    QueriesAwaitingChange(
            UnansweredQueries open, ToLongFunction<ClientRequest.Query> answer, Function<Client, Address> processOf) {
        this.open = open;
        this.processOf = processOf;
        this.answer = answer;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && refused.isEmpty();
    }

    /** Returns the request numbers of the waiting queries of a client. */
    Set<Long> requestsOf(Client client) {
        return requests.getOrDefault(client, Set.of());
    }

    static boolean holds(BooleanSupplier condition) {
        return Interrupts.clearedAfter(condition::getAsBoolean);
    }

    /** Keeps a query until its condition holds. Answers it at once when it does already, or when too many wait. */
    void add(ClientRequest.Query query, BooleanSupplier condition) {
        if (waitOf(query) > 0 && holds(condition)) {
            var _ = answer.applyAsLong(query);
        } else {
            addUnready(query, condition);
        }
    }

    /** Does the same for a condition that has just been false. */
    void addUnready(ClientRequest.Query query, BooleanSupplier condition) {
        if (waitOf(query) <= 0 || !open.startWaiting(query)) {
            var _ = answer.applyAsLong(query);
            return;
        }
        long lastTick = ticks + waitOf(query) / TICK.toMillis();
        waiting.add(new Waiting(query, processOf.apply(query.client()), condition, lastTick));
        waiting.getLast().sleepIfKeyed();
        requests.computeIfAbsent(query.client(), first -> new HashSet<>()).add(query.request());
    }

    private static long waitOf(ClientRequest.Query query) {
        return Math.min(query.waitMillis().orElse(0L), ClientRequest.Query.LONGEST_WAIT.toMillis());
    }

    /** Makes the next check evaluate every condition, even if none of its keys has been written. */
    void wakeAll() {
        waiting.forEach(Waiting::wake);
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
        sent.clear();
        spent.values().removeIf(Spent::recover);
        sendRefusals();
        check();
    }

    /** Tells the clients of all waiting queries that this server does not lead. */
    void refuseAll() {
        refused.addAll(waiting);
        waiting = new ArrayList<>();
        sendRefusals();
    }

    private void sendRefusals() {
        List<Waiting> due = List.copyOf(refused);
        refused.clear();
        for (Waiting one : due) {
            if (takeRoom(one.process, spent.computeIfAbsent(new Budget(one.machine, false), first -> new Spent()))) {
                forget(one);
                QueryAnswers.reject(one.query, ClientReply.Reason.NOT_LEADER);
            } else {
                refused.add(one);
            }
        }
    }

    private void check() {
        List<Waiting> before = waiting;
        checksLeft -= before.size();
        waiting = new ArrayList<>();
        boolean many = before.size() > open.largeAnswers();
        boolean deferred = false;
        for (Waiting one : before) {
            boolean ready = changed && one.isReady();
            boolean due = ready || ticks >= one.lastTick;
            if (!due || !answerWithin(new Budget(one.machine, ready), one, many)) {
                waiting.add(one);
                deferred |= ready;
            }
        }
        changed = deferred;
    }

    /** Returns false if the query has to wait for the next tick. */
    private boolean answerWithin(Budget budget, Waiting one, boolean many) {
        Spent used = spent.computeIfAbsent(budget, first -> new Spent());
        if (used.answers >= SAVED_ANSWERS || (many && used.bytes >= BYTES_PER_TICK) || !takeRoom(one.process, used)) {
            return false;
        }
        used.answers++;
        forget(one);
        used.bytes += answer.applyAsLong(one.query);
        return true;
    }

    /** Counts an answer to a process, or returns false if that has had enough for this tick. */
    private boolean takeRoom(Address process, Spent used) {
        if (process.hasLocalScope()) {
            return true;
        }
        if (sent.getOrDefault(process, 0) >= ANSWERS_PER_PROCESS
                || used.sent.getOrDefault(process, 0) >= ANSWERS_PER_BUDGET) {
            return false;
        }
        sent.merge(process, 1, Integer::sum);
        used.sent.merge(process, 1, Integer::sum);
        return true;
    }

    private void forget(Waiting one) {
        ClientRequest.Query query = one.query;
        one.wake();
        requests.computeIfPresent(query.client(), (client, numbers) -> {
            numbers.remove(query.request());
            return numbers.isEmpty() ? null : numbers;
        });
        open.endWaiting(query);
    }
}
