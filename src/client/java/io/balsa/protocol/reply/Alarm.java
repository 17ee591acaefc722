package io.balsa.protocol.reply;

import java.util.List;

/**
 * A condition of a server that needs an operator.
 *
 * @param name one of {@link #NAMES}; later versions may add others
 * @param critical whether requests are refused, or answers may be wrong; otherwise it is a warning
 * @param problem what is wrong, for people to read
 * @param nextStep what to do about it, for people to read
 */
public record Alarm(String name, boolean critical, String problem, String nextStep) {
    /** The state has reached 80 % of its quota. */
    public static final String QUOTA_WARNING = "quota-warning";

    /** The state has reached its quota, and writes that could make it grow are refused. */
    public static final String QUOTA_EXCEEDED = "quota-exceeded";

    /** So many sessions hold something that no other session may begin to. */
    public static final String SESSIONS_FULL = "sessions-full";

    /** Members have different states at the same index. */
    public static final String REPLICAS_DIFFER = "replicas-differ";

    /** This server answers no reads and does not lead, until it has been refilled from the leader. */
    public static final String REPLICA_SUSPENDED = "replica-suspended";

    /** The state machine fails on a committed command, and this server applies nothing until it is skipped. */
    public static final String POISON_COMMAND = "poison-command";

    /** The disk has too little room for the state on disk, so this server takes no more entries. */
    public static final String STORE_FULL = "store-full";

    /** Files of the data folder have vanished under this server. It takes no entries, and does not vote. */
    public static final String FOLDER_LOST = "folder-lost";

    /** This server's settings, or a member itself, name another address of that member than the cluster's data. */
    public static final String ADDRESS_DIFFERS = "address-differs";

    /** The state of a typed machine would not come back from a snapshot, so this server keeps its whole log. */
    public static final String SNAPSHOT_REFUSED = "snapshot-refused";

    /** This server refuses a peer whose log belongs to another history. */
    public static final String OTHER_HISTORY = "other-history";

    /** This server's data folder has no log although its cluster has one, and no leader sends it. */
    public static final String EMPTY_FOLDER = "empty-folder";

    /** A certificate that this server depends on is near its end. */
    public static final String CERTIFICATE_EXPIRING = "certificate-expiring";

    /** A certificate that this server depends on has expired. */
    public static final String CERTIFICATE_EXPIRED = "certificate-expired";

    /** A changed file with keys or tokens cannot be used, so this server keeps the old content. */
    public static final String RELOAD_REFUSED = "reload-refused";

    /** The members do not have the same state machines. */
    public static final String MACHINES_DIFFER = "machines-differ";

    /** A set of shards is not placed, a move cannot go on, or a shard has two voters in one zone. */
    public static final String SHARD_PLACEMENT = "shard-placement";

    /** This node keeps the folder of a shard that has moved away, because the shard may lack some of its entries. */
    public static final String FOLDER_KEPT = "folder-kept";

    /** This server's clock differs from those of other voters, or the clocks are behind the date in the log. */
    public static final String CLOCK_DIFFERS = "clock-differs";

    /** A reader has reported that it does not get past an event. */
    public static final String READER_STUCK = "reader-stuck";

    /** A typed state machine lets no more commands wait. */
    public static final String STASH_FULL = "stash-full";

    /** A timer is more than a minute late, or a skip has set it aside. */
    public static final String TIMERS_OVERDUE = "timers-overdue";

    /** Deleted data stays in this server's files, because a purge is late, fails, or must not run. */
    public static final String PURGE_OVERDUE = "purge-overdue";

    /** The names of all alarms of this version. */
    public static final List<String> NAMES = List.of(
            OTHER_HISTORY,
            EMPTY_FOLDER,
            QUOTA_WARNING,
            QUOTA_EXCEEDED,
            SESSIONS_FULL,
            REPLICAS_DIFFER,
            REPLICA_SUSPENDED,
            POISON_COMMAND,
            CERTIFICATE_EXPIRING,
            CERTIFICATE_EXPIRED,
            RELOAD_REFUSED,
            STORE_FULL,
            FOLDER_LOST,
            ADDRESS_DIFFERS,
            SNAPSHOT_REFUSED,
            MACHINES_DIFFER,
            SHARD_PLACEMENT,
            FOLDER_KEPT,
            CLOCK_DIFFERS,
            READER_STUCK,
            STASH_FULL,
            TIMERS_OVERDUE,
            PURGE_OVERDUE);
}
