package io.balsa.sim.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.client.KeptSession;
import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvCommand;
import io.balsa.lock.LockCommand;
import io.balsa.lock.LockFormatException;
import io.balsa.lock.LockQuery;
import io.balsa.lock.LockReply;
import io.balsa.lock.LockReply.Status;
import io.balsa.sim.cluster.ClientProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.coordination.LockChecks.Hold;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A program that takes locks and releases them, in a session that the production client keeps alive. It also writes
 * keys that expire. When it loses its session, it opens another one and begins anew.
 */
final class LockProgram extends ClientProgram {
    /** Fewer locks than programs, so that there is nearly always a queue. */
    private static final List<String> LOCKS = List.of("a", "b");

    private static final List<String> KEYS = List.of("k1", "k2", "k3");
    private static final int LOCKS_AT_A_TIME = 2;
    private static final int LONGEST_HOLD_MILLIS = 2000;
    private static final int LONGEST_PATIENCE_MILLIS = 3000;
    private static final int LONGEST_TTL_MILLIS = 1500;
    private static final int LONGEST_PAUSE_MILLIS = 200;

    private final KeptSessions sessions;
    private final LockChecks checks;
    private final Set<Hold> open = new LinkedHashSet<>();
    private Optional<KeptSession> session = Optional.empty();
    private long owners;
    private long writes;
    private boolean done;
    private long lost;

    LockProgram(String name, Cluster cluster, KeptSessions sessions, LockChecks checks) {
        super(name, cluster);
        this.sessions = sessions;
        this.checks = checks;
    }

    /** Sessions that could not be renewed in time. */
    long lost() {
        return lost;
    }

    @Override
    public boolean isDone() {
        return done;
    }

    @Override
    public void close() {
        super.close();
        endWhenFree();
    }

    @Override
    public void run() {
        List.copyOf(open).forEach(this::forget);
        session = Optional.empty();
        openSession();
    }

    private void openSession() {
        if (isClosing()) {
            done = true;
            return;
        }
        Duration timeToLive = Duration.ofMillis(1000 + random().nextInt(1000));
        process()
                .await(KeptSession.open(process().connection(), timeToLive), this::use, () -> later(this::openSession));
    }

    private void use(KeptSession opened) {
        note("has opened session " + opened.id());
        session = Optional.of(opened);
        sessions.add(opened);
        process().await(opened.ended(), reason -> onEnd(opened, reason), () -> {});
        writeLater(opened);
        for (int i = 0; i < LOCKS_AT_A_TIME; i++) {
            later(() -> acquire(opened));
        }
        endWhenFree();
    }

    private void onEnd(KeptSession ended, String reason) {
        if (isCurrent(ended)) {
            note("has lost session " + ended.id() + ": " + reason);
            lost++;
            run();
        }
    }

    private void acquire(KeptSession own) {
        if (!isCurrent(own) || isClosing()) {
            return;
        }
        Hold wanted = new Hold(LOCKS.get(random().nextInt(LOCKS.size())), own, ++owners);
        open.add(wanted);
        boolean waits = random().nextInt(4) > 0;
        submit(
                wanted,
                new LockCommand.Acquire(wanted.lock(), wanted.number(), 1, 1, waits, bytes(wanted.owner())),
                reply -> onAcquired(wanted, reply),
                () -> release(wanted));
    }

    private void onAcquired(Hold wanted, LockReply reply) {
        if (reply.status() == Status.WAITING) {
            process().after(random().nextInt(LONGEST_PATIENCE_MILLIS), () -> leaveQueue(wanted));
            awaitGrant(wanted);
        } else {
            onAnswer(wanted, reply);
        }
    }

    private void awaitGrant(Hold wanted) {
        if (!open.contains(wanted)) {
            return;
        }
        byte[] query = new LockQuery.Await(wanted.lock(), wanted.session().id(), wanted.number()).encode();
        process()
                .await(
                        process()
                                .connection()
                                .machine(CoordinationMachines.LOCKS)
                                .await(query, Duration.ofMillis(random().nextInt(LONGEST_PATIENCE_MILLIS))),
                        answer -> onAnswer(wanted, decode(answer.reply())),
                        () -> later(() -> awaitGrant(wanted)));
    }

