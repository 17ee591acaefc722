package io.balsa.coordination;

import io.balsa.client.ConnectionSource;
import io.balsa.client.KeptSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.annotation.InternalApi;

/** The locks of {@link Coordination} for callers that must not block a thread. All of them share one session. */
@InternalApi
public final class AsyncLocks {
    /** Threads for callbacks of programs, which may block. */
    public static final Executor CALLBACKS = ListenerThreads.UNLIMITED;

    private final CurrentSession session;
    private final AtomicLong owners = new AtomicLong();

    /**
     * @param timeToLive of the session, at least one second
     * @param renewalInterval the longest time from one renewal to the next
     */
    public AsyncLocks(ConnectionSource cluster, Duration timeToLive, Duration renewalInterval) {
        this.session = new CurrentSession(cluster.connection(), timeToLive, renewalInterval);
    }

    /**
     * Gets a lock if it is free. Asks until the cluster answers or the session is lost.
     *
     * @param holder the name that operators see
     * @return empty when the lock is certainly taken. After a failure the caller has nothing to release
     */
    public CompletionStage<Optional<Held>> tryAcquire(String name, String holder) {
        return session.get().thenCompose(kept -> ask(kept, PermitClient.Wanted.of(name, 1, 1, holder)));
    }

    private CompletionStage<Optional<Held>> ask(KeptSession kept, PermitClient.Wanted wanted) {
        long owner = owners.incrementAndGet();
        return kept.submit(CoordinationMachines.LOCKS, wanted.by(owner, false).encode())
                .exceptionallyCompose(failure -> PermitClient.release(kept, wanted.name(), owner)
                        .thenCompose(released -> CompletableFuture.failedFuture(failure)))
                .thenApply(PermitClient::decode)
                .thenApply(reply -> switch (reply.status()) {
                    case GRANTED -> Optional.of(new Held(kept, wanted.name(), owner, reply.fence()));
                    case TAKEN -> Optional.empty();
                    default -> throw PermitClient.refusal(wanted, reply);
                });
    }

    /** Returns whether no lock can be acquired any more. */
    public boolean isClosed() {
        return session.isClosed();
    }

    /** Stops renewing. Holders learn at once that their locks are lost; others get them after the time to live. */
    public void abandon() {
        session.abandon();
    }
}
