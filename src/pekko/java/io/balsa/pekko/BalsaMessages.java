package io.balsa.pekko;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.model.LogEntry;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/**
 * The byte-level messages for the actors of {@link Balsa}; those for a typed state machine are in {@link MachineActor}.
 * An error reply contains one of the exceptions of {@link io.balsa.Raft}.
 */
public final class BalsaMessages {
    private BalsaMessages() {}

    /**
     * Applies a command exactly once.
     *
     * @param command must not be changed afterwards
     */
    public record Submit(byte[] command, ActorRef<StatusReply<Applied>> replyTo) {
        public Submit {
            Objects.requireNonNull(command, "command");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /**
     * Queries the state machine. The reply has the answer, and the last index that was applied to the queried state.
     */
    public record Query(byte[] query, Consistency consistency, ActorRef<StatusReply<Applied>> replyTo) {
        public Query {
            Objects.requireNonNull(query, "query");
            Objects.requireNonNull(consistency, "consistency");
            Objects.requireNonNull(replyTo, "replyTo");
        }
    }

    /**
     * Subscribes to the entries of {@link BalsaStreams#entries}, until the subscriber stops or gets an error. It must
     * answer each {@link Committed} with {@link Done}. When the node or the actor system shuts down gracefully, the
     * subscription ends without an error.
     *
     * @param from index of the first entry, starting at 1
     */
    public record Subscribe(long from, ActorRef<StatusReply<Committed>> subscriber) {
        public Subscribe {
            BalsaStreams.checkIndex(from);
            Objects.requireNonNull(subscriber, "subscriber");
        }
    }

    /**
     * The next committed entries.
     *
     * @param next sends further entries when it gets {@link Done}
     */
    public record Committed(List<LogEntry> entries, ActorRef<Done> next) {}
}
