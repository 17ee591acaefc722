package io.balsa.sim.checks;

import io.balsa.model.Configuration;
import io.balsa.model.EntryId;
import io.balsa.model.FormatLevel;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.sim.checks.ReferenceLog.Committed;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The state of one server after the last event, across all its incarnations, to be compared with its state now. All
 * checks here concern one server and the {@link ReferenceLog}.
 */
public final class ObservedServer {
    private static final String LEADER = "Leader";

    private final NodeId id;
    private final ReferenceLog reference;
    private final MembershipChecks membershipChecks;
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();
    private final List<Long> terms = new ArrayList<>(List.of(0L));
    private long term;
    private long commitIndex;
    private long truncations;
    private long durable;
    private boolean leading;
    private boolean scriptedPeers;
    private EntryId snapshot = EntryId.NONE;
    private long base;
    private long snapshots;
    private long compactions;
    private Configuration previousConfiguration;
    private boolean discovers;

    /**
     * @param first the configuration that it begins with
     */
    ObservedServer(NodeId id, ReferenceLog reference, MembershipChecks membershipChecks, Configuration first) {
        this.id = id;
        this.reference = reference;
        this.membershipChecks = membershipChecks;
        this.previousConfiguration = first;
        configurations.put(0L, first);
    }

    /** The server uses discovery, so what it begins with may change at each start, and may not be its cluster's. */
    void discovers(Configuration first) {
        discovers = true;
        configurations.replace(0L, first);
    }

    /** The newest configuration in its log, which it uses (§6). */
    public Configuration configuration() {
        return configurations.lastEntry().getValue();
    }

    /** The configuration that it used before the last event. */
    Configuration previousConfiguration() {
        return previousConfiguration;
    }

    /** The index of the configuration before the newest one. */
    long previousConfigurationIndex() {
        Long index = configurations.lowerKey(configurations.lastKey());
        return index == null ? 0 : index;
    }

    /** How many configurations its log holds after this index. */
    int configurationsAfter(long index) {
        return configurations.tailMap(index, false).size();
    }

    /** Whether its newest configuration raises one after this index to the floor, and changes no member. */
    boolean raisesToFloorAfter(long index) {
        Configuration old = configurations.get(previousConfigurationIndex());
        return previousConfigurationIndex() > index
                && old.rules().isBelowFloor()
                && old.atFormatLevel(FormatLevel.FLOOR)
                        .with(configuration().decisions())
                        .equals(configuration());
    }

    /** The configurations that it has used from this index on. */
    Collection<Configuration> configurationsFrom(long index) {
        return configurations.tailMap(configurations.floorKey(index), true).values();
    }

    /** The test sends the messages of all peers, so only the test knows what is committed. */
    void expectScriptedPeers() {
        scriptedPeers = true;
    }

    /** How many entries it has truncated so far. */
    long truncations() {
        return truncations;
    }

    public boolean isLeading() {
        return leading;
    }

    public long term() {
        return term;
    }

    /** Index of the last entry. */
    public long last() {
        return terms.size() - 1L;
    }

    /**
     * Whether this entry is on its synced disk, in its log or in a snapshot. A leader's snapshot may count before the
     * log is synced that far, when delayed entries have arrived before it.
     */
    boolean holdsDurably(EntryId entry) {
        return entry.index() <= Math.max(durable, snapshot.index()) && holds(entry);
    }

    /** The last index up to which two logs are equal. */
    public long lastCommonWith(ObservedServer other) {
        int index = Math.min(terms.size(), other.terms.size()) - 1;
        while (!terms.get(index).equals(other.terms.get(index))) {
            index--;
        }
        return index;
    }

    boolean holds(EntryId entry) {
        return entry.index() < terms.size() && terms.get((int) entry.index()) == entry.term();
    }

