package io.balsa.coordination;

import io.balsa.Applied;
import io.balsa.client.KeptSession;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One owner's permits, or its place in the queue for them. They end with its session. */
record OwnClaim(KeptSession session, Wanted wanted, long owner) {
    /** Asks for the permits, until the cluster answers or the session is lost. */
    CompletionStage<LockReply> acquire(boolean waits) {
        return session.machine(Context.LOCKS)
                .submit(wanted.by(owner, waits).encode())
                .thenApply(OwnClaim::decode);
    }

    /**
     * Gives back the permits or the place. The session repeats this until it is confirmed. If the cluster no longer
     * knows whether it has applied the release, a second release follows. That one is harmless, because no other claim
     * has this owner.
     */
    CompletionStage<Applied> release() {
        return session.giveBack(Context.LOCKS, new LockCommand.Release(wanted.name(), owner).encode())
                .exceptionallyCompose(failure -> Operation.unchecked(failure) instanceof OutcomeUnknownException
                        ? release()
                        : CompletableFuture.failedFuture(failure));
    }

    static LockReply decode(Applied applied) {
        return Decoding.trusted(() -> LockReply.decode(applied.reply()));
    }
}
