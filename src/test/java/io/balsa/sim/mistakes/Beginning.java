package io.balsa.sim.mistakes;

import io.balsa.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One history as the checks see it. It begins with a founding, a restore or a forced recovery. */
final class Beginning {
    /** That of a folder without a log. */
    static final Beginning NONE = new Beginning("no history", false, 0, List.of());

    private final String name;
    private final boolean forced;
    private final long nanos;
    private final List<Beginning> givenUp;
    private final Set<TreeEntry> committed = new HashSet<>();
    private final Set<NodeId> holders = new HashSet<>();
    private boolean forgotten;
    private boolean foundedByForgetful;

    /** @param givenUp the history of the folder from which this one was recovered, if it was */
    Beginning(String name, boolean forced, long nanos, List<Beginning> givenUp) {
        this.name = name;
        this.forced = forced;
        this.nanos = nanos;
        this.givenUp = givenUp;
    }

    boolean isForced() {
        return forced;
    }

    long nanos() {
        return nanos;
    }

    boolean hasGivenUp(Beginning other) {
        return givenUp.contains(other);
    }

    /** Notes that an entry and all before it are committed in this history. */
    void commit(TreeEntry last) {
        TreeEntry entry = last;
        while (entry.index() > 0 && committed.add(entry)) {
            entry = entry.parent();
        }
    }

    boolean hasCommitted(TreeEntry entry) {
        return committed.contains(entry);
    }

    /** Whether all committed entries are in one log, which ends with this one. */
    boolean hasCommittedOnlyUpTo(TreeEntry last) {
        return committed.size() == last.index();
    }

    /** Notes that a server has a folder of this history, and returns whether it is its first. */
    boolean addHolder(NodeId server) {
        return holders.add(server);
    }

    /** A voter has forgotten its votes or entries, and counts as a voter all the same. */
    void noteForgetting() {
        forgotten = !equals(NONE);
    }

    boolean hasForgotten() {
        return forgotten;
    }

    /** One of the founders had had another folder before. */
    void noteForgetfulFounder() {
        foundedByForgetful = true;
    }

    boolean hasForgetfulFounder() {
        return foundedByForgetful;
    }

    @Override
    public String toString() {
        return name;
    }
}
