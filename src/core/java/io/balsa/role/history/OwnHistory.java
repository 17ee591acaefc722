package io.balsa.role.history;

import io.balsa.journal.Journal;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.HistoryTag.Claim;
import io.balsa.model.Lineage;
import io.balsa.role.log.RaftLog;
import io.balsa.role.time.Clock;
import io.balsa.storage.HistoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** The history and the lineage of this server's log, and how much of the log it knows as committed. */
public final class OwnHistory {
    private static final Duration BETWEEN_SAVES = Duration.ofMillis(500);
    private static final long NEVER = Long.MAX_VALUE;

    private final HistoryStore store;
    private final RaftLog log;
    private final ActorRef<Journal.Command> journal;
    private final Clock clock;
    private long committed;
    private long savedAt;
    private boolean founded;
    private EntryId arriving = EntryId.NONE;

    /** While this server leads with a history that is not settled, the index whose commit settles it. */
    private long settlesAt = NEVER;

    /** @param snapshotIndex the last index of the newest snapshot */
    public OwnHistory(
            HistoryStore store, RaftLog log, long snapshotIndex, ActorRef<Journal.Command> journal, Clock clock) {
        this.store = store;
        this.log = log;
        this.journal = journal;
        this.clock = clock;
        this.committed = Math.max(store.current().committed().index(), snapshotIndex);
        this.savedAt = clock.now();
    }

    public History history() {
        return store.current().history();
    }

    /** The highest index that is known as committed. Unlike the commit index of Raft, it survives a restart. */
    public long committed() {
        return Math.max(committed, log.base().index());
    }

    public Claim claim() {
        return new Claim(history(), lineage(), committed());
    }

    /**
     * Returns a claim that is short enough for every request of a client: its lineage has only the newest committed
     * entry. Empty while the log does not belong to a history for good.
     */
    public Optional<Claim> position() {
        long index = Math.min(committed(), log.last().index());
        if (log.isEmpty() || (index == 0 && !history().binds())) {
            return Optional.empty();
        }
        long term = log.idAt(index).term();
        Lineage.Term newest = new Lineage.Term(term, index, store.current().nonceOf(term));
        return Optional.of(new Claim(history(), new Lineage(List.of(newest)), index));
    }

    /** Whether the log ends in an earlier term than that of another server's {@link #position}. */
    public boolean isBehind(Claim position) {
        return log.last().term()
                < position.lineage().termAt(position.committed()).orElse(0);
    }

    private Lineage lineage() {
        HistoryStore.Content saved = store.current();
        return saved.followed().continuedBy(log.termStarts(), saved::nonceOf);
    }

    public long fingerprint() {
        History history = history();
        int state = history.origin().name().hashCode() * 4 + (history.settled() ? 2 : 0) + (log.isEmpty() ? 1 : 0);
        return (history.id() * 31 + store.current().followed().lastNonce()) * 31 + state;
    }

    /** @param receiverHas whether the receiver has lately shown this fingerprint, and so needs no claim */
    public HistoryTag tag(LongPredicate receiverHas) {
        long own = fingerprint();
        return new HistoryTag(own, receiverHas.test(own) ? Optional.empty() : Optional.of(claim()));
    }

    /** Whether the folder belongs to no history yet: its log is empty, and no snapshot is on its way into it. */
    public boolean isBlank() {
        return log.isEmpty() && arriving.index() == 0;
    }

    /** The leader sends a snapshot up to this entry. It may be installed after another leader has been heard. */
    public void expectSnapshot(EntryId last) {
        arriving = last.index() > arriving.index() ? last : arriving;
    }

    /** Returns the index of an entry that is known as committed here, and that a leader with this lineage lacks. */
    public OptionalLong committedMissingIn(Lineage leader) {
        if (lineage().differsAt(committed(), leader)) {
            return OptionalLong.of(committed());
        }
        boolean lacksSnapshot = leader.termAt(arriving.index()).orElse(arriving.term()) != arriving.term();
        return lacksSnapshot ? OptionalLong.of(arriving.index()) : OptionalLong.empty();
    }

    /** Returns an index at which both logs are committed, and have different entries. */
    public OptionalLong committedOtherwiseIn(Claim other) {
        long index = Math.min(committed(), other.committed());
        return lineage().differsAt(index, other.lineage()) ? OptionalLong.of(index) : OptionalLong.empty();
    }

    /** Whether this process has taken part in founding its history. */
    public boolean hasFounded() {
        return founded;
    }

    /** Whether the log is empty although this server has heard of a history with committed entries. */
    public boolean awaitsLog() {
        return log.isEmpty() && history().settled();
    }

