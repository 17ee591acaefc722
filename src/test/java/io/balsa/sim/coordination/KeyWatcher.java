package io.balsa.sim.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.coordination.CoordinationMachines;
import io.balsa.kv.KvQuery;
import io.balsa.kv.KvReply;
import io.balsa.kv.MalformedException;
import io.balsa.sim.cluster.ClientProgram;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.runtime.Violation;
import java.time.Duration;

/**
 * Follows the changes of all keys, and misbehaves on purpose: unlike a real watch, it asks for tiny pages, and now and
 * then stays away until it has missed many changes. After a crash it continues where it was.
 */
final class KeyWatcher extends ClientProgram {
    private static final int MOST_CHANGES = 5;
    private static final int LONGEST_WAIT_MILLIS = 3000;
    private static final int LONGEST_ABSENCE_MILLIS = 2500;

    private final KeyChecks checks;

    /** It begins with the present values. */
    private long after = -1;

    KeyWatcher(String name, Cluster cluster, KeyChecks checks) {
        super(name, cluster);
        this.checks = checks;
    }

    @Override
    public boolean isDone() {
        return isClosing() && checks.areAllGone() && after >= checks.lastChange();
    }

    @Override
    public void run() {
        ask();
    }

    private void ask() {
        long known = after;
        int most = 1 + random().nextInt(MOST_CHANGES);
        byte[] query = new KvQuery.Changes(KeyChecks.inMap("").getBytes(UTF_8), true, known, most).encode();
        process()
                .await(
                        process()
                                .connection()
                                .machine(CoordinationMachines.KEYS)
                                .await(query, Duration.ofMillis(random().nextInt(LONGEST_WAIT_MILLIS))),
                        answer -> onAnswer(known, answer.reply()),
                        this::ask);
    }

    private void onAnswer(long known, byte[] reply) {
        try {
            KvReply.Changes changes = KvReply.decode(reply).changes();
            checks.checkAnswer(known, changes);
            after = changes.next();
        } catch (MalformedException e) {
            throw new Violation("Answers arrive whole", e);
        }
        boolean leaves = !isClosing() && random().nextInt(20) == 0;
        process().after(leaves ? random().nextInt(LONGEST_ABSENCE_MILLIS) : 1, this::ask);
    }
}
