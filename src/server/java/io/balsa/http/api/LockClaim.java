package io.balsa.http.api;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.coordination.Decoding;
import io.balsa.http.handler.Gateway;
import io.balsa.http.handler.HttpProblem;
import io.balsa.http.handler.IdempotencyKey;
import io.balsa.http.handler.ProblemType;
import io.balsa.http.waiting.WaitLimit;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What one client wants of a lock: to acquire it once, and to release it.
 *
 * <p>The {@code Idempotency-Key} of the client names the acquisition. Its sequence is also the number of the owner. A
 * session applies each sequence only once, so no two acquisitions have the same owner, and a late request to release
 * one never ends another.
 *
 * <p>A repeated request gets the reply to the first one, which may be old: the client may have released the lock
 * since, or have used the key for another lock. So before this node says that a client holds the lock, it asks the
 * cluster.
 */
record LockClaim(Gateway gateway, IdempotencyKey key, LockQuery.Await query) {
    /**
     * @throws IllegalArgumentException when no lock can have this name
     */
    LockClaim(Gateway gateway, IdempotencyKey key, String name) {
        this(gateway, key, new LockQuery.Await(name, key.session(), key.sequence()));
    }

    String name() {
        return query.name();
    }

    long owner() {
        return query.owner();
    }

    /**
     * Acquires the lock. When the wait is over, the client leaves the queue.
     *
     * @return the fence. Fails with {@link ProblemType#TAKEN} only if the client certainly neither holds the lock nor
     *     waits for it
     */
    CompletionStage<Long> acquire(LockCommand command, WaitLimit waitLimit) {
        return gateway.submit(CoordinationMachines.LOCKS, Optional.of(key), command.encode())
                .thenCompose(applied -> {
                    LockReply reply = first(applied.reply());
                    return switch (reply.status()) {
                        case GRANTED, WAITING -> awaitGrant(waitLimit);
                        case TAKEN -> throw taken();
                        case OTHER_LIMIT ->
                            throw HttpProblem.of(
                                    ProblemType.CONFLICT,
                                    name() + " is in use with another limit; GET /api/v1/locks/" + name()
                                            + " shows it");
                        default -> throw reply.equals(LockReply.FOREIGN_TAG) ? KvReplies.foreignTag() : keyReused();
                    };
                });
    }

    /** Ends the hold, or the wait in the queue. */
    CompletionStage<?> release() {
        return end(true)
                .thenCompose(reply -> reply.status() == Status.RELEASED ? completed(reply) : preventAcquisition())
                .thenAccept(reply -> {
                    if (reply.status() != Status.RELEASED) {
                        throw HttpProblem.of(
                                ProblemType.NOT_HELD,
                                "nothing of " + name()
                                        + " is held under this Idempotency-Key; send the one with which it"
                                        + " was acquired");
                    }
                });
    }

    /**
     * Uses the sequence for a command that changes nothing. After that the cluster never applies an acquisition that is
     * still on its way. Then releases the lock again, in case the acquisition was faster.
     */
    private CompletionStage<LockReply> preventAcquisition() {
        return gateway.submit(CoordinationMachines.LOCKS, Optional.of(key), new LockCommand.Renew().encode())
                .handle((applied, failure) -> {
                    if (failure != null && !HttpProblem.of(failure).type().isRefusedCommand()) {
                        throw HttpProblem.of(failure);
                    }
                    return end(true);
                })
                .thenCompose(ended -> ended);
    }

    private CompletionStage<Long> awaitGrant(WaitLimit waitLimit) {
        return waitLimit
                .forGrant()
                .until(
                        reply -> reply.status() != Status.WAITING,
                        wait -> gateway.await(CoordinationMachines.LOCKS, query.encode(), wait)
                                .thenApply(applied -> decoded(applied.reply())))
                .exceptionally(unanswered -> new LockReply(Status.WAITING, 0, 0))
                .thenCompose(reply -> reply.status() == Status.WAITING ? end(false) : completed(reply))
                .thenCompose(this::fence);
    }

    /**
     * Leaves the queue. This may be repeated, because the owner has acquired the lock only once.
     *
     * @param held whether to end a hold too. Otherwise the answer is {@code GRANTED} if the client has got the lock in
     *     the meantime
     */
    private CompletionStage<LockReply> end(boolean held) {
        LockCommand end = new LockCommand.ReleaseFor(name(), key.session(), owner(), held);
        return gateway.submit(CoordinationMachines.LOCKS, Optional.empty(), end.encode())
                .thenApply(applied -> decoded(applied.reply()))
                .exceptionally(failure -> {
                    throw HttpProblem.of(failure).repeatable();
                });
    }

    private CompletionStage<Long> fence(LockReply reply) {
        return switch (reply.status()) {
            case GRANTED -> completed(reply.fence());
            case RELEASED -> throw taken();
            default ->
                // Fails when the session has ended, which is the most likely reason.
                gateway.renewSession(key.session()).thenApply(open -> {
                    throw keyReused();
                });
        };
    }

    /** Decodes the reply to a command of the client's session, which may be another command with the same key. */
    private LockReply first(byte[] reply) {
        return Decoding.orThrow(() -> LockReply.decode(reply), another -> keyReused());
    }

    private static LockReply decoded(byte[] reply) {
        return LockRoutes.decoded(() -> LockReply.decode(reply));
    }

    private HttpProblem taken() {
        return HttpProblem.of(
                ProblemType.TAKEN,
                name() + " was taken when this request was applied; to try again, use a new sequence, and wait=30s to"
                        + " wait for it");
    }

    private HttpProblem keyReused() {
        return HttpProblem.of(
                ProblemType.KEY_REUSED,
                "this Idempotency-Key was used before, and holds nothing of " + name()
                        + " now; use a new sequence for each acquisition");
    }

    private static <T> CompletionStage<T> completed(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
