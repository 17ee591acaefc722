package io.balsa.client;

import io.balsa.Applied;
import io.balsa.client.delivery.Outcome;
import io.balsa.threads.ClientEnvironment;
import io.balsa.threads.Log;
import io.balsa.threads.OwnThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Completes the stages that a client gives to its program, one after the other, and so runs their callbacks. The
 * client's own thread renews sessions, and must never wait for them.
 *
 * <p>When one callback keeps others waiting for a second, another thread takes over, and the log shows where the first
 * one stands.
 */
final class CallbackThread implements Callbacks {
    private static final Log LOG = new Log(Connection.class);
    private static final ThreadLocal<CallbackThread> CURRENT = new ThreadLocal<>();

    /**
     * A callback counts as blocking when this many checks in a row find it still running. Checks are counted instead of
     * time, so that a pause of the whole process counts only once.
     */
    private static final int CHECKS = 4;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final int MOST_BLOCKED = 100;

    /** How often a result may pass this thread on its way to the program, as that of a set does. */
    private static final int MOST_HOPS = 4;

    /** The bytes of memory that a waiting answer takes in addition to its content. */
    private static final int OVERHEAD = 128;

    /** With this many waiting answers, the calls of their callbacks are gathered. Fewer are not worth a timer. */
    private static final int BATCH = 4;

    private final long maxBytes;
    private final CallGathering gathering;
    private final ClientEnvironment environment;
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final Deque<Answer<?>> waiting = new ArrayDeque<>();
    private volatile long waitingBytes;

    private final Set<Call> calls = ConcurrentHashMap.newKeySet();

    /** The turn that takes the waiting answers; null while there are none. */
    private Turn turn;

    private Future<?> check = CompletableFuture.completedFuture(null);
    private boolean checking;
    private int checksOfThisCallback;
    private int blocked;

    /**
     * The turn of one thread as the callback thread. It ends when no answer waits, or when another thread takes over.
     */
    private final class Turn implements Runnable {
        private volatile Thread thread;

        @Override
        public void run() {
            thread = Thread.currentThread();
            CURRENT.set(CallbackThread.this);
            try {
                OwnThreads.withLoader(loader, this::completeAll);
            } finally {
                CURRENT.remove();
                gathering.end();
            }
        }

        private void completeAll() {
            for (Answer<?> answer = next(this); answer != null; answer = next(this)) {
                Thread.interrupted(); // left by the callback before
                answer.complete();
            }
        }
    }

    /**
     * The future of an answer, or one that depends on it. It refuses to let a callback wait for it, because the
     * callback's own thread would have to complete it.
     */
    private final class Stage<T> extends CompletableFuture<T> {
        private final CompletableFuture<?> answer;

        Stage() {
            this.answer = this;
        }

        private Stage(CompletableFuture<?> answer) {
            this.answer = answer;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Stage<>(answer);
        }

        @Override
        public T join() {
            refuseCallback();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            refuseCallback();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            refuseCallback();
            return super.get(timeout, unit);
        }

        private void refuseCallback() {
            if (!answer.isDone() && !isDone() && isCurrentThread()) {
                IllegalStateException mistake = new IllegalStateException("a callback of a stage waits for a later"
                        + " stage of the same client. That request goes on. Use thenCompose instead of join or get");
                LOG.error("a wait was refused", mistake);
                throw mistake;
            }
        }
    }

    /** The result of a request on its way to the future of the program. */
    private final class Answer<T> implements BiConsumer<T, Throwable>, Consumer<Outcome<T>> {
        private final CompletableFuture<T> future = new Stage<>();
        private T value;
        private Throwable failure;

        /** Set while this thread hands the request in. A refusal at that moment fails the future at once. */
        private volatile Thread submitter;

        @Override
        public void accept(T result, Throwable problem) {
            value = result;
            failure = problem;
            add(this);
        }

        @Override
        public void accept(Outcome<T> outcome) {
            if (outcome instanceof Outcome.Done<T> done) {
                accept(done.value(), null);
            } else if (Thread.currentThread().equals(submitter)) {
                future.completeExceptionally(OutcomeFuture.failure(outcome));
            } else {
                accept(null, OutcomeFuture.failure(outcome));
            }
        }

        long bytes() {
            Object content = value instanceof Applied applied ? applied.reply() : value;
            return OVERHEAD + (content instanceof byte[] bytes ? bytes.length : 0L);
        }

        void complete() {
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        }
    }

    /**
     * @param maxBytes the size of the waiting answers above which this object {@link #isFull}
     */
    CallbackThread(long maxBytes, CallGathering gathering, ClientEnvironment environment) {
        this.environment = environment;
        this.gathering = gathering;
        this.maxBytes = maxBytes;
    }

    @Override
    public <T> CompletionStage<T> begin(Supplier<CompletionStage<T>> request) {
        return isFull() ? busy() : completing(request.get());
    }

