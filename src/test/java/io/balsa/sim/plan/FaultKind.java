package io.balsa.sim.plan;

/**
 * The kinds of faults that happen to a cluster while clients send requests. Their names are also those of the counts
 * that {@code bin/sim.sh} prints.
 */
public enum FaultKind {
    /** The servers are split into two sides that do not hear each other, for a while. */
    PARTITION,
    /** One server no longer hears another one, for a while. */
    ONE_WAY,
    /** Two sides do not hear each other, but one server between them hears both and is heard by both, for a while. */
    BRIDGE,
    /** A link between two servers is cut and healed again and again. */
    FLAPPING,
    /** For a while the messages of one route take up to 2.5 seconds, and then arrive all the same. */
    CLOG,
    /** No server hears the leader any more, while late messages may still reach the leader, for a while. */
    COUP,
    /** {@code kill -9} of one server, sometimes of several or all. */
    CRASH,
    /** The power of one server fails, sometimes of several or all. */
    POWER_CUT,
    /** A process is stopped for up to two seconds (SIGSTOP). */
    PAUSE,
    /** A disk has no room for another segment, for a while. */
    FULL_DISK,
    /** A sync fails, and the process must end. */
    FAILED_SYNC,
    /** Any other operation that changes the disk fails, and the process must end. */
    FAILED_WRITE,
    /** A read fails, and the process must end. */
    FAILED_READ,
    /** One operation finds the disk full; the process may or may not go on. */
    NO_SPACE,
    /** A sync takes longer than an election. */
    HANGING_SYNC,
    /** While a process is down, one of its files gets a {@code FileDamage}, on a minority of the servers. */
    FILE_DAMAGE,
    /** An operator asks the leader to hand over to a server, whether that one can lead or not. */
    TRANSFER,
    /** An operator asks a server for a snapshot, whatever it is doing. */
    SNAPSHOT,
    /** A client sends far more requests at once than a server accepts. */
    OVERLOAD,
    /** A client crashes while it waits for an answer. */
    CLIENT_DIES,
    /** An operator changes the members. */
    REFORM,
    /** A voter loses its disk with everything on it, and an operator asks the cluster to accept its new one. */
    LOST_DISK,
    /** A program that uses locks or watches keys stands still, often for longer than its session lives. */
    PROGRAM_PAUSES,
    /** Such a program no longer reaches some or all servers, for a while. */
    PROGRAM_CUT_OFF,
    /** Such a program crashes and starts again under the same name. */
    PROGRAM_DIES,

    /** A server is killed or loses its power in a checkpoint, a transfer, a start or a write of its engine. */
    STORE_CRASH,

    /** A file of the store gets a {@code FileDamage}, or is deleted; in a run always on the same server. */
    STORE_DAMAGE,

    /** A disk reports too little room for the state on disk, and may be full, for a while. */
    STORE_FULL,
    /**
     * A server is cut off until the others have dropped entries that it needs, and another fault happens while it
     * catches up.
     */
    LATECOMER,
    /**
     * A server gets a snapshot from one leader and the entries in it from the next, which knows fewer of them to be
     * committed.
     */
    OVERTAKEN,
    /**
     * A leader does not hear for a moment how far a follower has got. The follower compacts those entries, and the
     * leader sends them again.
     */
    UNHEARD,
    /** A leader that no server hears appends many entries that will be dropped, while the others take snapshots. */
    SCHISM,
    /**
     * A leader that was cut off is heard again for a moment, in the middle of the election that its silence has caused.
     */
    COMEBACK;

    /** Whether it happens to programs that use locks or watch keys. */
    public boolean isOfPrograms() {
        return this == PROGRAM_PAUSES || this == PROGRAM_CUT_OFF || this == PROGRAM_DIES;
    }

    /** Whether it needs state on disk. */
    public boolean isOfStore() {
        return this == STORE_CRASH || this == STORE_DAMAGE || this == STORE_FULL;
    }

    /** Whether it waits for a certain moment; the others happen at any time. */
    boolean isTriggered() {
        return compareTo(LATECOMER) >= 0;
    }
}
