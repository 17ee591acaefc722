package io.balsa.protocol;

import io.balsa.InternalApi;
import io.balsa.model.NodeId;
import java.util.List;

/**
 * The one message that a node sends to another at each heartbeat interval, for all its shards. It repeats a state, and
 * orders nothing. It confirms no round and renews no promise, so no read and no commit rests on it. It is sent only
 * from format level 6 on.
 *
 * @param address at which the sender is reached
 * @param pass see {@link io.balsa.model.Sender#pass}
 * @param offer see {@link Hello#offer}
 * @param asks whether the sender wants pulses; false if it only answers those of the receiver
 * @param wallMillis its clock in ms since 1970
 * @param rows of the shards that run on the sender and do not hang, unless the receiver has them
 */
@InternalApi
public record Pulse(
        String cluster,
        NodeId from,
        NodeId to,
        String address,
        long pass,
        long offer,
        boolean asks,
        Hello.Stamp stamp,
        long wallMillis,
        Edition.Changes changes,
        List<Row> rows)
        implements RaftMessage {

    public Pulse {
        rows = List.copyOf(rows);
    }

    /**
     * The state of one shard's server.
     *
     * @param start that of its greetings
     * @param follows whether it follows the receiver, and needs no heartbeats to go on
     * @param admitted the receiver's greeting that it holds; {@link Edition#NONE} if it wants greetings and heartbeats
     *     at every interval
     */
    public record Row(
            String group, long start, long term, long commitIndex, boolean leads, boolean follows, Edition admitted) {}

    /** What the pulses of another node have shown so far. Any thread may read it. */
    public interface Contact {

        /** When the last pulse arrived, in nanoseconds. */
        long heardAt();

        /** The recent delay of the link in nanoseconds. */
        long delay();

        /** The same without the memory of earlier delays. */
        long latestDelay();

        /** The delay in nanoseconds with which that node reaches half of the others. */
        long announcedDelay();

        /** The wall clock of that node minus the monotonic clock of this one, in milliseconds. */
        long clockOffset();

        /** Whether the pulses of that node show that it does not hear this one. */
        boolean isOneWay();
    }

    /** Leaves out the passes, which must stay secret. */
    @Override
    public String toString() {
        return "Pulse of " + from + " to " + to + " with " + rows;
    }
}
