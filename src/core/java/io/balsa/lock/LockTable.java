package io.balsa.lock;

import io.balsa.lock.LockSnapshot.SavedClaim;
import io.balsa.lock.LockSnapshot.SavedLock;
import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.lock.protocol.LockState;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.machine.Sized;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All names that are in use, and the rules by which owners get and lose permits.
 *
 * <p>The time for a command depends on what its session has, and only logarithmically on the number of names, sessions
 * and waiting owners.
 */
final class LockTable {
    /**
     * Upper estimates of the heap of a name and of a claim without their texts, in bytes. Replicas decide by them, so
     * they must not change.
     */
    private static final int LOCK_BYTES = 320;

    private static final int CLAIM_BYTES = 384;

    private static final Comparator<ClaimId> BY_NAME =
            Comparator.comparing(ClaimId::name).thenComparingLong(ClaimId::owner);

    private final NameChanges changes;
    private final TreeMap<String, Lock> locks = new TreeMap<>();

    /** The claims of each session that has any. */
    private final Map<Long, Map<ClaimId, Claim>> claims = new HashMap<>();

    private long lastFence;
    private long usedBytes;

    /** Identifies a claim within its session. */
    private record ClaimId(String name, long owner) {}

    /** A table without any name. Records in {@code changes} when owners get permits or leave. */
    LockTable(NameChanges changes) {
        this.changes = changes;
    }

    /** The table from which the snapshot was taken. */
    LockTable(NameChanges changes, LockSnapshot snapshot) {
        this(changes);
        lastFence = snapshot.lastFence();
        snapshot.locks().forEach(this::restore);
    }

    /** Makes all later fences larger than this one. */
    void continueAbove(long fence) {
        lastFence = Math.max(lastFence, fence);
    }

    /** Returns whether the session holds a name or waits for one. */
    boolean isHolder(long session) {
        return !claims.isEmpty() && claims.containsKey(session);
    }

    /** Returns a view of the sessions that hold a name or wait for one. */
    Set<Long> holders() {
        return claims.keySet();
    }

    /** Returns the claims of a session, sorted by name. */
    Stream<Claim> claimsOf(long session) {
        return claims.getOrDefault(session, Map.of()).values().stream();
    }

    /** Returns an upper estimate of the heap of all names and claims. */
    long usedBytes() {
        return usedBytes;
    }

    /** Returns whether {@link #acquire} would add a claim. */
    boolean wouldClaim(long session, Acquire wanted) {
        Lock lock = locks.get(wanted.name());
        return lock == null
                || (lock.limit() == wanted.limit()
                        && find(wanted.name(), session, wanted.owner()).isEmpty()
                        && (wanted.waits() || lock.hasFree(wanted.permits())));
    }

    void announce(Claim claim, byte[] value) {
        usedBytes -= bytesOf(claim);
        claim.announce(value);
        usedBytes += bytesOf(claim);
    }

    Optional<Claim> find(String name, long session, long owner) {
        return Optional.ofNullable(claims.get(session)).map(own -> own.get(new ClaimId(name, owner)));
    }

    LockReply acquire(Origin origin, Acquire wanted) {
        Lock lock = locks.get(wanted.name());
        if (lock == null) {
            lock = new Lock(wanted.name(), wanted.limit());
        }
        if (lock.limit() != wanted.limit()) {
            return LockReply.of(Status.OTHER_LIMIT);
        }
        Optional<Claim> present = find(wanted.name(), origin.session(), wanted.owner());
        if (present.isPresent()) {
            return acquireAgain(present.get(), wanted.permits());
        }
        if (!wanted.waits() && !lock.hasFree(wanted.permits())) {
            return LockReply.of(Status.TAKEN);
        }
        Claim claim = new Claim(lock, origin.session(), wanted.owner(), wanted.permits(), wanted.value());
        remember(claim);
        if (lock.hasFree(wanted.permits())) {
            add(lock);
            grant(claim, origin.index());
        } else {
            lock.add(claim);
        }
        return claim.reply();
    }

    private static LockReply acquireAgain(Claim claim, int permits) {
        if (claim.permits() != permits) {
            return LockReply.of(Status.OTHER_LIMIT);
        }
        if (claim.isHeld()) {
            claim.hold(claim.fence(), claim.count() + 1);
        }
        return claim.reply();
    }