    private void onAnswer(Hold wanted, LockReply reply) {
        if (!open.contains(wanted)) {
            return;
        }
        switch (reply.status()) {
            case GRANTED -> hold(wanted, reply.fence());
            case WAITING -> awaitGrant(wanted);
            case TAKEN -> finish(wanted);
            default -> checkLost(wanted, reply);
        }
    }

    /** An owner that waits keeps its place in the queue as long as its session is alive. */
    private static void checkLost(Hold wanted, LockReply reply) {
        if (wanted.session().isAlive()) {
            throw new Violation("Waiters are not forgotten", wanted + " was answered " + reply);
        }
    }

    private void hold(Hold granted, long fence) {
        note("holds " + granted.lock() + " with fence " + fence);
        checks.granted(granted, fence);
        // Most holds are short, and some outlast several renewals.
        int longest = 1 + random().nextInt(LONGEST_HOLD_MILLIS);
        process().after(random().nextInt(longest), () -> release(granted));
    }

    /** Gives up, unless the lock was granted meanwhile. */
    private void leaveQueue(Hold wanted) {
        if (!checks.isBelieved(wanted)) {
            release(wanted);
        }
    }

    private void release(Hold own) {
        if (open.contains(own)) {
            checks.released(own);
            open.remove(own);
            sendRelease(own);
        }
    }

    private void sendRelease(Hold own) {
        submit(own, new LockCommand.Release(own.lock(), own.number()), reply -> finish(own), () -> sendRelease(own));
    }

    private void finish(Hold own) {
        forget(own);
        later(() -> acquire(own.session()));
        endWhenFree();
    }

    private void forget(Hold own) {
        checks.released(own);
        open.remove(own);
    }

    /**
     * Ends the program when it has no lock any more. Half of the programs close their session; the others die, and what
     * is left of them must expire.
     */
    private void endWhenFree() {
        if (isClosing() && !done && open.isEmpty() && session.isPresent()) {
            KeptSession last = session.get();
            session = Optional.empty();
            done = true;
            if (random().nextBoolean()) {
                last.closeWithoutWaiting();
            } else {
                process().kill();
            }
        }
    }

    private void writeLater(KeptSession own) {
        later(() -> {
            if (isCurrent(own) && !isClosing()) {
                write(own, nextWrite());
                writeLater(own);
            }
        });
    }

    private KvCommand nextWrite() {
        byte[] key = bytes(KEYS.get(random().nextInt(KEYS.size())));
        KvCommand put = new KvCommand.PutExpiring(key, 1 + random().nextInt(LONGEST_TTL_MILLIS), nextValue());
        byte[] ofSession = bytes("of-" + name());
        return switch (random().nextInt(6)) {
            case 0 -> new KvCommand.Delete(key);
            case 1 -> new KvCommand.PutExpiring(ofSession, 0, nextValue());
            case 2 ->
                new KvCommand.Transaction(
                        List.of(new KvCommand.Condition(key, Optional.empty())),
                        List.of(put, new KvCommand.Delete(ofSession)));
            default -> put;
        };
    }

    private void write(KeptSession own, KvCommand command) {
        process().await(own.machine(CoordinationMachines.KEYS).submit(command.encode()), reply -> {}, () -> {});
    }

    /** Returns a value that no other write has. */
    private byte[] nextValue() {
        return bytes(name() + "/" + ++writes);
    }

    /**
     * @param onUnknown runs when the session is alive, but the cluster has dropped the reply for lack of memory
     */
    private void submit(Hold hold, LockCommand command, Consumer<LockReply> next, Runnable onUnknown) {
        process()
                .await(
                        hold.session().machine(CoordinationMachines.LOCKS).submit(command.encode()),
                        applied -> next.accept(decode(applied.reply())),
                        () -> {
                            if (hold.session().isAlive()) {
                                onUnknown.run();
                            }
                        });
    }

    private static LockReply decode(byte[] reply) {
        try {
            return LockReply.decode(reply);
        } catch (LockFormatException e) {
            throw new Violation("Answers arrive whole", e);
        }
    }

    private boolean isCurrent(KeptSession own) {
        return session.filter(own::equals).isPresent();
    }

    private void later(Runnable action) {
        process().after(random().nextInt(LONGEST_PAUSE_MILLIS), action);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
