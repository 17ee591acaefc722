package io.balsa.coordination;

import io.balsa.client.KeptSession;
import io.balsa.client.SessionLostException;
import io.balsa.kv.KvCommand;
import io.balsa.threads.TimerThread;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * A value that is stored as long as this program lives and reaches the cluster. When an outage or a pause has removed
 * it, it is stored again, until the program closes this object or its {@link Coordination}.
 */
public final class Registration implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Context context;
    private final KvCommand.PutExpiring put;
    private final Context.Activity activity = this::stop;
    private final Consumer<String> onLoss = this::onLost;

    /** Guards the fields below. The program could block the monitor of this object. */
    private final Object lock = new Object();

    /** The session in which the value was last stored. */
    private Optional<KeptSession> owner = Optional.empty();

    private CompletionStage<?> storing = CompletableFuture.completedFuture(null);
    private Future<?> timer = CompletableFuture.completedFuture(null);

    /** Whether a command of a lost session may still arrive, which would take the value into that session. */
    private boolean mayBeOvertaken;

    private boolean closed;

    private Registration(Context context, KvCommand.PutExpiring put) {
        this.context = context;
        this.put = put;
    }

    /** Stores the value for the first time. If that fails, or the program stops waiting, the value is removed. */
    static Operation<Registration> of(Context context, KvCommand.PutExpiring put) {
        return Operation.revocable(context.ofProgram(), () -> {
            Registration registration = new Registration(context, put);
            CompletionStage<Registration> stored = registration.store().thenApply(done -> registration);
            context.add(registration.activity);
            stored.exceptionally(failure -> {
                registration.remove();
                return null;
            });
            return new Operation.Begun<>(stored, registration::remove);
        });
    }

    /** Returns whether the value was stored in a session that is still alive. */
    public boolean isRegistered() {
        synchronized (lock) {
            return !closed && owner.filter(KeptSession::isAlive).isPresent();
        }
    }

    /**
     * Removes the value, unless another one has replaced it. Waits for up to two seconds for the confirmation, also on
     * an interrupted thread. Without one, the session goes on trying in the background.
     */
    @Override
    public void close() {
        Waits.uninterruptibly(remove(), CLOSE_TIMEOUT);
    }

    /** Does {@link #close} without blocking. The stage never fails. */
    public CompletionStage<Void> closeAsync() {
        return context.ofProgram().handOver(remove().handle((removed, lostMeanwhile) -> null));
    }

    private CompletionStage<?> store() {
        CompletableFuture<Void> begin = new CompletableFuture<>();
        CompletionStage<?> stored = begin.thenCompose(now -> context.session().get())
                .thenCompose(session -> KeyClient.submit(session, put).thenRun(() -> onStored(session)));
        synchronized (lock) {
            if (closed) {
                return storing;
            }
            storing = stored;
        }
        begin.complete(null);
        return stored;
    }

    private void onStored(KeptSession session) {
        synchronized (lock) {
            owner = Optional.of(session);
            if (mayBeOvertaken) {
                mayBeOvertaken = false;
                storeAfter(context.connection().timeout());
            }
        }
        session.addListener(onLoss);
    }

    private void storeAfter(Duration time) {
        synchronized (lock) {
            timer.cancel(false);
            if (!closed && !context.session().isClosed()) {
                timer = TimerThread.after(time, () -> store().whenComplete((stored, failure) -> retryAfter(failure)));
            }
        }
    }

    private void onLost(String reason) {
        storeAfter(Duration.ZERO);
    }

    private void retryAfter(Throwable failure) {
        if (failure == null) {
            return;
        }
        synchronized (lock) {
            mayBeOvertaken |= Operation.unchecked(failure) instanceof SessionLostException;
        }
        storeAfter(PAUSE);
    }

    /** Stores the value no more. It ends with its session. */
    private CompletionStage<?> stop() {
        context.remove(activity);
        synchronized (lock) {
            closed = true;
            timer.cancel(false);
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Waits for the last attempt to store the value, which could be applied after the removal otherwise. */
    private CompletionStage<?> remove() {
        CompletionStage<?> unused = stop();
        CompletionStage<?> last;
        synchronized (lock) {
            last = storing;
        }
        return last.handle((stored, failure) -> takeOwner()).thenCompose(this::removeIn);
    }

    private Optional<KeptSession> takeOwner() {
        synchronized (lock) {
            Optional<KeptSession> last = owner;
            owner = Optional.empty();
            return last;
        }
    }

    private CompletionStage<?> removeIn(Optional<KeptSession> session) {
        if (session.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        session.get().removeListener(onLoss);
        return KeyClient.submit(
                session.get(),
                new KvCommand.Transaction(
                        List.of(new KvCommand.Condition(put.key(), Optional.of(put.value()))),
                        List.of(new KvCommand.Delete(put.key()))));
    }
}
