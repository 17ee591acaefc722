package io.balsa.sim.shards;

import io.balsa.machine.StateMachine;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.RaftMessage;
import io.balsa.sim.runtime.Violation;
import io.balsa.sim.server.BasicChecks;
import io.balsa.sim.server.SimEnvironment;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sees what all replicas of all shards ever apply, and finds a shard with two histories or two leaders in a term. */
final class ShardHistories {
    /** The command that every machine fails on. */
    static final long POISON = -1;

    private final BasicChecks checks;
    private final Map<String, List<Long>> commands = new HashMap<>();
    private final Map<String, Long> leaders = new HashMap<>();

    ShardHistories(BasicChecks checks) {
        this.checks = checks;
    }

    /** Returns the commands that a shard has applied. */
    List<Long> of(String group) {
        return commands.computeIfAbsent(group, first -> new ArrayList<>());
    }

    void onSent(RaftMessage message) {
        if (message instanceof AppendEntries.Request request
                && !request.sender().group().equals(SimEnvironment.GROUP)) {
            String term = request.sender().group() + " in term " + request.term();
            long folder = request.sender().storage();
            if (leaders.computeIfAbsent(term, first -> folder) != folder) {
                checks.report(new Violation("A shard is founded once", "a second leader of " + term));
            }
        }
    }

    StateMachine machine(String group) {
        return new Replica(group);
    }

    /** Its commands are numbers, and its state is how many it has applied. */
    private final class Replica implements StateMachine {
        private final String group;
        private int applied;

        Replica(String group) {
            this.group = group;
        }

        @Override
        public byte[] apply(long index, byte[] command) {
            long number = ByteBuffer.wrap(command).getLong();
            if (number == POISON) {
                throw new IllegalArgumentException("poison");
            }
            if (applied == of(group).size()) {
                of(group).add(number);
            }
            if (of(group).get(applied++) != number) {
                checks.report(new Violation("A shard has one history", group + " differs at index " + index));
            }
            return command;
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeInt(applied);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied = new DataInputStream(in).readInt();
        }
    }
}