    LockReply release(Origin origin, Claim claim) {
        int left = claim.count() - 1;
        if (left == 0) {
            forget(claim);
            claim.lock().remove(claim);
            grantNext(claim.lock(), origin.index());
        } else {
            claim.hold(claim.fence(), left);
        }
        return new LockReply(Status.RELEASED, 0, left);
    }

    /**
     * Ends all claims of a session. It removes them all before it grants permits to other owners, so that none goes to
     * an owner of the same session.
     */
    void endSession(Origin origin) {
        Map<ClaimId, Claim> own = claims.remove(origin.session());
        if (own == null) {
            return;
        }
        List<Claim> ended = new ArrayList<>(own.values());
        ended.sort(Claim.BY_GRANT);
        for (Claim claim : ended) {
            claim.lock().remove(claim);
            usedBytes -= bytesOf(claim);
        }
        ended.forEach(claim -> grantNext(claim.lock(), origin.index()));
    }

    LockState state(String name) {
        Lock lock = locks.get(name);
        return lock == null ? LockState.free(name) : lock.state();
    }

    /** Returns the fence of the newest holder; 0 when the name is free. */
    long fence(String name) {
        Lock lock = locks.get(name);
        return lock == null ? 0 : lock.fence();
    }

    LockState.Page find(LockQuery.Find query) {
        int limit = Math.max(1, Math.min(query.limit(), LockQuery.Find.MAX_STATES));
        List<LockState> page = new ArrayList<>();
        long bytes = 0;
        Iterator<Lock> rest = from(query).iterator();
        while (rest.hasNext()) {
            Lock lock = rest.next();
            if (!lock.name().startsWith(query.prefix())) {
                break;
            }
            if (page.size() == limit || bytes >= LockQuery.Find.MAX_BYTES) {
                return new LockState.Page(
                        page, Optional.of(page.get(page.size() - 1).name()));
            }
            LockState state = lock.state();
            bytes += state.encode().length;
            page.add(state);
        }
        return new LockState.Page(page, Optional.empty());
    }

    /** Returns the current state, which stays the same when the table changes. The time depends on its size. */
    LockSnapshot save() {
        return new LockSnapshot(
                lastFence, locks.values().stream().map(Lock::save).toList());
    }

    private Iterable<Lock> from(LockQuery.Find query) {
        return query.after()
                .filter(after -> after.compareTo(query.prefix()) >= 0)
                .map(after -> locks.tailMap(after, false))
                .orElseGet(() -> locks.tailMap(query.prefix(), true))
                .values();
    }

    /** Gives permits to the first owners in the queue, as long as there are enough. Removes a name that is free. */
    private void grantNext(Lock lock, long index) {
        while (lock.canGrantNext()) {
            Claim next = lock.next();
            lock.remove(next);
            grant(next, index);
        }
        if (lock.isFree() && locks.remove(lock.name()) != null) {
            usedBytes -= bytesOf(lock);
        }
        changes.add(lock.name());
    }

    /** Turns a claim into a hold. Its fence is the index of the entry, or a larger number if that was used before. */
    private void grant(Claim claim, long index) {
        lastFence = Math.max(lastFence + 1, index);
        claim.hold(lastFence, 1);
        claim.lock().add(claim);
        changes.add(claim.lock().name());
    }

    private void restore(SavedLock saved) {
        Lock lock = new Lock(saved.name(), saved.limit());
        add(lock);
        for (SavedClaim savedClaim : saved.claims()) {
            Claim claim = new Claim(lock, savedClaim);
            lock.add(claim);
            remember(claim);
        }
    }

    private void add(Lock lock) {
        if (locks.put(lock.name(), lock) == null) {
            usedBytes += bytesOf(lock);
        }
    }

    private static long bytesOf(Lock lock) {
        return LOCK_BYTES + Sized.ofArray(Character.BYTES * lock.name().length());
    }

    private static long bytesOf(Claim claim) {
        return CLAIM_BYTES + Sized.ofArray(claim.value().length);
    }

    private void remember(Claim claim) {
        usedBytes += bytesOf(claim);
        claims.computeIfAbsent(claim.session(), first -> new TreeMap<>(BY_NAME))
                .put(new ClaimId(claim.lock().name(), claim.owner()), claim);
    }

    private void forget(Claim claim) {
        usedBytes -= bytesOf(claim);
        Map<ClaimId, Claim> own = claims.get(claim.session());
        own.remove(new ClaimId(claim.lock().name(), claim.owner()));
        if (own.isEmpty()) {
            claims.remove(claim.session());
        }
    }
}