    /** Saves that a history with committed entries exists. The log must be empty, and so belongs to none. */
    public void hearOf(History living) {
        if (!history().settled()) {
            store.save(living.asSettled(), Lineage.NONE, Lineage.NONE);
        }
    }

    /** Whether this server has followed the leader whose log this is, or is that leader. */
    public boolean hasSameLeader(Claim other) {
        long nonce = other.lineage().lastNonce();
        return nonce != Lineage.NO_NONCE && nonce == store.current().followed().lastNonce();
    }

    /** Returns a term that has had one leader by this server's knowledge and another in this lineage. */
    public OptionalLong termLedTwice(Lineage other) {
        return other.terms().stream()
                .filter(term -> areRivals(term.nonce(), store.current().nonceOf(term.term())))
                .mapToLong(Lineage.Term::term)
                .findFirst();
    }

    private static boolean areRivals(long one, long other) {
        return one != other && one != Lineage.NO_NONCE && other != Lineage.NO_NONCE;
    }

    /** Whether a log with this entry lacks an entry that is known as committed here. */
    public boolean contradicts(EntryId entry) {
        return entry.index() <= Math.min(committed(), log.last().index()) && !log.contains(entry);
    }

    /**
     * Takes history and lineage from the leader. Call it before anything of that leader is stored.
     *
     * @param tag of its request; empty if it runs an older version
     */
    public void follow(Optional<HistoryTag> tag) {
        settlesAt = NEVER;
        if (tag.isEmpty() && (isBlank() || !history().binds())) {
            change(history().unnamed());
        } else if (tag.isPresent() && tag.get().fingerprint() != fingerprint()) {
            tag.get().claim().ifPresent(this::follow);
        }
    }

    private void follow(Claim leader) {
        founded |= isBlank() && !leader.history().settled();
        boolean keeps = hasSameLeader(leader) || (history().binds() && !isBlank());
        History next = keeps ? history().orLater(leader.history()) : leader.history();
        if (!hasSameLeader(leader)) {
            List<Lineage.Term> stale = lineage().terms().stream()
                    .filter(term -> term.nonce() != leader.lineage().nonceOf(term.term()))
                    .toList();
            store.save(next, leader.lineage(), new Lineage(stale));
        } else {
            change(next);
        }
    }

    /**
     * Begins the term of this server as leader. Call it before the first entry of the term is appended.
     *
     * @param named whether a cluster that this server founds gets an id, because no member of an older version is known
     */
    public void lead(long term, boolean named, LongSupplier random) {
        History next = history();
        if (log.isEmpty()) {
            founded = true;
            next = named ? History.founded(random.getAsLong() | 1) : History.NONE;
        } else if (next.origin() == History.Origin.UPGRADED && !next.settled()) {
            next = next.unnamed(); // the upgrade may have been lost with its leader
        }
        settlesAt = log.last().index() + 1;
        store.save(next, lineage().with(new Lineage.Term(term, settlesAt, random.getAsLong() | 1)), Lineage.NONE);
        beforeFormatLevel(log.configuration().formatLevel(), random);
    }

    /** This leader is about to append an entry at this format level. From level 5 on, every history has an id. */
    public void beforeFormatLevel(int level, LongSupplier random) {
        if (level >= FormatLevel.FIFTH && history().origin() == History.Origin.UNNAMED) {
            settlesAt = log.last().index() + 1;
            change(history().upgraded(random.getAsLong() | 1));
        }
    }

    /** A server of an older version shares the log. Its copy will have no id, so the id must not count. */
    public void giveUpId() {
        if (history().excludesUnnamed()) {
            change(history().unnamed());
        }
    }

    /** The entries up to this index are committed. Call it before any client learns of them. */
    public void onCommit(long index) {
        committed = Math.max(committed, index);
        if (index >= settlesAt) {
            settlesAt = NEVER;
            change(history().asSettled());
        }
    }

    private void change(History next) {
        if (!next.equals(history())) {
            store.save(next, store.current().followed(), store.current().stale());
        }
    }

    /** Has what is committed saved in the background, now and then. Call it at intervals. */
    public void tick() {
        EntryId entry = durablyCommitted();
        if (entry.index() > store.current().committed().index() && !clock.isWithin(BETWEEN_SAVES, savedAt)) {
            savedAt = clock.now();
            journal.tell(new Journal.SaveCommitted(store, entry));
        }
    }

    /** Saves what is committed, so that the next start comes to the same conclusions as this process. */
    public void saveCommitted() {
        EntryId entry = durablyCommitted();
        if (entry.index() > store.current().committed().index()) {
            store.saveCommitted(entry);
        }
    }

    private EntryId durablyCommitted() {
        return log.idAt(
                Math.max(log.base().index(), Math.min(committed, log.durable().index())));
    }
}