    /**
     * Checks a server that has recovered from a crash: everything that it had promised must be there; anything else may
     * be missing.
     */
    void recovered(Inspection now) {
        // A snapshot that was being installed may have replaced the log.
        boolean installed = !holds(now.base());
        require(
                installed || now.last().index() >= durable,
                "Promises survive a crash",
                "log ends at " + now.last() + ", was durable to " + durable);
        for (long index = now.base().index(); index <= durable && !installed; index++) {
            require(
                    now.termAt(index) == terms.get((int) index),
                    "Promises survive a crash",
                    "entry " + index + " is another one now");
        }
        long sent = reference.sentTerm(id);
        require(now.currentTerm() >= sent, "Promises survive a crash", "term " + now.currentTerm() + " after " + sent);
        NodeId vote = reference.voteOf(id, now.currentTerm());
        boolean kept = vote == null || vote.equals(now.votedFor().orElse(null));
        require(
                kept,
                "Promises survive a crash",
                "vote for " + vote + " in term " + now.currentTerm() + " is forgotten");
        term = now.currentTerm();
        commitIndex = 0;
        leading = false;
        snapshot = now.snapshot();
        base = now.base().index();
        copyLog(now);
        previousConfiguration = configuration();
        durable = now.durable().index();
    }

    /** Compares a running server with its state after the last event, and remembers its state now. */
    void compare(Inspection now) {
        require(now.currentTerm() >= term, "Terms never fall", term + " → " + now.currentTerm());
        previousConfiguration = configuration();
        boolean leads = now.role().equals(LEADER);
        boolean stillLeads = leading && leads && now.currentTerm() == term;
        compareLog(now, stillLeads);
        if (leads && !stillLeads) {
            elected(now);
        }
        leading = leads;
        term = now.currentTerm();
        compareSnapshot(now);
        durable = now.durable().index();
        require(
                durable <= now.last().index(),
                "Durable entries are in the log",
                durable + " of a log that ends at " + now.last());
    }

    /** No entry leaves the log before a snapshot includes it, and no snapshot includes what is not committed (§7). */
    private void compareSnapshot(Inspection now) {
        EntryId newest = now.snapshot();
        EntryId begins = now.base();
        require(newest.index() >= snapshot.index(), "Snapshots never go back", snapshot + " → " + newest);
        require(
                newest.index() <= now.commitIndex(),
                "Snapshots hold what is committed",
                "its newest ends at " + newest);
        require(begins.index() <= newest.index(), "Compacted up to a snapshot", "from " + begins + ", not " + newest);
        require(begins.index() >= base, "Compaction never goes back", base + " → " + begins);
        snapshots += newest.equals(snapshot) ? 0 : 1;
        compactions += begins.index() == base ? 0 : 1;
        snapshot = newest;
        base = begins.index();
    }

    /** The last entry that its newest snapshot includes. */
    public EntryId snapshot() {
        return snapshot;
    }

    /** How often it had a newer snapshot than before. */
    long snapshots() {
        return snapshots;
    }

    /** How often its log was compacted. */
    long compactions() {
        return compactions;
    }

    /** The id of the entry at an index of its log, or of one that its snapshot includes. */
    EntryId idAt(long index) {
        return new EntryId(index, terms.get((int) index));
    }

    /** The entries that it has learnt to be committed since the last event; its log must hold them all. */
    List<EntryId> newlyCommitted(Inspection now) {
        if (now.commitIndex() == commitIndex) {
            return List.of();
        }
        require(now.commitIndex() > commitIndex, "commitIndex never falls", commitIndex + " → " + now.commitIndex());
        require(
                now.commitIndex() <= now.last().index(),
                "Commits what it has",
                now.commitIndex() + " of " + now.last());
        List<EntryId> fresh = new ArrayList<>();
        for (long index = commitIndex + 1; index <= now.commitIndex(); index++) {
            fresh.add(new EntryId(index, terms.get((int) index)));
        }
        commitIndex = now.commitIndex();
        return fresh;
    }

    /** If an entry was committed in an earlier term, it is in the log of this leader (Leader Completeness, §5.4). */
    private void elected(Inspection now) {
        reference.recordLeader(id, now.currentTerm());
        for (Committed entry : reference.committed()) {
            boolean earlier = entry.inTerm() < now.currentTerm();
            require(!earlier || holds(entry.id()), "Leader Completeness", "elected without " + entry);
        }
    }

