package io.balsa.client.tunnel;

import io.balsa.protocol.Request;
import io.balsa.protocol.reply.ClientReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The log and sessions of a {@link ModelCluster}. It applies each sequence number of a session once. */
public final class ModelLog {
    private final Map<Sequence, Long> sequences = new HashMap<>();
    private final IdentityHashMap<byte[], List<Long>> applied = new IdentityHashMap<>();
    private long lastIndex;

    private record Sequence(long session, long number) {}

    /** Returns the indexes at which this very array was applied. */
    public List<Long> indexesOf(byte[] command) {
        return applied.getOrDefault(command, List.of());
    }

    ClientReply apply(Frame.Relay relay) {
        if (!(relay.request() instanceof Request.Submit submit)) {
            return new ClientReply.SessionOpened(relay.id(), ++lastIndex, Optional.empty());
        }
        long[] indexes = new long[submit.commands().length];
        for (int i = 0; i < indexes.length; i++) {
            byte[] command = submit.commands()[i];
            Sequence sequence = new Sequence(submit.session(), submit.firstSequence() + i);
            indexes[i] = sequences.computeIfAbsent(sequence, any -> append(command));
        }
        ClientReply.Status[] statuses = new ClientReply.Status[indexes.length];
        Arrays.fill(statuses, ClientReply.Status.DONE);
        return new ClientReply.Submitted(relay.id(), statuses, indexes, new byte[indexes.length][0]);
    }

    private long append(byte[] command) {
        applied.computeIfAbsent(command, any -> new ArrayList<>()).add(++lastIndex);
        return lastIndex;
    }
}
