package io.balsa.sim.plan;

/** What happens in a run of {@link FaultProfile#MISTAKES}: the mistakes of an operator, and the events between them. */
public enum Mistake {
    /** Some servers start on empty folders, each with any file that a step of the manual leaves behind. */
    EMPTIED,
    /** Some servers start on older copies of their folders. */
    SET_BACK,
    /** One server is recovered by force, although the others go on or return. */
    RECOVERED,
    /** Some servers are restored from one backup, although the others go on or return. */
    RESTORED,
    /** Some servers are restored, each from a backup of its own. */
    RESTORED_DIFFERENTLY,
    /** No mistake: some servers are killed or lose power, and return. */
    OUTAGE,
    /** No mistake: the network is split for a while. */
    SPLIT,
    /** No mistake: a server takes a snapshot. */
    COMPACTION,
    /** No mistake: a member is removed or demoted. */
    SHRINKING,
    /** A leader is asked to make voters of all servers, whatever their folders hold. */
    GROWTH;

    boolean changesFolders() {
        return compareTo(RESTORED_DIFFERENTLY) <= 0;
    }
}