    /** "A server always uses the latest configuration in its log", committed or not (§6). */
    private void compareConfiguration(Inspection now) {
        if (scriptedPeers && now.configurationIndex() <= now.snapshot().index()) {
            // the test made this snapshot up
            configurations.put(now.configurationIndex(), now.configuration());
        }
        long index = configurations.lastKey();
        boolean latest =
                now.configurationIndex() == index && now.configuration().equals(configuration());
        require(latest, "Latest configuration", "uses the one at " + now.configurationIndex() + ", not " + index);
    }

    private void compareLog(Inspection now, boolean stillLeads) {
        EntryId last = new EntryId(terms.size() - 1, terms.get(terms.size() - 1));
        if (now.last().equals(last)) {
            compareConfiguration(now);
            return;
        }
        boolean kept = now.last().index() >= last.index()
                && (last.index() < now.base().index() || now.termAt(last.index()) == last.term());
        require(kept || !stillLeads, "Leader Append-Only", "lost " + last + ", has " + now.last());
        copyLog(now);
    }

    /**
     * A log that begins after a snapshot: everything that the snapshot includes was committed, and is taken from the
     * reference (§7).
     */
    private void adoptSnapshot(EntryId base) {
        if (holds(base)) {
            return;
        }
        List<Committed> committed = reference.committed();
        boolean known = base.index() <= committed.size()
                && committed.get((int) base.index() - 1).id().equals(base);
        require(known || scriptedPeers, "Snapshots hold what is committed", "its log begins after " + base);
        terms.subList(1, terms.size()).clear();
        for (int index = 1; index <= base.index(); index++) {
            terms.add(known ? committed.get(index - 1).id().term() : base.term());
        }
        configurations.tailMap(0L, false).clear();
        for (long index = 1; index <= base.index(); index++) {
            EntryId entry = idAt(index);
            membershipChecks
                    .configurationAt(entry)
                    .ifPresent(configuration -> configurations.put(entry.index(), configuration));
        }
    }

    /** The id of an entry: of the log that the server holds now or, up to its base, of what is known here. */
    private EntryId idOf(long index, Inspection now) {
        return index <= now.base().index() ? idAt(index) : new EntryId(index, now.termAt(index));
    }

    private void copyLog(Inspection now) {
        adoptSnapshot(now.base());
        long newest = now.configurationIndex();
        if (newest > 0) {
            membershipChecks.recordConfiguration(idOf(newest, now), now.configuration());
        }
        long lastCommon = Math.min(terms.size() - 1, now.last().index());
        while (lastCommon > now.base().index() && terms.get((int) lastCommon) != now.termAt(lastCommon)) {
            lastCommon--;
        }
        require(
                lastCommon >= commitIndex,
                "Committed entries stay",
                "truncated to " + lastCommon + " below " + commitIndex);
        truncations += terms.size() - 1 - lastCommon;
        terms.subList((int) lastCommon + 1, terms.size()).clear();
        configurations.tailMap(lastCommon, false).clear();
        for (long index = lastCommon + 1; index <= now.last().index(); index++) {
            EntryId preceding = new EntryId(index - 1, terms.get((int) index - 1));
            terms.add(now.termAt(index));
            EntryId entry = new EntryId(index, now.termAt(index));
            reference.recordPredecessor(entry, preceding);
            membershipChecks.configurationAt(entry).ifPresent(configuration -> useConfiguration(entry, configuration));
        }
        compareConfiguration(now);
    }

    /** Two configurations, one after the other, can never decide without each other (§6). */
    private void useConfiguration(EntryId entry, Configuration configuration) {
        Configuration last = configuration();
        boolean isFirst = last.members().isEmpty() || (discovers && configurations.lastKey() == 0);
        boolean agree = isFirst || MembershipChecks.majoritiesIntersect(last, configuration);
        require(agree, "Majorities intersect", "has " + configuration + " at " + entry + " after " + last);
        boolean wronglyRefused = configuration.members().keySet().stream()
                .anyMatch(member -> configuration.isSetBack(member) && membershipChecks.folderNumber(member) == 0);
        require(!wronglyRefused, "Only disks that were set back are refused", "has " + configuration + " at " + entry);
        configurations.put(entry.index(), configuration);
    }

    private void require(boolean holds, String rule, String seen) {
        if (!holds) {
            throw new Violation(rule, id + " " + seen);
        }
    }
}
