package io.balsa.sim.mistakes;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.role.observer.Observer.Inspection;
import io.balsa.role.state.Node;
import io.balsa.role.state.NodeInspection;
import io.balsa.sim.checks.MembershipChecks;
import io.balsa.sim.cluster.Cluster;
import io.balsa.sim.fixture.ClusterServer;
import io.balsa.sim.fixture.Fingerprint;
import io.balsa.sim.runtime.EventCounts;
import io.balsa.sim.runtime.Violation;
import io.balsa.storage.Storage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Follows the log of each server entry by entry, after every event, and checks:
 *
 * <ul>
 *   <li>No server drops an entry that is committed in the history to which its folder belongs.
 *   <li>No server serves two histories: its log is always one that a leader has had, a folder with a committed entry
 *       takes nothing from a leader of another history, and its state is that of its own log.
 *   <li>An entry is committed by a leader, when a majority has had these very bytes.
 * </ul>
 *
 * <p>The only exception is {@link #cannotTell}.
 */
final class HistoryChecks {
    private static final String STAYS = "Committed entries stay";

    private final Cluster cluster;
    private final EntryTree tree;
    private final Folders folders;
    private final EventCounts counts;
    private final List<Reign> reigns = new ArrayList<>();
    private final Map<NodeId, Seen> seen = new TreeMap<>();

    /** One term of one leader, and the log that it has written. */
    private static final class Reign {
        private final NodeId leader;
        private final long term;
        private final Beginning history;
        private TreeEntry log;

        Reign(NodeId leader, long term, Beginning history, TreeEntry log) {
            this.leader = leader;
            this.term = term;
            this.history = history;
            this.log = log;
        }
    }

    /** One process after its last event. */
    private static final class Seen {
        private Optional<Reign> reign = Optional.empty();
        private Configuration members = Configuration.NONE;
        private long commitIndex;
        private long snapshotIndex;
    }

    HistoryChecks(Cluster cluster, EntryTree tree, Folders folders, EventCounts counts) {
        this.cluster = cluster;
        this.tree = tree;
        this.folders = folders;
        this.counts = counts;
    }

    /** A process has read its disk. What was durable is still there, unless a leader's snapshot has replaced it. */
    void onStart(ClusterServer server, Inspection now) {
        Folder folder = folders.of(server.id());
        TreeEntry log = tree.read(server.disk(), server.storageOptions(), folder.log(), Optional.empty());
        require(
                log.id().equals(now.last()),
                "A start finds the log",
                server.id(),
                "has " + now.last() + ", not " + log);
        boolean installed = !folder.log().includes(log.upTo(now.snapshot().index()));
        Beginning history = installed ? leaderOf(folder, log, now).history : historyAfterCrash(folder, log);
        if (installed) {
            checkFollowing(server.id(), folder.durable(), history);
        }
        checkDrop(server.id(), folder.durable(), log, history);
        folder.hold(log, history);
        Seen process = new Seen();
        process.snapshotIndex = now.snapshot().index();
        process.members = now.configuration();
        seen.put(server.id(), process);
        folder.noteProgress(process.snapshotIndex, log.index(), nanos());
    }

    /** The crash may have undone the cut by which the server has left a failed founding. */
    private static Beginning historyAfterCrash(Folder folder, TreeEntry log) {
        return log.upTo(1).equals(folder.log().upTo(1)) ? folder.history() : log.writtenIn();
    }

    void afterEvent(ClusterServer server, Inspection now) {
        Folder folder = folders.of(server.id());
        Seen process = seen.get(server.id());
        process.reign = process.reign.filter(reign -> reign.term == now.currentTerm());
        if (process.reign.isEmpty() && now.role().equals("Leader")) {
            process.reign = Optional.of(beginReign(folder, now));
        }
        if (process.reign.isPresent()) {
            lead(process.reign.get(), folder, now);
        } else if (!now.last().equals(folder.log().id()) || now.snapshot().index() > process.snapshotIndex) {
            follow(server, process, now);
        }
        if (now.commitIndex() > process.commitIndex) {
            checkCommit(process, folder, now);
        }
        process.commitIndex = now.commitIndex();
        process.snapshotIndex = now.snapshot().index();
        process.members = now.configuration();
        folder.noteProgress(now.commitIndex(), now.durable().index(), nanos());
    }

    private Reign beginReign(Folder folder, Inspection now) {
        Beginning history = folder.history();
        if (folder.isEmpty()) {
            String name = "the founding by " + now.id() + " at " + cluster.now().toMillis() + " ms";
            history = new Beginning(name, false, nanos(), List.of());
            counts.add("foundings", 1);
            if (now.configuration().voters().stream().map(folders::of).anyMatch(one -> one.wasEmptiedAfter(0))) {
                history.noteForgetfulFounder();
            }
        }
        counts.add("elections", 1);
        reigns.add(new Reign(now.id(), now.currentTerm(), history, folder.log()));
        return reigns.get(reigns.size() - 1);
    }

    private void lead(Reign reign, Folder folder, Inspection now) {
        require(now.last().index() >= reign.log.index(), "Leader Append-Only", now.id(), "has lost " + reign.log.id());
        while (reign.log.index() < now.last().index()) {
            reign.log = tree.write(reign.log, entryAt(reign.log.index() + 1, now), reign.history);
            reign.log.holders().add(now.id());
        }
        folder.hold(reign.log, reign.history);
        reign.history.addHolder(now.id());
        if (now.configuration().members().keySet().stream().anyMatch(id -> takesForVoter(now, id, reign.history))) {
            reign.history.noteForgetting();
        }
    }

    /** Whether a leader counts a folder that was emptied under a voter, because it has never met the one before. */
    private boolean takesForVoter(Inspection leader, NodeId id, Beginning history) {
        Configuration members = leader.configuration();
        if (!folders.of(id).wasEmptiedAfter(history.nanos())
                || !members.isVoter(id)
                || members.storageOf(id).isPresent()) {
            return false;
        }
        Optional<Long> met = folderMetBy(leader, id);
        Optional<Long> present = cluster.server(id).inspection().map(Inspection::storageId);
        return id.equals(leader.id()) || (met.isPresent() && met.equals(present));
    }

    /** Returns the storage id with which a server has first met a peer. */
    static Optional<Long> folderMetBy(Inspection server, NodeId peer) {
        return Optional.ofNullable(node(server).storageIds().get(peer));
    }

    private void follow(ClusterServer server, Seen process, Inspection now) {
        Folder folder = folders.of(server.id());
        TreeEntry log = folder.log();
        if (now.snapshot().index() > Math.max(process.snapshotIndex, process.commitIndex)) {
            TreeEntry installed = installed(server, now.snapshot());
            log = log.includes(installed) ? log : installed;
            counts.add("installed", 1);
        }
        log = log.upTo(now.last().index());
        while (log.index() > now.base().index() && log.id().term() != now.termAt(log.index())) {
            log = log.parent();
        }
        while (log.index() < now.last().index()) {
            log = tree.copy(server.id(), log, entryAt(log.index() + 1, now));
            log.holders().add(server.id());
        }
        if (!log.equals(folder.log())) {
            Beginning history = leaderOf(folder, log, now).history;
            checkDrop(server.id(), folder.log(), log, history);
            checkFollowing(server.id(), folder.log(), history);
            folder.hold(log, history);
            history.addHolder(server.id());
        }
    }

    private TreeEntry installed(ClusterServer server, EntryId last) {
        TreeEntry end;
        try (Storage storage = Storage.open(server.disk().syncedCopy(), server.storageOptions())) {
            end = tree.snapshotIn(storage, folders.of(server.id()).log()).upTo(last.index());
        }
        for (TreeEntry entry = end; !entry.isEmpty(); entry = entry.parent()) {
            entry.holders().add(server.id());
        }
        return end;
    }

    /** Returns the reign from which a server has this log. Two foundings may begin with the same entries. */
    private Reign leaderOf(Folder folder, TreeEntry log, Inspection now) {
        long offered = folder.offeredInTerm().getOrDefault(log.id(), now.currentTerm());
        Optional<NodeId> followed = cluster.server(now.id()).view().leader();
        return reigns.stream()
                .filter(reign -> (reign.term == now.currentTerm() || reign.term == offered) && reign.log.includes(log))
                .max(Comparator.comparing((Reign reign) -> followed.equals(Optional.of(reign.leader)))
                        .thenComparing(reign -> reign.history.equals(folder.history()))
                        .thenComparing(reigns::indexOf))
                .orElseThrow(() -> new Violation("A log comes from a leader", now.id() + " has " + log));
    }

    private void checkDrop(NodeId id, TreeEntry before, TreeEntry after, Beginning leaders) {
        Folder folder = folders.of(id);
        before.firstMissingIn(after).ifPresent(dropped -> {
            counts.add("truncations", 1);
            if (folder.history().hasCommitted(dropped)) {
                String seenNow = "drops " + dropped + " from " + folder + ", for " + after;
                require(cannotTell(folder, dropped, leaders), STAYS, id, seenNow);
                counts.add("dropsOfUnknownCommits", 1);
            }
        });
    }

    private void checkFollowing(NodeId id, TreeEntry log, Beginning leaders) {
        Folder folder = folders.of(id);
        if (!leaders.equals(folder.history()) && folder.history().hasCommitted(log.upTo(1))) {
            String seenNow = "follows " + leaders + " with " + folder;
            require(cannotTell(folder, log.upTo(1), leaders), "No server follows another history", id, seenNow);
        }
    }

    /**
     * The limit of what a server can do. It was never told that the entry is committed, or only in the last two seconds
     * before a crash; and its leader was elected by voters that have forgotten. They are those of its own history, or
     * founders on emptied folders, whom it takes for the successors of a founding that has failed.
     */
    private static boolean cannotTell(Folder folder, TreeEntry entry, Beginning leaders) {
        Beginning own = folder.history();
        if (entry.index() <= folder.known()) {
            return false;
        }
        if (own.equals(leaders)) {
            return own.hasForgotten();
        }
        return !folder.isSettled()
                && !leaders.isForced()
                && (own.hasForgetfulFounder() || leaders.hasForgetfulFounder());
    }

    private void checkCommit(Seen process, Folder folder, Inspection now) {
        TreeEntry last = folder.log().upTo(now.commitIndex());
        Beginning history = folder.history();
        if (history.hasCommitted(last)) {
            return;
        }
        require(process.reign.isPresent(), "Only a leader commits", now.id(), "commits " + last + " in " + history);
        boolean held = MembershipChecks.isMajority(process.members, last.holders()::contains)
                || MembershipChecks.isMajority(now.configuration(), last.holders()::contains);
        require(held, "Committed on a majority", now.id(), "commits " + last + ", which " + last.holders() + " had");
        history.commit(last);
        counts.add("committed", 1);
        require(
                history.hasForgotten() || history.hasCommittedOnlyUpTo(last),
                "A history commits one log",
                now.id(),
                "commits " + last);
    }

    /** A machine is about to apply a word: it has applied exactly the entries before it in the server's log. */
    void onApply(ClusterServer server, long index, String word) {
        Folder folder = folders.of(server.id());
        TreeEntry entry = folder.log().upTo(index);
        boolean own = entry.index() == index
                && entry.word().equals(Optional.of(word))
                && entry.state().length() == server.machine().words().size() + 1;
        if (!own || !folder.history().hasCommitted(entry)) {
            throw new Violation("A state is that of its log", server.id() + " applies " + word + " as " + entry);
        }
    }

    void onRestore(ClusterServer server, List<String> words) {
        Fingerprint state = Fingerprint.EMPTY;
        for (String word : words) {
            state = state.and(word);
        }
        Folder folder = folders.of(server.id());
        require(folder.log().passesThrough(state), "A state is that of its log", server.id(), "with " + folder);
    }

    /** An entry stays in memory until it is synced, and that is a later event than the one that appends it. */
    private static LogEntry entryAt(long index, Inspection now) {
        Entries entries = node(now).log().batch(index, 1);
        boolean has = !entries.isEmpty()
                && entries.first().index() <= index
                && index <= entries.last().index();
        require(has, "No log mixes two histories", now.id(), "has kept a foreign entry " + index);
        return entries.entry(index);
    }

    private static Node node(Inspection inspection) {
        return ((NodeInspection) inspection).node();
    }

    private static void require(boolean holds, String rule, NodeId server, String otherwise) {
        if (!holds) {
            throw new Violation(rule, server + " " + otherwise);
        }
    }

    private long nanos() {
        return cluster.environment().runtime().nanos();
    }
}
