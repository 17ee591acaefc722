package io.balsa.model;

import io.balsa.InternalApi;
import java.util.Optional;

/**
 * One entry of the replicated log (§5.3).
 *
 * @param id index and term
 * @param time log time in milliseconds; never decreases along the log, and does not advance while there is no leader
 * @param payload the content
 */
public record LogEntry(EntryId id, long time, @InternalApi Payload payload) {
    /** Returns the position in the log, from 1 on. */
    public long index() {
        return id.index();
    }

    /** Returns the term of the leader that has created the entry. */
    public long term() {
        return id.term();
    }

    /** Returns the command as it was submitted; empty for Raft's own entries, and for those of other machines. */
    public Optional<byte[]> command() {
        return payload instanceof Payload.Command sent && !MachineAddress.isIn(sent.command())
                ? Optional.of(sent.command())
                : Optional.empty();
    }

    /** Returns this entry without the name before its command; empty unless it is a command for that machine. */
    @InternalApi
    public Optional<LogEntry> forMachine(String name) {
        if (payload instanceof Payload.Command sent
                && MachineAddress.isIn(sent.command())
                && MachineAddress.name(sent.command()).equals(name)) {
            byte[] command = MachineAddress.content(sent.command());
            return Optional.of(new LogEntry(
                    id,
                    time,
                    new Payload.Command(sent.session(), sent.sequence(), sent.firstUnacknowledged(), command)));
        }
        return Optional.empty();
    }
}
