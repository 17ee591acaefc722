package io.balsa.schedule;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.released.Levels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A cluster in one object, with the real machines. Its sessions expire, and apply each sequence once. */
public final class FakeLeader implements AutoCloseable {
    private final NamedMachines machines = CoordinationMachines.beside(new KeyValueMachine());
    private final ScheduledThreadPoolExecutor timer = newThread("leader");
    private final Map<Long, Session> sessions = new TreeMap<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private long index = 1;

    private static final class Session {
        private final Map<Long, Applied> replies = new TreeMap<>();
        private final long timeToLive;
        private long usedAt = System.nanoTime();

        Session(Duration timeToLive) {
            this.timeToLive = timeToLive.toNanos();
        }
    }

    private record Waiting(BooleanSupplier ready, byte[] query, Consumer<Applied> answer) {}

    FakeLeader() {
        machines.formatLevel(Levels.THIRD, index);
    }

    /** Returns a thread that drops its tasks when it is shut down. */
    public static ScheduledThreadPoolExecutor newThread(String name) {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
                1, task -> new Thread(task, name), new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return thread;
    }

    /** Runs a task later. The executor would keep its exception to itself. */
    public static void after(ScheduledThreadPoolExecutor thread, long nanos, Runnable task) {
        Runnable reported = () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                Thread own = Thread.currentThread();
                own.getUncaughtExceptionHandler().uncaughtException(own, failure);
            }
        };
        Object _ = thread.schedule(reported, nanos, TimeUnit.NANOSECONDS);
    }

    public synchronized long open(Duration timeToLive) {
        long id = ++index;
        sessions.put(id, new Session(timeToLive));
        expireIfDue(id);
        return id;
    }

    public synchronized Outcome<Applied> submit(long id, long sequence, byte[] command) {
        Session session = sessions.get(id);
        if (session == null) {
            return new Outcome.Refused<>(Outcome.Refusal.SESSION_EXPIRED, "the session has ended");
        }
        session.usedAt = System.nanoTime();
        return new Outcome.Done<>(session.replies.computeIfAbsent(sequence, first -> apply(id, command)));
    }

    /** @param session 0 for none */
    public synchronized Applied apply(long session, byte[] command) {
        byte[] reply = machines.apply(new Origin(++index, 0, session), command);
        answerWaiting();
        return new Applied(index, reply);
    }

    public synchronized Applied query(byte[] query) {
        return new Applied(index, machines.query(query));
    }

    public synchronized void await(byte[] query, Duration wait, Consumer<Applied> answer) {
        Waiting one = new Waiting(machines.readyFor(query), query, answer);
        waiting.add(one);
        answerWaiting();
        after(timer, wait.toNanos(), () -> answer(one));
    }

    public synchronized void end(long session) {
        if (sessions.remove(session) != null) {
            machines.sessionEnded(new Origin(++index, 0, session));
            answerWaiting();
        }
    }

    synchronized boolean isOpen(long session) {
        return sessions.containsKey(session);
    }

    synchronized void endSessions() {
        List.copyOf(sessions.keySet()).forEach(this::end);
    }

    private synchronized void expireIfDue(long id) {
        Session session = sessions.get(id);
        long left = session == null ? 0 : session.usedAt + session.timeToLive - System.nanoTime();
        if (left > 0) {
            after(timer, left, () -> expireIfDue(id));
        } else {
            end(id);
        }
    }

    private void answerWaiting() {
        waiting.stream().filter(one -> one.ready().getAsBoolean()).toList().forEach(this::answer);
    }

    private synchronized void answer(Waiting one) {
        if (waiting.remove(one)) {
            one.answer().accept(query(one.query()));
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
