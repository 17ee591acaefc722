package io.balsa.role.log;

import io.balsa.InternalApi;
import io.balsa.config.Settings;
import io.balsa.journal.Journal;
import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.Invariant;
import io.balsa.model.NodeId;
import io.balsa.model.Snapshot;
import io.balsa.model.TermRanges;
import io.balsa.protocol.Local;
import io.balsa.storage.SegmentedLog;
import io.balsa.storage.Storage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The log as the roles see it (§5.3): the term of every entry, the newest entries themselves, and how much of it is on
 * disk.
 *
 * <p>The log in memory may be ahead of the disk; entries that are not yet durable always stay in memory. Every change
 * is handed to the journal in order, together with the log's epoch. A truncation raises the epoch, so that late answers
 * of the journal are recognized.
 */
@InternalApi
public final class RaftLog {
    private TermRanges terms;
    private final LogTail tail = new LogTail();
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();
    private final FormerMembers formerMembers = new FormerMembers();
    private final SegmentedLog files;
    private final ActorRef<Journal.Command> journal;
    private final Settings.Storage limits;
    private long epoch;
    private EntryId durable;
    private long unsyncedBytes;

    /** The log as it was recovered from disk. None of its entries is in memory yet. */
    public RaftLog(Storage storage, ActorRef<Journal.Command> journal, Settings settings) {
        SegmentedLog recovered = storage.log();
        this.files = recovered;
        this.terms = recovered.terms();
        this.epoch = recovered.epoch();
        this.durable = recovered.last();
        this.journal = journal;
        this.limits = settings.storage();
        configurations.put(0L, settings.first());
        storage.snapshot().ifPresent(file -> putConfiguration(file.snapshot()));
        configurations.putAll(recovered.configurations());
    }

    public EntryId last() {
        return terms.last();
    }

    /** Whether the log has never had an entry or a snapshot. */
    public boolean isEmpty() {
        return last().index() == 0;
    }

    /** Returns the base of the log, followed by the first entry of each later term. */
    public List<EntryId> termStarts() {
        return terms.starts();
    }

    public EntryId durable() {
        return durable;
    }

    public long tailBytes() {
        return tail.bytes();
    }

    public long epoch() {
        return epoch;
    }

    /** The index of the oldest entry in the log; when the log is empty, the index that its first entry will have. */
    public long firstIndex() {
        return base().index() + 1;
    }

    /** The id of the entry just before the oldest in the log (§7). */
    public EntryId base() {
        return terms.base();
    }

    public long termAt(long index) {
        return terms.termAt(index);
    }

    public EntryId idAt(long index) {
        return new EntryId(index, terms.termAt(index));
    }

    /**
     * Whether this log contains the entry. Entries before the base count as contained: they were committed before they
     * were compacted, so every leader's log has the same ones (§5.4).
     */
    public boolean contains(EntryId id) {
        return id.index() < base().index() || (terms.covers(id.index()) && terms.termAt(id.index()) == id.term());
    }

    /** The newest entry of this log that a log ending with {@code bound} may also contain (§5.3, conflict hint). */
    public EntryId lastNotAbove(EntryId bound) {
        return terms.lastNotAbove(bound);
    }

    /** The newest configuration in the log, committed or not (§6). */
    public Configuration configuration() {
        return configurations.get(configurations.lastKey());
    }

    /** The index of the entry with the newest configuration; 0 while only the configured first members are known. */
    public long configurationIndex() {
        return configurations.lastKey();
    }

    /** The newest configuration at or before an index that is not compacted. */
    public Configuration configurationAt(long index) {
        return configurations.floorEntry(index).getValue();
    }

    /** The configuration at an index that is not compacted, and all after it; without the configured first members. */
    public Collection<Configuration> configurationsFrom(long index) {
        return configurations
                .tailMap(Math.max(1, configurations.floorKey(index)))
                .values();
    }

    /** Whether a configuration names this server: one in the log, or one that was dropped since this server's start. */
    public boolean wasMember(NodeId server) {
        return formerMembers.contains(server)
                || configurations.values().stream()
                        .anyMatch(one -> one.members().containsKey(server));
    }

