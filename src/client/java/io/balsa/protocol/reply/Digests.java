package io.balsa.protocol.reply;

import io.balsa.InternalApi;
import java.util.List;
import java.util.Optional;

/**
 * The digests of one replica's state at one index.
 *
 * @param index of the entry that asked for them; 0 when the server has made none since its start
 * @param parts one for each state machine, and one for the sessions
 * @param leftOut the machines that have no part; missing if there are no digests
 */
@InternalApi
public record Digests(long index, List<Part> parts, Optional<List<LeftOut>> leftOut) {
    public static final Digests NONE = new Digests(0, List.of(), Optional.empty());

    /** The name of the machine that gets commands without a name. No named machine can have it. */
    public static final String MAIN = "(main)";

    /** The name of the part for the sessions. */
    public static final String SESSIONS = "(sessions)";

    public Digests {
        parts = List.copyOf(parts);
        leftOut = leftOut.map(List::copyOf);
    }

    /**
     * A machine without a digest.
     *
     * @param failed whether its code has thrown; otherwise a snapshot or an earlier digest was still in progress
     */
    public record LeftOut(String name, boolean failed) {}

    /**
     * @param name of the machine, {@link #MAIN} or {@link #SESSIONS}
     * @param exact whether equal states always have the same value; otherwise it is the hash of a snapshot, whose bytes
     *     may have another order
     */
    public record Part(String name, long value, boolean exact) {
        /** Whether the other is a digest of the same part, made in the same way, with another value. */
        public boolean contradicts(Part other) {
            return name.equals(other.name) && exact == other.exact && value != other.value;
        }
    }
}
