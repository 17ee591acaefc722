package io.balsa.storage;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state that a server must keep for elections (Figure 2, persistent state).
 *
 * @param currentTerm latest term this server has seen; 0 before the first election
 * @param votedFor candidate that received this server's vote in that term
 * @param storageIds the storage id that each peer had at first contact. A peer with the same name and another storage
 *     id may have lost its votes and log entries
 * @param promise for how long this server may have promised a leader not to vote, when its process ends
 */
@InternalApi
public record HardState(
        long currentTerm, Optional<NodeId> votedFor, SortedMap<NodeId, Long> storageIds, Duration promise) {
    /** The state of a new server. */
    public static final HardState BLANK = new HardState(0, Optional.empty(), Collections.emptySortedMap());

    public HardState {
        storageIds = Collections.unmodifiableSortedMap(new TreeMap<>(storageIds));
    }

    /** The state of a server that has promised nothing. */
    public HardState(long currentTerm, Optional<NodeId> votedFor, SortedMap<NodeId, Long> storageIds) {
        this(currentTerm, votedFor, storageIds, Duration.ZERO);
    }

    /**
     * Encodes the state, big endian: term, vote (an empty name for none), number of peers, and each peer with its
     * storage id. A promise follows in milliseconds, unless it is zero; versions before 2.0.0 ignore it.
     */
    ByteBuffer encode() {
        int names = 66 + storageIds.size() * (1 + 64 + 8);
        ByteBuffer out = ByteBuffer.allocate(8 + names + 4 + 8);
        out.putLong(currentTerm);
        putName(votedFor.map(NodeId::name).orElse(""), out);
        out.putInt(storageIds.size());
        storageIds.forEach((node, id) -> {
            putName(node.name(), out);
            out.putLong(id);
        });
        if (!promise.isZero()) {
            out.putLong(promise.toMillis());
        }
        return out.flip();
    }

    /**
     * @throws IllegalArgumentException when the bytes are not such a state
     */
    static HardState decode(ByteBuffer in) {
        try {
            long term = in.getLong();
            String vote = name(in);
            SortedMap<NodeId, Long> ids = new TreeMap<>();
            for (int left = in.getInt(); left > 0; left--) {
                ids.put(NodeId.of(name(in)), in.getLong());
            }
            Duration promise = Duration.ofMillis(in.hasRemaining() ? in.getLong() : 0);
            return new HardState(term, vote.isEmpty() ? Optional.empty() : Optional.of(NodeId.of(vote)), ids, promise);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a ballot that ends too early", e);
        }
    }

    private static void putName(String name, ByteBuffer out) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        out.put((byte) bytes.length).put(bytes);
    }

    private static String name(ByteBuffer in) {
        byte[] bytes = new byte[in.get() & 0x7F];
        in.get(bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
