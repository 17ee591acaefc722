package io.balsa.role.admission;

import io.balsa.model.History;
import io.balsa.model.HistoryTag;
import io.balsa.model.HistoryTag.Claim;
import io.balsa.model.NodeId;
import io.balsa.protocol.AppendEntries;
import io.balsa.protocol.Hello;
import io.balsa.protocol.InstallSnapshot;
import io.balsa.protocol.Rpc;
import io.balsa.role.history.OtherHistories;
import io.balsa.role.history.OwnHistory;
import io.balsa.role.state.Node;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Compares the history of a message's sender with that of this server, and notes the result in {@link OtherHistories}.
 * The package-info of {@code role.history} has the reasons.
 */
final class HistoryAdmission {
    private final Node node;
    private final OwnHistory own;
    private final OtherHistories others;

    HistoryAdmission(Node node) {
        this.node = node;
        this.own = node.history();
        this.others = node.otherHistories();
    }

    /** Whether the greeting may be read. If not, {@link OtherHistories#differenceOf} says why. */
    boolean admits(Hello hello) {
        NodeId peer = hello.sender().from();
        hello.sender().history().ifPresent(tag -> compare(peer, tag));
        boolean same = others.differenceOf(peer).isEmpty();
        if (same) {
            node.peers().link(peer).onSameHistory(hello);
        }
        return same;
    }

    /**
     * Whether the roles may see the message. If its sender has another history, that is noted in
     * {@link OtherHistories}.
     */
    boolean admits(Rpc rpc) {
        rpc.sender().history().ifPresent(shown -> compare(rpc.from(), shown));
        boolean mayLead = !wantsToLead(rpc) || mayLead(rpc);
        return mayLead && others.differenceOf(rpc.from()).isEmpty();
    }

    /**
     * Whether this server's log can never contain the committed entry that another server names as its
     * {@link OwnHistory#position}.
     */
    boolean excludes(Claim position) {
        if (own.isBlank() || own.hasSameLeader(position)) {
            return false;
        }
        boolean lacksEntry = own.claim().lineage().differsAt(position.committed(), position.lineage());
        return difference(position).isPresent() || (lacksEntry && !own.isBehind(position));
    }

    private static boolean wantsToLead(Rpc rpc) {
        return rpc instanceof Rpc.Request && !(rpc instanceof Rpc.ReadIndex.Request);
    }

    /**
     * Compares a peer's tag with this server's history. A sender leaves the claim out when it believes that both have
     * the same fingerprint. If the fingerprints differ all the same, this server's has changed since, and the tag
     * proves nothing.
     */
    private void compare(NodeId peer, HistoryTag tag) {
        if (tag.fingerprint() == own.fingerprint() && tag.claim().isEmpty()) {
            others.remove(peer);
        } else {
            tag.claim().ifPresent(claim -> compare(peer, claim));
        }
    }

    private void compare(NodeId peer, Claim claim) {
        if (own.isBlank() && claim.hasCommitted()) {
            own.hearOf(claim.history());
        }
        Optional<String> difference = own.isBlank() || !claim.hasLog() ? Optional.empty() : difference(claim);
        if (difference.isPresent()) {
            others.add(peer, difference.get(), claim.history());
            return;
        }
        others.remove(peer);
        if (claim.hasLog()
                && claim.history().hasIdOf(own.history())
                && !claim.history().excludesUnnamed()) {
            own.giveUpId();
        }
    }

    /** Returns the evidence that neither log can ever continue the other; empty if there is none. */
    private Optional<String> difference(Claim claim) {
        if (own.hasSameLeader(claim)) {
            return Optional.empty();
        }
        if (!own.claim().accepts(claim.history()) && !claim.accepts(own.history())) {
            return Optional.of(otherId(claim.history()));
        }
        OptionalLong twice = own.termLedTwice(claim.lineage());
        if (twice.isPresent()) {
            return Optional.of(parted("term " + twice.getAsLong() + " has had two leaders"));
        }
        return own.committedOtherwiseIn(claim).stream()
                .mapToObj(index -> parted("they have committed different entries at index " + index))
                .findFirst();
    }

    /** Whether this server may follow the sender or vote for it. */
    private boolean mayLead(Rpc request) {
        Optional<HistoryTag> tag = request.sender().history();
        Optional<Claim> claim = tag.flatMap(HistoryTag::claim);
        if (tag.isPresent() && claim.isEmpty()) {
            return tag.get().fingerprint() == own.fingerprint();
        }
        History history = claim.map(Claim::history).orElse(History.NONE);
        if (own.isBlank()) {
            return !isFoundedAnew(history);
        }
        if (claim.filter(shown -> !shown.hasLog() || own.hasSameLeader(shown)).isPresent()) {
            return true; // Raft refuses a candidate with an empty log
        }
        boolean leads = (request instanceof AppendEntries.Request || request instanceof InstallSnapshot.Request)
                && request.term() >= node.currentTerm();
        if (!own.claim().accepts(history)) {
            if (leads && claim.filter(Claim::hasCommitted).isPresent()) {
                others.add(request.from(), otherId(history), history);
            }
            return false;
        }
        if (leads && claim.isPresent()) {
            own.committedMissingIn(claim.get().lineage()).ifPresent(index -> onContradiction(request.from(), index));
        }
        return true;
    }

    /**
     * Whether the sender leads a newly founded cluster, which {@link #admits} refuses because this empty server has
     * heard of an earlier one.
     */
    boolean leadsNewFounding(Rpc rpc) {
        return rpc instanceof AppendEntries.Request
                && rpc.sender()
                        .history()
                        .flatMap(HistoryTag::claim)
                        .filter(claim -> own.isBlank() && isFoundedAnew(claim.history()))
                        .isPresent();
    }

    /** Whether other empty servers have founded this history, although this server has heard of an earlier one. */
    private boolean isFoundedAnew(History other) {
        return own.awaitsLog()
                && !node.settings().membership().join()
                && other.origin() == History.Origin.FOUNDED
                && !other.hasIdOf(own.history());
    }

    /** Notes that a leader lacks an entry that is committed here. */
    void onContradiction(NodeId leader, long index) {
        others.add(leader, parted("it leads without the committed entry " + index), own.history());
    }

    private String otherId(History other) {
        return "its log belongs to the history " + other.describe() + ", and that of " + node.id() + " to the history "
                + own.history().describe();
    }

    private String parted(String evidence) {
        return "its log has parted from that of " + node.id() + " (" + evidence + "), as when data folders are emptied"
                + " or set back to older copies";
    }
}
