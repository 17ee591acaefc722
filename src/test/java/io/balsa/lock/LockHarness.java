package io.balsa.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.lock.protocol.LockCommand;
import io.balsa.lock.protocol.LockCommand.Acquire;
import io.balsa.lock.protocol.LockCommand.Announce;
import io.balsa.lock.protocol.LockCommand.Release;
import io.balsa.lock.protocol.LockFormatException;
import io.balsa.lock.protocol.LockQuery;
import io.balsa.lock.protocol.LockReply;
import io.balsa.lock.protocol.LockState;
import io.balsa.machine.SessionMachine.Origin;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * A lock machine with the log that it applies. Each owner shows its session and number as the value, so that a state
 * says who holds and who waits.
 */
final class LockHarness {
    /** The number of the owner in commands that name none. */
    static final long OWNER = 1;

    private static final List<String> NAMES = List.of("lock", "pool", "pool/a", "election");

    private LockMachine machine = new LockMachine();
    private long index;

    LockMachine machine() {
        return machine;
    }

    /** Returns the index of the entry that was applied last. */
    long index() {
        return index;
    }

    /** Continues at a later entry, as if other machines had applied those between. */
    void skipTo(long newIndex) {
        index = newIndex;
    }

    /** Asks for a lock, and waits if it is taken. */
    LockReply lock(long session, String name) throws LockFormatException {
        return acquire(session, name, 1, 1);
    }

    /** Asks for permits, and waits if they are taken. */
    LockReply acquire(long session, String name, int limit, int permits) throws LockFormatException {
        return apply(session, new Acquire(name, OWNER, limit, permits, true, value(session, OWNER)));
    }

    LockReply release(long session, String name) throws LockFormatException {
        return apply(session, new Release(name, OWNER));
    }

    LockReply apply(long session, LockCommand command) throws LockFormatException {
        index++;
        return LockReply.decode(machine.apply(new Origin(index, 0, session), command.encode()));
    }

    void endSession(long session) {
        machine.sessionEnded(new Origin(++index, 0, session));
    }

    LockState state(String name) throws LockFormatException {
        return LockState.decode(machine.query(new LockQuery.Get(name, 0).encode()));
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot(out);
        return out.toByteArray();
    }

    /** Replaces the machine by a new one with the same state. */
    void restart() throws IOException {
        byte[] snapshot = snapshot();
        machine = new LockMachine();
        machine.restore(new ByteArrayInputStream(snapshot));
    }

    static byte[] value(long session, long owner) {
        return (session + "/" + owner).getBytes(UTF_8);
    }

    static List<String> texts(List<byte[]> values) {
        return values.stream().map(value -> new String(value, UTF_8)).toList();
    }

    static List<String> holders(LockState state) {
        return texts(state.holders().stream().map(LockState.Holder::value).toList());
    }

    static List<String> names() {
        return NAMES;
    }

    /** Returns a command that two owners of each session may send. Each name nearly always has the same limit. */
    static LockCommand randomCommand(long session, Random random) {
        int name = random.nextInt(NAMES.size());
        long owner = 1L + random.nextInt(2);
        int kind = random.nextInt(20);
        if (kind == 0) {
            return new Announce(NAMES.get(name), owner, value(session, owner));
        }
        if (kind < 9) {
            return new Release(NAMES.get(name), owner);
        }
        int limit = random.nextInt(20) == 0 ? 9 : 1 + name;
        int permits = 1 + random.nextInt(limit);
        return new Acquire(NAMES.get(name), owner, limit, permits, random.nextInt(4) > 0, value(session, owner));
    }
}
