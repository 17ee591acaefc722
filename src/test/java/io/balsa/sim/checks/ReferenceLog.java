package io.balsa.sim.checks;

import io.balsa.model.Configuration;
import io.balsa.model.Entries;
import io.balsa.model.EntryId;
import io.balsa.model.LogEntry;
import io.balsa.model.NodeId;
import io.balsa.model.Payload;
import io.balsa.sim.runtime.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Everything that a cluster has ever decided, kept outside of its servers. A server that contradicts it violates a
 * property.
 */
public final class ReferenceLog {
    private final Map<Long, NodeId> leaders = new TreeMap<>();
    private final Map<NodeId, Map<Long, NodeId>> votes = new TreeMap<>();
    private final Map<NodeId, Long> sentTerms = new TreeMap<>();
    private final Map<EntryId, EntryId> predecessors = new HashMap<>();
    private final Map<EntryId, Integer> contents = new HashMap<>();
    private final Set<EntryId> commands = new HashSet<>();
    private final List<Committed> committed = new ArrayList<>();
    private final Map<Long, String> applied = new TreeMap<>();
    private final MembershipChecks membershipChecks;

    ReferenceLog(MembershipChecks membershipChecks) {
        this.membershipChecks = membershipChecks;
    }

    /** An entry, and the term of the leader that committed it. */
    public record Committed(EntryId id, long inTerm) {}

    /** At most one leader can be elected in a given term (Figure 3, §5.2). */
    void recordLeader(NodeId server, long term) {
        NodeId first = leaders.putIfAbsent(term, server);
        check(first == null || first.equals(server), "Election Safety", "term " + term, first, server);
    }

    /** Each server will vote for at most one candidate in a given term, whatever crash lies between (§5.2). */
    void recordVote(NodeId server, long term, NodeId candidate) {
        NodeId first =
                votes.computeIfAbsent(identity(server), any -> new TreeMap<>()).putIfAbsent(term, candidate);
        boolean same = first == null || first.equals(candidate);
        check(same, "One vote per term", server + " in term " + term, first, candidate);
    }

    /** A server has sent a message of this term; it must never again have a lower one. */
    void recordTerm(NodeId server, long term) {
        sentTerms.merge(identity(server), term, Math::max);
    }

    long sentTerm(NodeId server) {
        return sentTerms.getOrDefault(identity(server), 0L);
    }

    /** The vote that a server has sent, or has given itself as a candidate; null when there is none. */
    NodeId voteOf(NodeId server, long term) {
        return votes.getOrDefault(identity(server), Map.of()).get(term);
    }

    /**
     * The name of a server with its current data folder. Promises that it gave with a lost folder no longer bind it.
     */
    private NodeId identity(NodeId server) {
        return identity(server, membershipChecks.folderNumber(server));
    }

    private static NodeId identity(NodeId server, int folder) {
        return folder == 0 ? server : NodeId.of(server + "." + folder);
    }

    /** Whether a server has voted for a candidate, with a data folder that counts in this configuration. */
    boolean hasVoted(NodeId server, NodeId candidate, long term, Configuration configuration) {
        for (int folder = 0; folder <= membershipChecks.folderNumber(server); folder++) {
            Map<Long, NodeId> cast = votes.getOrDefault(identity(server, folder), Map.of());
            if (membershipChecks.counts(configuration, server, folder) && candidate.equals(cast.get(term))) {
                return true;
            }
        }
        return false;
    }

    /** Entries with the same index and term have the same predecessor, and so on back (Log Matching, §5.3). */
    void recordPredecessor(EntryId entry, EntryId predecessor) {
        EntryId first = predecessors.putIfAbsent(entry, predecessor);
        check(first == null || first.equals(predecessor), "Log Matching", "before " + entry, first, predecessor);
    }

    /** Entries with the same index and term store the same command (Figure 3, Log Matching, §5.3). */
    void recordEntries(Entries entries) {
        if (entries.isEmpty()) {
            return;
        }
        for (long index = entries.first().index(); index <= entries.last().index(); index++) {
            int hash = Arrays.hashCode(entries.from(index).upTo(index).toByteArray());
            Integer first = contents.putIfAbsent(entries.id(index), hash);
            if (first == null) {
                recordPayload(entries.from(index).iterator().next());
            }
            check(first == null || first == hash, "Log Matching", "bytes of " + entries.id(index), first, hash);
        }
    }

    private void recordPayload(LogEntry entry) {
        if (entry.payload() instanceof Payload.Command) {
            commands.add(entry.id());
        } else if (entry.payload() instanceof Payload.Reconfigure change) {
            membershipChecks.recordConfiguration(entry.id(), change.configuration());
        }
    }

    /** How many of the committed entries are commands, whether they were applied or turned out to be repeated. */
    public long committedCommands() {
        return committed.stream().filter(entry -> commands.contains(entry.id())).count();
    }

    /** Whether a committed entry is a command, or was never sent to another server, so that its content is unknown. */
    public boolean mayBeCommand(long index) {
        EntryId id = committed.get((int) index - 1).id();
        return commands.contains(id) || !contents.containsKey(id);
    }

    /**
     * A server takes this entry for committed. What was committed before must be the same (State Machine Safety,
     * §5.4.3).
     *
     * @return whether no server had committed it before
     */
    boolean recordCommit(EntryId entry, long inTerm) {
        int slot = (int) entry.index() - 1;
        if (slot < committed.size()) {
            EntryId first = committed.get(slot).id();
            check(first.equals(entry), "Committed entries never change", "index " + entry.index(), first, entry);
            return false;
        }
        check(slot == committed.size(), "Commits have no gap", "at", committed.size(), entry);
        committed.add(new Committed(entry, inTerm));
        return true;
    }

    /** Whether an entry is committed, with these very bytes if a server has sent it to another one. */
    public boolean isCommitted(LogEntry entry) {
        int hash = Arrays.hashCode(Entries.of(entry).toByteArray());
        return entry.index() <= committed.size()
                && committed.get((int) entry.index() - 1).id().equals(entry.id())
                && contents.getOrDefault(entry.id(), hash) == hash;
    }

    public Optional<NodeId> leaderOf(long term) {
        return Optional.ofNullable(leaders.get(term));
    }

    public List<Committed> committed() {
        return committed;
    }

    /** No server will ever apply a different command for the same index (Figure 3, State Machine Safety, §5.4.3). */
    void recordApplied(long index, String word) {
        String first = applied.putIfAbsent(index, word);
        check(first == null || first.equals(word), "State Machine Safety", "index " + index, first, word);
    }

    /** A state restored from a snapshot consists of the commands that were applied first, in their order (§7). */
    void recordRestored(List<String> words) {
        List<String> first = applied.values().stream().limit(words.size()).toList();
        check(first.equals(words), "Snapshots hold what was applied", words.size() + " words", first, words);
    }

    /** What was applied, by index. */
    public Map<Long, String> applied() {
        return applied;
    }

    private static void check(boolean holds, String rule, String where, Object... both) {
        if (!holds) {
            throw new Violation(rule, where + " " + both[0] + " and " + both[1]);
        }
    }
}