    private static <T> CompletionStage<T> busy() {
        return CompletableFuture.failedFuture(new UnavailableException("busy: answers of more than"
                + " raft.client.max-pending wait for their callbacks; submit less, or make the callbacks faster"));
    }

    @Override
    public <T> CompletionStage<T> completing(CompletionStage<T> stage) {
        if (stage.toCompletableFuture().isCompletedExceptionally()) {
            return stage;
        }
        Answer<T> answer = new Answer<>();
        stage.whenComplete(answer);
        return answer.future;
    }

    /** Runs an action on this thread, after the callbacks of the answers so far. */
    @Override
    public void execute(Runnable action) {
        Answer<Void> due = new Answer<>();
        Future<?> _ = due.future.thenRun(action);
        add(due);
    }

    @Override
    public CompletionStage<Applied> submit(RequestQueue queue, byte[] command) {
        if (isFull()) {
            return busy();
        }
        Answer<Applied> answer = new Answer<>();
        answer.submitter = Thread.currentThread();
        queue.submit(command, answer);
        answer.submitter = null;
        return answer.future;
    }

    @Override
    public <T> CompletableFuture<T> newStage() {
        return new Stage<>();
    }

    @Override
    public void executeAlone(Runnable task) {
        Call call = new Call();
        calls.add(call);
        environment.callbacks().execute(() -> {
            call.thread = Thread.currentThread();
            try {
                task.run();
            } finally {
                calls.remove(call);
                call.returned.complete(null);
            }
        });
    }

    /** A call of the program's code on a thread of its own, which is null until it has begun. */
    private static final class Call {
        private final CompletableFuture<Void> returned = new CompletableFuture<>();
        private volatile Thread thread;
    }

    /** Returns whether the program submits requests faster than its callbacks take the answers. */
    boolean isFull() {
        return waitingBytes > maxBytes;
    }

    @Override
    public boolean isCurrentThread() {
        return CURRENT.get() == this;
    }

    @Override
    public void await(Duration limit) {
        Stream<CompletionStage<?>> answers = isCurrentThread() ? Stream.empty() : Stream.of(drained(MOST_HOPS));
        Stream<CompletableFuture<Void>> subscribers = calls.stream()
                .filter(call -> call.thread != Thread.currentThread())
                .map(call -> call.returned);
        environment.await(
                CompletableFuture.allOf(Stream.concat(answers, subscribers)
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new)),
                limit);
        synchronized (this) {
            if (waiting.isEmpty() && check.cancel(false)) {
                checking = false;
            }
        }
    }

    /** Completes after the waiting answers, and after those that their callbacks add. */
    private CompletionStage<Void> drained(int hops) {
        CompletableFuture<Void> behind = new CompletableFuture<>();
        // Attached first, so that it runs between two answers. Another thread would miss the one that is running.
        CompletionStage<Void> all =
                behind.thenCompose(reached -> hops > 1 && waitingBytes > 0 ? drained(hops - 1) : behind);
        execute(() -> behind.complete(null));
        return all;
    }

    private void add(Answer<?> answer) {
        Turn first;
        synchronized (this) {
            waiting.add(answer);
            waitingBytes = waitingBytes + answer.bytes();
            if (waiting.size() == BATCH) {
                gathering.begin();
            }
            if (turn != null) {
                checkLater();
                return;
            }
            first = new Turn();
            turn = first;
        }
        environment.callbacks().execute(first);
    }

    /**
     * Returns the next answer to complete, or null when the turn is over because no answer waits or another thread has
     * taken over.
     */
    private synchronized Answer<?> next(Turn asking) {
        if (asking != turn) {
            blocked--;
            return null;
        }
        checksOfThisCallback = 0;
        Answer<?> answer = waiting.poll();
        if (answer == null) {
            turn = null;
        } else {
            waitingBytes = waitingBytes - answer.bytes();
        }
        return answer;
    }

    private void checkLater() {
        if (!checking) {
            checking = true;
            check = environment.after(CHECK_INTERVAL, this::check);
        }
    }

    private synchronized void check() {
        checking = false;
        if (waiting.isEmpty()) {
            return;
        }
        checkLater();
        Thread stuck = turn.thread;
        if (stuck != null && ++checksOfThisCallback >= CHECKS && blocked < MOST_BLOCKED) {
            blocked++;
            StackTraceElement[] stack = stuck.getStackTrace(); // before the next turn lets it go on
            turn = new Turn();
            environment.callbacks().execute(turn);
            boolean isLast = blocked == MOST_BLOCKED;
            environment.callbacks().execute(() -> warn(stack, isLast));
        }
    }

    private static void warn(StackTraceElement[] stack, boolean isLast) {
        Exception where = new Exception("the callback is here");
        where.setStackTrace(stack);
        LOG.warn(
                "a callback has kept the answers of the client waiting for a second, so another thread takes over."
                        + " Run work that blocks on an executor of your own, for example with thenAcceptAsync",
                where);
        if (isLast) {
            LOG.error("{} callbacks block now. The next one stops all stages until one of them returns", MOST_BLOCKED);
        }
    }
}
