package io.balsa.trace;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.InternalApi;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.NodeId;
import io.balsa.protocol.RaftMessage;
import io.balsa.protocol.Rpc;
import java.util.Optional;

/**
 * What happened in one event of a trace. The records below are the events of servers; the simulator adds faults and
 * other events. They hold the original objects and format them only when the event is written.
 */
@InternalApi
public interface EventDetails {
    /** Returns the value of {@code event} in the trace; by default the {@link JsonTypeName} of the record. */
    default String name() {
        return getClass().getAnnotation(JsonTypeName.class).value();
    }

    /** Returns the other fields in the trace; by default the components of the record, under their own names. */
    default Fields fields() {
        return Fields.of((Record) this);
    }

    /**
     * Returns a text for people.
     *
     * @param term current term of the server, which the text need not repeat
     */
    default String text(long term) {
        return (name() + " " + fields()).strip();
    }

    /** Returns the approximate number of bytes that the event keeps in memory. */
    default int bytes() {
        return 0;
    }

    /** Returns whether this is the last event of the server's process. */
    default boolean isLast() {
        return false;
    }

    /** The server has recovered its term, this vote, and a log up to {@code last}. */
    @JsonTypeName("started")
    record Started(EntryId last, Optional<NodeId> votedFor) implements EventDetails {
        @Override
        public String text(long term) {
            return "has recovered, " + fields();
        }
    }

    /** The server was stopped normally. */
    @JsonTypeName("stopped")
    record Stopped() implements EventDetails {
        @Override
        public boolean isLast() {
            return true;
        }
    }

    /** The server has failed, and its process ends. */
    @JsonTypeName("failed")
    record Failed(String reason) implements EventDetails {
        @Override
        public String text(long term) {
            return "fails: " + reason;
        }

        @Override
        public boolean isLast() {
            return true;
        }
    }

    /** The server has another role, or the same role in a new term. */
    @JsonTypeName("role")
    record RoleChanged(String from, String to, String reason) implements EventDetails {
        @Override
        public String text(long term) {
            return "(was " + from + ") " + reason;
        }
    }

    /** The server has sent a message to a peer. */
    @JsonTypeName("send")
    record Sent(NodeId to, RaftMessage message) implements EventDetails {
        @Override
        public Fields fields() {
            return new Fields().with("to", to).with("message", MessageSummary.describe(message));
        }

        @Override
        public String text(long term) {
            return "→ " + to + " " + MessageSummary.text(message, term);
        }

        @Override
        public int bytes() {
            return MessageSummary.bytes(message);
        }
    }

    /** The server is about to handle a message of a peer or a client. */
    @JsonTypeName("receive")
    record Received(RaftMessage message) implements EventDetails {
        @Override
        public Fields fields() {
            return new Fields().with("from", from()).with("message", MessageSummary.describe(message));
        }

        @Override
        public String text(long term) {
            return "← " + from().orElse("client") + " " + MessageSummary.text(message, term);
        }

        @Override
        public int bytes() {
            return MessageSummary.bytes(message);
        }

        private Optional<String> from() {
            return message instanceof Rpc rpc ? Optional.of(rpc.from().name()) : Optional.empty();
        }
    }

    /** The server has saved its current term and this vote to disk. */
    @JsonTypeName("ballot")
    record HardStateSaved(Optional<NodeId> votedFor) implements EventDetails {
        @Override
        public String text(long term) {
            return "saves term " + term
                    + votedFor.map(id -> " and its vote for " + id).orElse(" and no vote");
        }
    }

    /** The server has appended entries to its log in memory. They are not on disk yet. */
    @JsonTypeName("append")
    record Appended(Entries entries) implements EventDetails {
        @Override
        public Fields fields() {
            return new Fields().with("entries", EntryRange.of(entries)).with("bytes", entries.bytes());
        }

        @Override
        public int bytes() {
            return entries.bytes();
        }
    }

    /** The server has removed the entry at {@code from} and all after it. Its log now ends at {@code last}. */
    @JsonTypeName("truncate")
    record Truncated(long from, EntryId last) implements EventDetails {}

    /** The server knows that its log is synced up to this entry. */
    @JsonTypeName("persisted")
    record Persisted(EntryId last) implements EventDetails {}

    /** The server knows that its log is committed up to this entry. */
    @JsonTypeName("commit")
    record Committed(EntryId last) implements EventDetails {}

    /** The server knows that its state machine has applied everything up to this index. */
    @JsonTypeName("applied")
    record Applied(long index) implements EventDetails {}

    /** The server knows that its disk is full, or has room again. */
    @JsonTypeName("storage")
    record StorageFull(boolean full) implements EventDetails {}

    /** This many events are missing here, because the trace could not be written fast enough. */
    @JsonTypeName("dropped")
    record Dropped(long count) implements EventDetails {}

    /** The file has reached its largest size. Later events are not in it. */
    @JsonTypeName("full")
    record Full(long maxBytes) implements EventDetails {}
}
