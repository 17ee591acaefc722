package io.balsa.it.longrun;

/** What happens to nodes during a round of the long run, by accident or by an operator. */
enum Fault {
    KILL,
    /** All that is not synced is lost. */
    POWER_CUT,
    /** Another file takes all room. A node that cannot save its vote may end. */
    FULL_DISK,
    /** The node is stopped, and comes back with its state on the heap if it was on disk, or the other way round. */
    MOVE_OF_STATE,
    /** The node is killed, and comes back with an empty folder by {@code member replace}. */
    LOST_DISK,
    /** The member is removed while its node runs, and is added again with an empty folder. */
    REMOVAL,
    /** A node of the last release is stopped, and comes back with this version. */
    UPGRADE,
    PAUSE,
    /** The node reaches no node that is sound. Clients still reach it. */
    PARTITION,
    /** The node reaches only one or two of the sound nodes. */
    PARTIAL_PARTITION,
    /** The node gets a fifth to half of a core. */
    PROCESSOR_LIMIT,
    DEMOTION,
    /** The node is made the leader. */
    TRANSFER,
    /** A backup is saved, restored and read; no node is its victim. */
    BACKUP,
    /** The nodes hear each other and the actor clients, but not the HTTP clients. */
    HTTP_CUT_OFF,
    /** A mistake: a majority is started on empty folders. */
    EMPTY_FOLDERS,
    /** A mistake: a majority is started on older copies of its folders. */
    OLD_COPIES,
    /** A mistake: one node is recovered by force while the others go on. */
    NEEDLESS_RECOVERY;

    boolean isMistake() {
        return compareTo(EMPTY_FOLDERS) >= 0;
    }

    /** Whether the process of the victim may end. */
    boolean restarts() {
        return compareTo(UPGRADE) <= 0;
    }
}