    /** The configuration before the newest one, if the newest is not committed and may still be truncated. */
    public Optional<Configuration> undecidedAfter(long commitIndex) {
        boolean decided = configurationIndex() <= commitIndex;
        return Optional.ofNullable(decided ? null : configurations.lowerEntry(configurationIndex()))
                .map(Map.Entry::getValue);
    }

    /**
     * Whether any entry, or the snapshot, holds a configuration. If not, the configured first members are the
     * configuration.
     */
    public boolean holdsConfiguration() {
        return configurations.lastKey() > 0;
    }

    /** Whether so many bytes are waiting for the disk that the log accepts no more entries. */
    public boolean isBacklogged() {
        return unsyncedBytes >= limits.maxUnsyncedBytes();
    }

    /** Appends entries that follow the last one. They are durable once {@link #onPersisted} says so. */
    public void append(Entries entries) {
        terms.append(entries);
        tail.append(entries);
        unsyncedBytes += entries.bytes();
        entries.forEachConfiguration(configurations::put);
        journal.tell(new Journal.Append(epoch, entries));
    }

    /** Deletes the entry at {@code index} and all that follow it, because they conflict with the leader's (§5.3). */
    public void truncateFrom(long index, long commitIndex) {
        Invariant.check(index > commitIndex, "truncation at %s would take back commit index %s", index, commitIndex);
        terms.truncateFrom(index);
        configurations.tailMap(index, true).clear();
        tail.truncateFrom(index);
        if (durable.index() >= index) {
            durable = terms.last();
        }
        epoch++;
        unsyncedBytes = tail.bytesAfter(durable.index());
        files.announceTruncation(epoch, index);
        journal.tell(new Journal.Truncate(epoch, index));
    }

    /** The entries up to {@code newBase} were deleted from disk; a durable snapshot includes them (§7). */
    public void onCompacted(EntryId newBase) {
        if (newBase.index() > base().index()) {
            terms.compact(newBase);
            drop(configurations.headMap(configurations.floorKey(newBase.index()), false));
        }
    }

    /**
     * Installs a durable snapshot that reaches further than the commit index (Figure 13, receiver, steps 6 and 7). If
     * this log contains the snapshot's last entry, the entries after it stay; otherwise the whole log is deleted and
     * begins anew after the snapshot.
     */
    public void install(Snapshot snapshot) {
        EntryId last = snapshot.last();
        boolean keepsLaterEntries = contains(last);
        if (!keepsLaterEntries) {
            terms = new TermRanges(last);
            tail.truncateFrom(0);
            drop(configurations.tailMap(0L, false));
            durable = last;
            epoch++;
            files.announceTruncation(epoch, 0);
            journal.tell(new Journal.Restart(epoch, last));
        }
        putConfiguration(snapshot);
        durable = durable.index() < last.index() ? last : durable;
        unsyncedBytes = tail.bytesAfter(durable.index());
    }

    private void drop(Map<Long, Configuration> replaced) {
        replaced.values().forEach(formerMembers::add);
        replaced.clear();
    }

    private void putConfiguration(Snapshot snapshot) {
        configurations.put(snapshot.configuration().index(), snapshot.members());
    }

    /**
     * Notes how far the journal has synced the log. An answer for an older epoch is ignored, because its entries may
     * have been truncated.
     *
     * @return whether the durable part of the log grew
     */
    public boolean onPersisted(Local.Persisted persisted) {
        if (persisted.epoch() != epoch || persisted.last().index() <= durable.index()) {
            return false;
        }
        Invariant.check(
                contains(persisted.last()), "journal synced %s, which is not in the log at %s", persisted, last());
        durable = persisted.last();
        unsyncedBytes = tail.bytesAfter(durable.index());
        tail.evict(limits.tailBytes(), durable.index()); // they can still be read from disk
        return true;
    }

    /**
     * The entries from {@code index} to {@code upTo} as consecutive blocks, at most {@code maxBytes} but at least one
     * entry; empty when the first one is no longer in memory.
     */
    List<Entries> blocks(long index, long upTo, int maxBytes) {
        return tail.read(index, upTo, maxBytes);
    }

    /** The same as {@link #blocks} to the end of the log, joined into one block. */
    public Entries batch(long index, int maxBytes) {
        List<Entries> blocks = blocks(index, last().index(), maxBytes);
        return blocks.isEmpty() ? Entries.EMPTY : Entries.concat(blocks);
    }
}
