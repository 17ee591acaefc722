package io.balsa.sim.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.KeptSession;
import io.balsa.coordination.Held;
import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockReply.Status;
import io.balsa.lock.protocol.LockState;
import io.balsa.machine.StateMachine;
import io.balsa.sim.cluster.ProgramProcess;
import io.balsa.sim.coordination.ObservedMachine.Cause;
import io.balsa.sim.coordination.ObservedMachine.Step;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks locks and a semaphore: by what each server does with them, and by what programs believe to hold.
 *
 * <p>Works out from the commands alone who has a lock. It is a list of claims in the order of their arrival: the first
 * ones hold it as far as its permits go, and the others wait.
 */
final class LockChecks {
    /** The only name that has more than one permit. */
    static final String SEMAPHORE = "s";

    static final int PERMITS = 3;

    private final KeptSessions sessions;
    private final Consumer<Violation> report;
    private final ReplicaSteps<Map<String, List<String>>> steps = new ReplicaSteps<>();
    private final List<Claim> claims = new ArrayList<>();
    private final Map<Long, String> applied = new HashMap<>();

    /** The fences of the claims that are granted. */
    private final Map<Claim, Long> fences = new HashMap<>();

    private final Map<String, Long> newestFences = new HashMap<>();
    private final Set<Long> followedSessions = new HashSet<>();
    private final List<Hold> believed = new ArrayList<>();
    private final EventCounts counts = new EventCounts();

    /** @param report fails the run from a listener of the client */
    LockChecks(KeptSessions sessions, Consumer<Violation> report) {
        this.sessions = sessions;
        this.report = report;
    }

    /** Permits that the client has given to a program. */
    record Hold(String lock, int permits, Held held, ProgramProcess process) {
        @Override
        public String toString() {
            return held + " of " + process.id();
        }
    }

    /** Permits that an owner holds or waits for in the cluster. */
    private record Claim(String lock, long session, long owner, int permits, String process) {}

    EventCounts counts() {
        return counts;
    }

    /** The commands that were applied, by index. */
    Map<Long, String> applied() {
        return applied;
    }

    boolean areAllFree() {
        return claims.isEmpty();
    }

    boolean hasClaimOf(ProgramProcess process) {
        return claims.stream()
                .anyMatch(claim -> claim.process().equals(process.id().name()));
    }

    /** A program was told that it holds permits. */
    void granted(Hold hold) {
        boolean isTrue = claims.stream()
                .anyMatch(claim -> isGrant(claim, hold)
                        && claim.permits() == hold.permits()
                        && claim.process().equals(hold.process().id().name()));
        if (hold.held().isHeld() && !isTrue) {
            throw new Violation("Holders are told the truth", hold + ", but the cluster has " + claims);
        }
        believed.add(hold);
    }

    private boolean isGrant(Claim claim, Hold hold) {
        return claim.lock().equals(hold.lock())
                && fences.getOrDefault(claim, 0L) == hold.held().fence();
    }

    /** A program has released permits, or its listener was told of their loss. */
    void released(Hold hold) {
        believed.remove(hold);
    }

    /** Programs never believe at the same time that they hold more permits than a name has. */
    void checkHolders() {
        for (Hold one : believed) {
            int permits = 0;
            for (Hold other : believed) {
                permits += other.lock().equals(one.lock()) ? other.permits() : 0;
            }
            if (permits > limitOf(one.lock())) {
                checkHolders(one.lock());
            }
        }
    }

    private void checkHolders(String lock) {
        List<Hold> valid = believed.stream()
                .filter(hold -> hold.lock().equals(lock) && hold.held().isHeld())
                .toList();
        if (valid.stream().mapToInt(Hold::permits).sum() > limitOf(lock)) {
            throw new Violation("One holder at a time", valid.toString());
        }
    }

    private static int limitOf(String lock) {
        return lock.equals(SEMAPHORE) ? PERMITS : 1;
    }

    /** A server has done a step. */
    void check(Step step, StateMachine machine) {
        try {
            Map<String, List<String>> seen = locksOf(machine);
            if (steps.isNew(step)) {
                follow(step);
                checkClaims(step, machine, seen);
            }
            steps.record(step, seen);
        } catch (LockFormatException e) {
            throw new Violation("Commands and answers arrive whole", e);
        }
    }

    /** Describes the holders and the waiters of each lock, as a server has them. */
    private static Map<String, List<String>> locksOf(StateMachine machine) throws LockFormatException {
        Map<String, List<String>> locks = new TreeMap<>();
        byte[] all = machine.query(LockQuery.Find.of("").encode());
        for (LockState state : LockState.Page.decode(all).states()) {
            List<String> owners = locks.computeIfAbsent(state.name(), first -> new ArrayList<>());
            state.holders().forEach(holder -> owners.add(new String(holder.value(), UTF_8) + "@" + holder.fence()));
            state.waiting().forEach(value -> owners.add(new String(value, UTF_8)));
        }
        return locks;
    }

