package io.balsa.sim.shards;

import io.balsa.machine.StateMachine;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.LogEntry;
import io.balsa.model.Payload;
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
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sees what all replicas of all shards ever apply, and finds a shard with two histories, two leaders in a term,
 * or a voter whose folder its node has deleted.
 */
final class ShardHistories {
    /** The command that every machine fails on. */
    static final long POISON = -1;

    private final BasicChecks checks;
    private final Map<String, List<Long>> commands = new HashMap<>();
    private final Map<String, Long> leaders = new HashMap<>();

    private final Map<String, LogEntry> newestConfigurations = new HashMap<>();
    private final Set<Long> deleted = new HashSet<>();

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
            noteConfigurations(request.sender().group(), request.entries());
        }
    }

    private void noteConfigurations(String group, Entries entries) {
        for (long index = entries.isEmpty() ? 0 : entries.first().index();
                index > 0 && index <= entries.last().index();
                index++) {
            LogEntry entry = entries.entry(index);
            if (entry.payload() instanceof Payload.Reconfigure) {
                newestConfigurations.merge(
                        group, entry, (known, sent) -> known.id().isAtLeastAsUpToDateAs(sent.id()) ? known : sent);
                checkVoters(group);
            }
        }
    }

    void onDeleted(String group, long storageId) {
        deleted.add(storageId);
        checkVoters(group);
    }

    private void checkVoters(String group) {
        Configuration newest =
                ((Payload.Reconfigure) newestConfigurations.get(group).payload()).configuration();
        if (!Collections.disjoint(newest.storageIds().values(), deleted)) {
            checks.report(new Violation("No node deletes the folder of a voter", group + " has " + newest));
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
