package io.balsa.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.RefusedException;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockReply;

/**
 * The permits of a lock, a semaphore or an election that a program asks for.
 *
 * @param example the command, without the owner
 */
record Wanted(LockCommand.Acquire example) {
    /**
     * @param limit how many permits the name has
     * @param permits how many of them are wanted
     * @param value shown to all clients that ask for the state of the name
     * @throws IllegalArgumentException when one of them is not allowed
     */
    static Wanted of(String name, int limit, int permits, String value) {
        return new Wanted(new LockCommand.Acquire(name, 0, limit, permits, true, value.getBytes(UTF_8)));
    }

    String name() {
        return example.name();
    }

    LockCommand.Acquire by(long owner, boolean waits) {
        return new LockCommand.Acquire(name(), owner, example.limit(), example.permits(), waits, example.value());
    }

    TakenException taken() {
        return new TakenException(name() + " is held by another owner");
    }

    /** Returns the exception for a reply that neither grants the permits nor says that they are taken. */
    RuntimeException refusal(LockReply reply) {
        if (reply.equals(LockReply.FOREIGN_TAG)) {
            return RefusedException.foreignTag();
        }
        return reply.status() == LockReply.Status.OTHER_LIMIT
                ? new IllegalArgumentException(name() + " is in use with another number of permits than "
                        + example.limit() + ": use the same number in all programs")
                : new IllegalStateException("the cluster has answered " + reply + " for " + name());
    }
}