    private void follow(Step step) throws LockFormatException {
        long session = step.origin().session();
        if (step.cause() == Cause.END_OF_SESSION && remove(claim -> claim.session() == session)) {
            sessions.checkEnd(step);
        } else if (step.cause() == Cause.COMMAND) {
            follow(session, LockCommand.decode(step.command()));
            applied.put(step.origin().index(), "a lock command");
        }
    }

    private void follow(long session, LockCommand command) {
        if (command instanceof LockCommand.Acquire wanted) {
            Claim claim = new Claim(
                    wanted.name(), session, wanted.owner(), wanted.permits(), new String(wanted.value(), UTF_8));
            boolean isFree = permitsOf(claims, claim.lock()) + claim.permits() <= limitOf(claim.lock());
            if (!claims.contains(claim) && (isFree || wanted.waits())) {
                claims.add(claim);
                followSession(session);
            }
        } else if (command instanceof LockCommand.Release release) {
            remove(claim -> claim.session() == session
                    && claim.owner() == release.owner()
                    && claim.lock().equals(release.name()));
        }
    }

    private static int permitsOf(List<Claim> some, String lock) {
        return some.stream()
                .filter(claim -> claim.lock().equals(lock))
                .mapToInt(Claim::permits)
                .sum();
    }

    /** The client gives a session up when it is told that a claim is gone, which must not be while the claim lasts. */
    private void followSession(long id) {
        if (followedSessions.add(id)) {
            sessions.find(id).ifPresent(kept -> kept.session().addListener(reason -> checkGivenUp(kept, reason)));
        }
    }

    private void checkGivenUp(KeptSessions.Kept kept, String reason) {
        KeptSession session = kept.session();
        boolean isEarly =
                session.timeLeft().toNanos() > 0 && kept.process().isRunning() && !reason.equals(KeptSession.CLOSED);
        if (isEarly && claims.stream().anyMatch(claim -> claim.session() == session.id())) {
            report.accept(
                    new Violation("Waiters are not forgotten", kept.process().id() + ": " + reason));
        }
    }

    /** Removes claims, and returns whether there were any. */
    private boolean remove(Predicate<Claim> ended) {
        for (Claim claim : claims.stream().filter(ended).toList()) {
            believed.stream().filter(hold -> isGrant(claim, hold)).forEach(LockChecks::checkKnown);
            believed.removeIf(hold -> isGrant(claim, hold));
            fences.remove(claim);
        }
        return claims.removeIf(ended);
    }

    /** The listener of a process that runs must have been called. One that stands still can only ask afterwards. */
    private static void checkKnown(Hold lost) {
        if (lost.held().isHeld() || lost.process().isRunning()) {
            throw new Violation("The holder knows first", lost + " has ended in the cluster");
        }
    }

    private void checkClaims(Step step, StateMachine machine, Map<String, List<String>> seen)
            throws LockFormatException {
        Map<String, List<String>> expected = new TreeMap<>();
        for (Claim claim : claims) {
            byte[] query = new LockQuery.Await(claim.lock(), claim.session(), claim.owner()).encode();
            checkClaim(step, claim, LockReply.decode(machine.query(query)));
            expected.computeIfAbsent(claim.lock(), first -> new ArrayList<>())
                    .add(claim.process() + (fences.containsKey(claim) ? "@" + fences.get(claim) : ""));
        }
        if (!seen.equals(expected)) {
            throw new Violation("Locks are granted in order", step + ": " + seen + " instead of " + expected);
        }
    }

    private void checkClaim(Step step, Claim claim, LockReply reply) throws LockFormatException {
        List<Claim> upToIt = claims.subList(0, claims.indexOf(claim) + 1);
        boolean holds = permitsOf(upToIt, claim.lock()) <= limitOf(claim.lock());
        long place = upToIt.stream()
                .filter(other -> other.lock().equals(claim.lock()) && !fences.containsKey(other))
                .count();
        if (holds ? reply.status() != Status.GRANTED : reply.status() != Status.WAITING || reply.count() != place) {
            throw new Violation("Locks are granted in order", step + ": " + reply + " for " + claim + " in " + claims);
        }
        if (holds && fences.getOrDefault(claim, 0L) != reply.fence()) {
            checkGrant(step, claim, reply.fence());
        }
    }

    /** A claim keeps its fence, and the next one gets a larger one. */
    private void checkGrant(Step step, Claim claim, long fence) throws LockFormatException {
        long last = newestFences.getOrDefault(claim.lock(), 0L);
        if (fence <= last || fences.containsKey(claim)) {
            throw new Violation("Fences rise", step + ": " + fence + " for " + claim + " after " + last);
        }
        counts.add("sharedGrants", permitsOf(List.copyOf(fences.keySet()), claim.lock()) > 0 ? 1 : 0);
        fences.put(claim, fence);
        newestFences.put(claim.lock(), fence);
        boolean afterEnd = step.cause() == Cause.END_OF_SESSION;
        counts.add("grants", 1);
        counts.add("afterLoss", afterEnd ? 1 : 0);
        counts.add("fromQueue", afterEnd || LockCommand.decode(step.command()) instanceof LockCommand.Release ? 1 : 0);
    }
}
