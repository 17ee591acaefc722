package io.balsa.lock;

import io.balsa.lock.LockSnapshot.SavedClaim;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.model.Holding;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/** An owner's permits of a name, or its place in the queue for them. */
final class Claim {
    /**
     * The order in which a session has got its permits. Claims that wait are the first, sorted by name. Several of them
     * for one name are equal.
     */
    static final Comparator<Claim> BY_GRANT =
            Comparator.comparingLong(Claim::fence).thenComparing(claim -> claim.lock.name());

    private final Lock lock;
    private final long session;
    private final long owner;
    private final int permits;
    private byte[] value;
    private long fence;
    private int count = 1;
    private int slot;

    /** A claim that waits. */
    Claim(Lock lock, long session, long owner, int permits, byte[] value) {
        this.lock = lock;
        this.session = session;
        this.owner = owner;
        this.permits = permits;
        this.value = value;
    }

    /** A claim from a snapshot. */
    Claim(Lock lock, SavedClaim saved) {
        this(lock, saved.session(), saved.owner(), saved.permits(), saved.value());
        hold(saved.fence(), saved.count());
    }

    Lock lock() {
        return lock;
    }

    long session() {
        return session;
    }

    long owner() {
        return owner;
    }

    int permits() {
        return permits;
    }

    byte[] value() {
        return value;
    }

    void announce(byte[] newValue) {
        value = newValue;
    }

    boolean isHeld() {
        return fence != 0;
    }

    /** Returns the fence of the hold; 0 while the owner waits. */
    long fence() {
        return fence;
    }

    /** Returns how often the owner must release the name; 1 while it waits. */
    int count() {
        return count;
    }

    /** Turns the claim into a hold that has been acquired {@code acquisitions} times. */
    void hold(long newFence, int acquisitions) {
        fence = newFence;
        count = acquisitions;
    }

    /** Returns its slot in the {@link ClaimQueue}, while it waits. */
    int slot() {
        return slot;
    }

    void slot(int newSlot) {
        slot = newSlot;
    }

    /** Returns the answer to an owner that asks what it has. */
    LockReply reply() {
        return isHeld()
                ? new LockReply(Status.GRANTED, fence, count)
                : new LockReply(Status.WAITING, 0, lock.place(this));
    }

    /** Returns the claim as operators see it. */
    Holding holding() {
        byte[] name = lock.name().getBytes(StandardCharsets.UTF_8);
        return new Holding(isHeld() ? Holding.Kind.LOCK : Holding.Kind.WAIT, name, fence, value);
    }

    /** Returns the content for a snapshot. */
    SavedClaim save() {
        return new SavedClaim(session, owner, permits, value, fence, count);
    }
}
