package io.balsa.lock;

import io.balsa.lock.LockSnapshot.SavedClaim;
import io.balsa.lock.LockSnapshot.SavedLock;
import io.balsa.lock.protocol.LockState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A name that is in use: the owners that hold its permits, and those that wait. */
final class Lock {
    private final String name;
    private final int limit;
    private final TreeMap<Long, Claim> holdersByFence = new TreeMap<>();
    private final ClaimQueue queue = new ClaimQueue();
    private int freePermits;

    Lock(String name, int limit) {
        this.name = name;
        this.limit = limit;
        freePermits = limit;
    }

    String name() {
        return name;
    }

    int limit() {
        return limit;
    }

    /** Returns whether no owner holds the name. Then none waits either, because the first one would get its permits. */
    boolean isFree() {
        return holdersByFence.isEmpty();
    }

    /** Returns the fence of the newest holder; 0 when the name is free. */
    long fence() {
        return isFree() ? 0 : holdersByFence.lastKey();
    }

    /** Returns whether an owner that arrives now gets its permits at once. */
    boolean hasFree(int permits) {
        return queue.isEmpty() && permits <= freePermits;
    }

    /** Returns whether the first owner in the queue can get its permits. */
    boolean canGrantNext() {
        return !queue.isEmpty() && queue.first().permits() <= freePermits;
    }

    /** Returns the first claim in the queue, which must not be empty. */
    Claim next() {
        return queue.first();
    }

    /** Adds a claim to the holders if it has a fence, and to the end of the queue if it waits. */
    void add(Claim claim) {
        if (claim.isHeld()) {
            freePermits -= claim.permits();
            holdersByFence.put(claim.fence(), claim);
        } else {
            queue.add(claim);
        }
    }

    void remove(Claim claim) {
        if (claim.isHeld()) {
            freePermits += claim.permits();
            holdersByFence.remove(claim.fence());
        } else {
            queue.remove(claim);
        }
    }

    /** Returns the place of a claim in the queue, from 1 on. */
    int place(Claim claim) {
        return queue.place(claim);
    }

    LockState state() {
        return new LockState(
                name,
                limit,
                holdersByFence.values().stream()
                        .limit(LockState.MAX_SHOWN)
                        .map(claim ->
                                new LockState.Holder(claim.fence(), claim.permits(), claim.count(), claim.value()))
                        .toList(),
                holdersByFence.size(),
                queue.first(LockState.MAX_SHOWN).stream().map(Claim::value).toList(),
                queue.size(),
                fence());
    }

    /** Returns the content for a snapshot, which stays the same when the lock changes. */
    SavedLock save() {
        List<SavedClaim> claims = new ArrayList<>(holdersByFence.size() + queue.size());
        holdersByFence.values().forEach(claim -> claims.add(claim.save()));
        queue.first(queue.size()).forEach(claim -> claims.add(claim.save()));
        return new SavedLock(name, limit, claims);
    }
}
