package io.balsa.pekko;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.SessionLostException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.AsyncLocks;
import io.balsa.coordination.Held;
import io.balsa.threads.QueuedLogger;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.slf4j.Logger;

/**
 * Pekko's {@link Lease}, as the lock of the same name in the cluster. Pekko creates it from the section {@code
 * raft.lease}.
 *
 * <p>{@code acquire} returns true when the grant is committed, and false when the lease is known to be taken. Otherwise
 * it fails with a {@link LeaseException} within {@code lease-operation-timeout}, and a grant that comes later is
 * released. The holder may acquire the lease again; one {@code release} ends it. A restarted process is a different
 * owner.
 *
 * <p>When renewals fail, {@link #checkLease} turns false and the last callback for this grant is called, before another
 * owner can get the lease. A process that was paused learns it late, so external storage should check the
 * {@link #fence}. After a loss in the first second, the callback is called up to ten more times, until the next release
 * or grant.
 *
 * <p>Stages complete, and callbacks run, on threads that may block. Exceptions from callbacks are logged.
 *
 * <p>The leases of Pekko's split brain resolver and of cluster singletons are recognized by their names, and follow
 * additional rules. The resolver keeps its lease for {@code release-after} from its last decision, and asks the nodes
 * for every decision: {@code release} returns false until then, and {@code checkLease} always does. A singleton's
 * callback for a loss is repeated once a second without a limit, because its manager may have received the loss before
 * the grant.
 *
 * <p>All leases of an actor system with the same timing settings share one session. The cluster caps
 * {@code heartbeat-timeout} at {@code raft.session.expire-after}. When the actor system terminates during a
 * {@code release}, the cluster has one more second to confirm it.
 */
public final class BalsaLease extends Lease {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final Logger LOG = QueuedLogger.of(BalsaLease.class);

    private final LeaseSettings settings;
    private final Leases leases;
    private final AsyncLocks locks;
    private final LeaseCaller caller;
    private final LeaseOperations operations;

    /** The last grant that was not released. It may be lost. */
    private volatile Optional<LeaseGrant> grant = Optional.empty();

    /** When {@code acquire} last found the lease held, in nanoseconds. */
    private volatile long acquiredAt;

    /** Starts the extension {@link Balsa} if it is not yet running. */
    public BalsaLease(LeaseSettings settings, ExtendedActorSystem system) {
        this(LeaseChecks.checked(settings), Balsa.get(system).leases());
    }

    BalsaLease(LeaseSettings settings, Leases leases) {
        this.settings = settings;
        this.leases = leases;
        this.locks = leases.locks(settings.timeoutSettings());
        this.caller = leases.callerOf(settings.leaseName());
        this.operations = new LeaseOperations(settings, leases.timers());
        caller.warning().ifPresent(LOG::warn);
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
        if (caller.isSingleton() && grant.isPresent() && !isHeld()) {
            // A manager whose singleton had stopped answers a loss with acquire and then release, and starts the
            // singleton if it is told true. After false it asks again.
            endGrant();
            return answer.give(false);
        }
        // The resolver always asks the cluster. The answer renews the session, so the lease outlasts the attempt of the
        // other half.
        if (!caller.isResolver() && acquireAgain(onLost, answer)) {
            return answer.give(true);
        }
        return locks.tryAcquire(settings.leaseName(), settings.ownerName())
                .thenCompose(held -> held.isPresent()
                        ? onGranted(held.get(), onLost, answer)
                        : answer.give(acquireAgain(onLost, answer)))
                .handle((done, failure) ->
                        failure == null ? CompletableFuture.completedFuture(null) : retry(failure, onLost, answer))
                .thenCompose(next -> next);
    }

    /** Looks at the lock again after the callback is replaced, so that a loss in between is not missed. */
    private boolean acquireAgain(Optional<Consumer<Optional<Throwable>>> onLost, LeaseOperations.Answer answer) {
        if (isHeld()) {
            acquiredAt = leases.timers().nanos();
            onLost.ifPresent(callback -> grant.orElseThrow().listen(callback, answer));
        }
        return isHeld();
    }

    private CompletionStage<?> retry(
            Throwable failure, Optional<Consumer<Optional<Throwable>>> onLost, LeaseOperations.Answer answer) {
        Throwable cause = answer.noteProblem(failure);
        return isTemporary(cause) && !locks.isClosed()
                ? leases.timers().pause(RETRY_PAUSE).thenCompose(paused -> acquire(onLost, answer))
                : CompletableFuture.failedFuture(cause);
    }

    private static boolean isTemporary(Throwable cause) {
        return cause instanceof UnavailableException
                || cause instanceof OutcomeUnknownException
                || cause instanceof SessionLostException;
    }

    private CompletionStage<Void> onGranted(
            Held held, Optional<Consumer<Optional<Throwable>>> onLost, LeaseOperations.Answer answer) {
        if (!answer.reserve()) {
            return giveBack(held);
        }
        LeaseGrant granted = new LeaseGrant(caller, held, leases);
        onLost.ifPresent(callback -> granted.listen(callback, answer));
        grant.ifPresent(LeaseGrant::end);
        grant = Optional.of(granted);
        acquiredAt = leases.timers().nanos();
        granted.begin();
        answer.giveReserved(true);
        caller.onGranted(held);
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns true when this owner does not hold the lease afterwards, even when it had lost it or never had it. After
     * a timeout the release continues in the background; it never frees a later acquisition.
     */
    @Override
    public CompletionStage<Boolean> release() {
        return leases.releasing(operations.add("released", this::release));
    }

    private CompletionStage<Void> release(LeaseOperations.Answer answer) {
        if (isHeld() && caller.stillNeeds(Duration.ofNanos(leases.timers().nanos() - acquiredAt))) {
            return answer.give(false);
        }
        return endGrant()
                .map(held -> giveBack(held).thenCompose(released -> answer.give(true)))
                .orElseGet(() -> answer.give(true));
    }

    private Optional<Held> endGrant() {
        Optional<LeaseGrant> last = grant;
        grant = Optional.empty();
        last.ifPresent(LeaseGrant::end);
        return last.map(LeaseGrant::held);
    }

    /** Completes when the lock is released, or lost with its session. */
    private static CompletionStage<Void> giveBack(Held held) {
        return held.release().thenAccept(released -> {}).exceptionally(failure -> {
            if (failure.getCause() instanceof SessionLostException) {
                return null;
            }
            throw new CompletionException(failure.getCause());
        });
    }

    /**
     * Returns true when this owner certainly holds the lease. The split brain resolver always gets false: otherwise it
     * would decide a new split without {@code acquire}, and release the lease at the time set for the last one.
     */
    @Override
    public boolean checkLease() {
        return !caller.isResolver() && isHeld();
    }

    private boolean isHeld() {
        return fence().isPresent();
    }

    /** Returns a number that is larger than those of all earlier holders; empty when the lease may not be held. */
    public OptionalLong fence() {
        return grant.map(own -> Leases.fence(own.held())).orElse(OptionalLong.empty());
    }
}
