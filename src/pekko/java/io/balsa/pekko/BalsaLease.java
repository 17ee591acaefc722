package io.balsa.pekko;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.client.delivery.Outcome;
import io.balsa.coordination.AsyncLocks;
import io.balsa.coordination.Held;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;

/**
 * Pekko's {@link Lease}, as the lock of the same name in the cluster. Pekko creates it from the section {@code
 * raft.lease}.
 *
 * <p>{@code acquire} answers true when the grant is committed, and false when the lease is certainly taken. Otherwise
 * it fails with a {@link LeaseException} within {@code lease-operation-timeout}, and a grant that comes later is
 * released. The holder may acquire the lease again; one {@code release} ends it. A restarted process is another owner.
 *
 * <p>When renewals fail, {@link #checkLease} turns false and the last callback for this grant is called, before another
 * owner can get the lease. A process that was paused learns it late, so a storage should compare the {@link #fence}.
 * After a loss in the first second, the callback is called up to ten times more, until the next release or grant.
 */
public final class BalsaLease extends Lease {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    /**
     * A loss so soon after the grant may overtake it on the way to the caller, for example when the process was paused.
     * Pekko's singleton would ignore it and run without its lease. So such a loss is repeated at this interval.
     */
    private static final Duration EARLY = Duration.ofSeconds(1);

    private static final int REPETITIONS = 10;

    private final LeaseSettings settings;
    private final Leases leases;
    private final AsyncLocks locks;
    private final LeaseOperations operations;
    private volatile Optional<Grant> grant = Optional.empty();

    /** The lock, and the callback for its loss. */
    private record Grant(Held held, AtomicReference<Optional<Consumer<Optional<Throwable>>>> onLost) {}

    /** Starts the extension {@link Balsa} if it does not run yet. */
    public BalsaLease(LeaseSettings settings, ExtendedActorSystem system) {
        this(LeaseChecks.checked(settings), Balsa.get(system).leases());
    }

    BalsaLease(LeaseSettings settings, Leases leases) {
        this.settings = settings;
        this.leases = leases;
        this.locks = leases.locks(settings.timeoutSettings());
        this.operations = new LeaseOperations(settings);
    }

    @Override
    public LeaseSettings getSettings() {
        return settings;
    }

    @Override
    public CompletionStage<Boolean> acquire() {
        return operations.add("acquired", answer -> acquire(Optional.empty(), answer));
    }

    @Override
    public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> onLost) {
        Optional<Consumer<Optional<Throwable>>> callback = Optional.of(onLost);
        return operations.add("acquired", answer -> acquire(callback, answer));
    }

    private CompletionStage<?> acquire(Optional<Consumer<Optional<Throwable>>> onLost, LeaseOperations.Answer answer) {
        if (answer.isGiven()) {
            return CompletableFuture.completedFuture(null);
        }
        if (acquireAgain(onLost)) {
            return CompletableFuture.completedFuture(answer.give(true));
        }
        return locks.tryAcquire(settings.leaseName(), settings.ownerName())
                .thenCompose(held -> held.isPresent()
                        ? onGranted(new Grant(held.get(), new AtomicReference<>(onLost)), answer)
                        : CompletableFuture.completedFuture(answer.give(false)))
                .handle((done, failure) ->
                        failure == null ? CompletableFuture.completedFuture(null) : retry(failure, onLost, answer))
                .thenCompose(next -> next);
    }

    /** Looks at the lock again after the callback is replaced, so that a loss in between is not missed. */
    private boolean acquireAgain(Optional<Consumer<Optional<Throwable>>> onLost) {
        if (onLost.isPresent() && checkLease()) {
            grant.ifPresent(own -> own.onLost().set(onLost));
        }
        return checkLease();
    }

    private CompletionStage<?> retry(
            Throwable failure, Optional<Consumer<Optional<Throwable>>> onLost, LeaseOperations.Answer answer) {
        Throwable cause = answer.noteProblem(failure);
        return isTemporary(cause) && !locks.isClosed()
                ? LeaseOperations.after(RETRY_PAUSE).thenCompose(paused -> acquire(onLost, answer))
                : CompletableFuture.failedFuture(cause);
    }

    /** A new cluster refuses sessions as unsupported until its leader has heard from every node. */
    private static boolean isTemporary(Throwable cause) {
        return cause instanceof UnavailableException
                || cause instanceof OutcomeUnknownException
                || cause instanceof SessionLostException
                || (cause instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.UNSUPPORTED);
    }

    private CompletionStage<Boolean> onGranted(Grant granted, LeaseOperations.Answer answer) {
        if (!answer.reserve()) {
            return granted.held().release();
        }
        grant = Optional.of(granted);
        leases.granted(settings.leaseName(), granted.held());
        answer.giveReserved(true);
        AtomicBoolean hasLasted = new AtomicBoolean();
        LeaseOperations.after(EARLY).thenRun(() -> hasLasted.set(granted.held().isHeld()));
        granted.held().onLost(reason -> onLost(granted, reason, hasLasted.get() ? 0 : REPETITIONS));
        return CompletableFuture.completedFuture(true);
    }

    private void onLost(Grant lost, String reason, int repetitions) {
        leases.ended(settings.leaseName(), lost.held());
        LeaseException cause =
                new LeaseException("the lease " + settings.leaseName() + " is lost with its session: " + reason);
        lost.onLost().get().ifPresent(callback -> callback.accept(Optional.of(cause)));
        LeaseOperations.after(EARLY)
                .thenRunAsync(
                        () -> {
                            if (repetitions > 0 && grant.equals(Optional.of(lost))) {
                                onLost(lost, reason, repetitions - 1);
                            }
                        },
                        AsyncLocks.CALLBACKS);
    }

    /**
     * Answers false when this owner did not hold the lease. After a timeout the release is repeated in the background.
     */
    @Override
    public CompletionStage<Boolean> release() {
        return leases.releasing(operations.add("released", answer -> giveBack().thenAccept(answer::give)));
    }

    private CompletionStage<Boolean> giveBack() {
        Optional<Held> held = grant.map(Grant::held);
        grant = Optional.empty();
        held.ifPresent(own -> leases.ended(settings.leaseName(), own));
        return held.map(Held::release).orElse(CompletableFuture.completedFuture(false));
    }

    @Override
    public boolean checkLease() {
        return fence().isPresent();
    }

    /** Returns a number that is larger than those of all earlier holders; empty when {@link #checkLease} is false. */
    public OptionalLong fence() {
        return grant.map(own -> Leases.fence(own.held())).orElse(OptionalLong.empty());
    }
}
