package io.balsa.coordination;

import io.balsa.InternalApi;
import io.balsa.client.ConnectionSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The locks on which Pekko's leases are built. They share one session. Their stages complete on Balsa's own threads,
 * and the session is never closed, only abandoned.
 */
@InternalApi
public final class AsyncLocks {
    private final Context context;

    /**
     * @param timeToLive of the session, at least one second
     * @param renewalInterval the longest time from one renewal to the next
     */
    public AsyncLocks(ConnectionSource cluster, Duration timeToLive, Duration renewalInterval) {
        this.context = new Context(cluster.connection(), timeToLive, renewalInterval);
    }

    /**
     * Gets a lock if it is free. Asks until the cluster answers or the session is lost.
     *
     * @param holder the name that operators see
     * @return empty when the lock is certainly taken. After a failure the caller has nothing to release
     */
    public CompletionStage<Optional<Held>> tryAcquire(String name, String holder) {
        return context.sessionFor(KeyClient.bytes(name))
                .thenCompose(session -> ask(new OwnClaim(session, Wanted.of(name, 1, 1, holder), context.nextOwner())));
    }

    private CompletionStage<Optional<Held>> ask(OwnClaim claim) {
        return claim.acquire(false)
                .exceptionallyCompose(
                        failure -> claim.release().thenCompose(released -> CompletableFuture.failedFuture(failure)))
                .thenApply(reply -> switch (reply.status()) {
                    case GRANTED -> Optional.of(new Held(context, claim, reply.fence()));
                    case TAKEN -> Optional.empty();
                    default -> throw claim.wanted().refusal(reply);
                });
    }

    /** Returns whether no lock can be acquired any more. */
    public boolean isClosed() {
        return context.session().isClosed();
    }

    /** Stops renewing. Holders learn at once that their locks are lost; others get them after the time to live. */
    public void abandon() {
        context.session().abandon("it is no longer renewed");
    }
}
