package io.balsa.coordination.shedlock;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.UnavailableException;
import io.balsa.coordination.Coordination;
import io.balsa.coordination.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * Keeps the locks of ShedLock in a cluster, so that a scheduled task runs in one program at a time:
 *
 * <pre>{@code
 * LockProvider provider = new BalsaLockProvider(Coordination.of(raft));
 * }</pre>
 *
 * <p>As ShedLock asks for, a lock lasts until its task has ended, but at least for {@code lockAtLeastFor} and at most
 * for {@code lockAtMostFor}. It does not end with the session of its program, because ShedLock has no way to tell a
 * running task that its lock is lost. So if the program dies, or does not reach the cluster when the task has ended,
 * the lock stays for {@code lockAtMostFor}. A lock never ends early, whatever the clocks of the machines say. It may
 * end late, because its time stands still while the cluster has no leader.
 *
 * <p>A request may reach the cluster late, for example during a change of its leader, when the lock of the same tick
 * has ended. Its task would then run that tick a second time. So the cluster remembers for a minute when a granted
 * request was made. It refuses another one that was made less than half of {@code lockAtLeastFor} before or after that,
 * and may refuse one that is less than the whole of it away. Only this refusal depends on the clocks of the programs.
 * It does not apply with a {@code lockAtLeastFor} of a minute or more, or after {@code extend} has shortened that time.
 *
 * <p>The lock {@code report} is the key {@code report} of the map {@code shedlock}. Its value names the machine that
 * holds it. An operator who is sure that the task does not run may remove the key. A request that is made within
 * {@code lockAtLeastFor} of the granted one may be refused all the same.
 */
public final class BalsaLockProvider implements ExtensibleLockProvider {
    private static final String MAP = "shedlock/";
    private static final String REQUESTS = "shedlock-requests/";

    /** Several times what a request may take. A longer {@code lockAtLeastFor} refuses late requests by itself. */
    private static final Duration REMEMBERED = Duration.ofMinutes(1);

    private final Coordination shared;

    /** Uses the cluster of this client, which the caller closes. */
    public BalsaLockProvider(Coordination shared) {
        this.shared = shared;
    }

    /**
     * Gets the lock if it is free. Like {@code unlock} and {@code extend}, it waits for the cluster's answer even when
     * the thread is interrupted, for at most {@code raft.client.timeout}.
     *
     * @return empty when another task certainly has it, or has had it for the same tick
     * @throws LockException when the cluster does not answer or refuses, with the exception of the client as its cause.
     *     After an {@link OutcomeUnknownException} the provider tries to remove a lock that was granted; if that fails
     *     too, it is free again after {@code lockAtMostFor}
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        Transaction ifFree = shared.transaction().ifAbsent(MAP + wanted.getName());
        Optional<Mark> mark = oncePerTick(wanted, ifFree);
        Grant grant = new Grant(wanted, Utils.getHostname() + " " + UUID.randomUUID(), mark);
        Transaction undo = grant.ifHeld().remove(grant.key);
        mark.map(Mark::key).ifPresent(undo::remove);
        try {
            return grant.store(ifFree, wanted.getLockAtMostFor()) ? Optional.of(grant) : Optional.empty();
        } catch (LockException failure) {
            if (failure.getCause() instanceof OutcomeUnknownException) {
                undo.commitAsync();
            }
            throw failure;
        }
    }

    /**
     * Adds the refusal of late requests to a transaction. Time is cut into slots of half of {@code lockAtLeastFor}. A
     * grant marks the slot of its request, and needs that slot and its two neighbours unmarked.
     *
     * @return the mark, if the lock needs one
     */
    private Optional<Mark> oncePerTick(LockConfiguration wanted, Transaction grant) {
        Duration least = wanted.getLockAtLeastFor();
        if (least.compareTo(REMEMBERED) >= 0 || least.toMillis() < 2) {
            return Optional.empty();
        }
        long width = least.toMillis() / 2;
        long slot = wanted.getLockAtLeastUntil().minus(least).toEpochMilli() / width;
        String prefix = REQUESTS + shared.tagOf(MAP + wanted.getName()) + wanted.getName() + "/" + width + "/";
        grant.ifAbsent(prefix + (slot - 1)).ifAbsent(prefix + slot).ifAbsent(prefix + (slot + 1));
        grant.put(prefix + slot, "", REMEMBERED);
        return Optional.of(new Mark(prefix + slot, Instant.ofEpochMilli((slot + 2) * width)));
    }

    /** The key that marks a slot, and the time from which it refuses no request. */
    private record Mark(String key, Instant end) {}

    /** A lock that was granted. Its owner is unique, so it changes nothing when another task has the lock by now. */
    private final class Grant extends AbstractSimpleLock {
        private final String key;
        private final String owner;
        private final Optional<Mark> mark;
        private final long askedAt = System.nanoTime();

        private Grant(LockConfiguration configuration, String owner, Optional<Mark> mark) {
            super(configuration);
            this.key = MAP + configuration.getName();
            this.owner = owner;
            this.mark = mark;
        }

        @Override
        protected void doUnlock() {
            Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - askedAt);
            if (rest.compareTo(Duration.ZERO) > 0) {
                store(ifHeld(), rest);
            } else {
                commit(ifHeld().remove(key));
            }
        }

        /** Removes a mark that would refuse new requests when the lock, with its new times, has ended. */
        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
            Grant extended = new Grant(longer, owner, mark);
            Transaction extension = ifHeld();
            mark.filter(own -> own.end().isAfter(longer.getLockAtLeastUntil()))
                    .map(Mark::key)
                    .ifPresent(extension::remove);
            return store(extension, longer.getLockAtMostFor()) ? Optional.of(extended) : Optional.empty();
        }

        private Transaction ifHeld() {
            return shared.transaction().ifEquals(key, owner);
        }

        /** Lets the key expire after this time, rounded up to milliseconds. Returns whether the condition held. */
        private boolean store(Transaction condition, Duration time) {
            return commit(condition.put(key, owner, time.plusMillis(1)));
        }

        /** A scheduler interrupts its tasks when it shuts down, and their locks must be released all the same. */
        private boolean commit(Transaction transaction) {
            try {
                return transaction.commitUninterruptibly();
            } catch (UnavailableException | OutcomeUnknownException | RefusedException failure) {
                throw new LockException("the request for " + key + " has failed: " + failure.getMessage(), failure);
            }
        }
    }
}
