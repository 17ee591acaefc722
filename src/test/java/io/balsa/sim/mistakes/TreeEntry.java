package io.balsa.sim.mistakes;

import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.sim.fixture.Fingerprint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An entry together with all entries before it, and so a whole log. Equal logs are the same object. */
final class TreeEntry {
    private final TreeEntry parent;
    private final LogEntry content;
    private final Beginning writtenIn;
    private final Fingerprint state;
    private final Map<ByteBuffer, TreeEntry> children = new HashMap<>();
    private final Set<NodeId> holders = new HashSet<>();

    /** The empty log. */
    TreeEntry() {
        parent = this;
        content = new LogEntry(new EntryId(1, 1), 0, new Payload.NoOp());
        writtenIn = Beginning.NONE;
        state = Fingerprint.EMPTY;
    }

    private TreeEntry(TreeEntry parent, LogEntry content, Beginning writtenIn) {
        this.parent = parent;
        this.content = content;
        this.writtenIn = writtenIn;
        this.state = word().map(parent.state::and).orElse(parent.state);
    }

    /** Returns this log with one more entry, if any server has ever had that. */
    Optional<TreeEntry> child(LogEntry next) {
        return Optional.ofNullable(children.get(bytesOf(next)));
    }

    TreeEntry addChild(LogEntry next, Beginning history) {
        return children.computeIfAbsent(bytesOf(next), bytes -> new TreeEntry(this, next, history));
    }

    private static ByteBuffer bytesOf(LogEntry entry) {
        return ByteBuffer.wrap(Entries.of(entry).toByteArray());
    }

    TreeEntry parent() {
        return parent;
    }

    boolean isEmpty() {
        return equals(parent);
    }

    EntryId id() {
        return isEmpty() ? EntryId.NONE : content.id();
    }

    long index() {
        return id().index();
    }

    long time() {
        return content.time();
    }

    Beginning writtenIn() {
        return writtenIn;
    }

    /** The servers that have ever had it. */
    Set<NodeId> holders() {
        return holders;
    }

    /** The state of a {@code SimMachine} that has applied this log. */
    Fingerprint state() {
        return state;
    }

    Optional<String> word() {
        return content.command().map(command -> new String(command, StandardCharsets.UTF_8).split(" ", 2)[0]);
    }

    /** Returns this log up to an index; all of it, if it is shorter. */
    TreeEntry upTo(long index) {
        TreeEntry entry = this;
        while (entry.index() > index) {
            entry = entry.parent;
        }
        return entry;
    }

    boolean includes(TreeEntry other) {
        return upTo(other.index()).equals(other);
    }

    /** Whether a machine has this state after some entry of this log. */
    boolean passesThrough(Fingerprint other) {
        TreeEntry entry = this;
        while (entry.state.length() > other.length()) {
            entry = entry.parent;
        }
        return entry.state.equals(other);
    }

    /** Returns the first entry of this log that the other one lacks. */
    Optional<TreeEntry> firstMissingIn(TreeEntry other) {
        Optional<TreeEntry> missing = Optional.empty();
        TreeEntry theirs = other.upTo(index());
        for (TreeEntry own = this; !own.equals(theirs); own = own.parent) {
            missing = Optional.of(own);
            theirs = theirs.upTo(own.index() - 1);
        }
        return missing;
    }

    @Override
    public String toString() {
        return id() + word().map(word -> " \"" + word + "\"").orElse("") + " of " + writtenIn;
    }
}
