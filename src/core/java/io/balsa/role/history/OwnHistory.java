package io.balsa.role.history;

import io.balsa.InternalApi;
import io.balsa.journal.Journal;
import io.balsa.model.EntryId;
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
@InternalApi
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

    /** The index whose commit settles the history, while this server leads and the history is not settled yet. */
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
     * Returns where this server stands in its history, as a claim that is short enough for every request of a client:
     * its lineage has only the newest committed entry. Empty as long as the log may still change to another history.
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

    /**
     * Returns the tag for a message to a peer.
     *
     * @param receiverHas tells whether the receiver has recently shown this same fingerprint, and so needs no claim
     */
    public HistoryTag tag(LongPredicate receiverHas) {
        long own = fingerprint();
        return new HistoryTag(own, receiverHas.test(own) ? Optional.empty() : Optional.of(claim()));
    }

    /**
     * Returns the lineage that a peer's tag stands for; empty if the tag was made for an earlier fingerprint.
     */
    public Optional<Lineage> lineageOf(HistoryTag tag) {
        return tag.claim()
                .map(Claim::lineage)
                .or(() -> Optional.of(store.current().followed()).filter(shared -> tag.fingerprint() == fingerprint()));
    }

    /** Whether the folder belongs to no history yet: its log is empty, and no snapshot is on its way into it. */
    public boolean isBlank() {
        return log.isEmpty() && arriving.index() == 0;
    }

    /**
     * Notes that the leader is sending a snapshot up to this entry. From now on the folder belongs to that leader's
     * history, because the snapshot may still be installed after another leader has been heard.
     */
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

    /**
     * Saves that this server has heard of a history with committed entries, so that it bootstraps no new one.
     * Call it only while the log is empty.
     */
    public void hearOf(History living) {
        if (!history().settled()) {
            store.save(living.asSettled(), Lineage.NONE, Lineage.NONE);
        }
    }

    /** Whether the claim names the same last leader as this server's log does. That leader may be this server. */
    public boolean hasSameLeader(Claim other) {
        long nonce = other.lineage().lastNonce();
        return nonce != Lineage.NO_NONCE && nonce == store.current().followed().lastNonce();
    }

    /** Returns a term whose leader in the other lineage is not the one that this server knows for that term. */
    public OptionalLong termLedTwice(Lineage other) {
        return other.terms().stream()
                .filter(term -> areRivals(term.nonce(), store.current().nonceOf(term.term())))
                .mapToLong(Lineage.Term::term)
                .findFirst();
    }

    private static boolean areRivals(long one, long other) {
        return one != other && one != Lineage.NO_NONCE && other != Lineage.NO_NONCE;
    }

    /** Whether this entry differs from the one that this server knows as committed at the same index. */
    public boolean contradicts(EntryId entry) {
        return entry.index() <= Math.min(committed(), log.last().index()) && !log.contains(entry);
    }

    /** Takes history and lineage from the tag of a leader's request. Call it before anything of it is stored. */
    public void follow(Optional<HistoryTag> tag) {
        settlesAt = NEVER;
        tag.filter(shown -> shown.fingerprint() != fingerprint())
                .flatMap(HistoryTag::claim)
                .ifPresent(this::follow);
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
     * Begins the term of this server as leader, and gives the history an id if it has none that counts. Call it before
     * the first entry of the term is appended.
     */
    public void lead(long term, LongSupplier random) {
        History next = history();
        if (log.isEmpty()) {
            founded = true;
            next = History.founded(random.getAsLong() | 1);
        } else if (!next.excludesUnnamed() && !next.binds()) {
            next = next.upgraded(random.getAsLong() | 1);
        }
        settlesAt = log.last().index() + 1;
        store.save(next, lineage().with(new Lineage.Term(term, settlesAt, random.getAsLong() | 1)), Lineage.NONE);
    }

    /**
     * Stops relying on the id of this history, because a peer has given it up for a release that could not store it.
     */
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

    /**
     * Asks the journal to save the last committed entry in the background, at most twice a second. Call it at
     * intervals.
     */
    public void tick() {
        EntryId entry = durablyCommitted();
        if (entry.index() > store.current().committed().index() && !clock.isWithin(BETWEEN_SAVES, savedAt)) {
            savedAt = clock.now();
            journal.tell(new Journal.SaveCommitted(store, entry));
        }
    }

    public boolean hasUnsavedCommit() {
        return durablyCommitted().index() > store.current().committed().index();
    }

    /** Saves the last committed entry at once, so that the server judges its peers after a restart as it does now. */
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
