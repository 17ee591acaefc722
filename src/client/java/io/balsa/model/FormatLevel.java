package io.balsa.model;

import io.balsa.InternalApi;

/**
 * Version numbers of the data formats: kinds of entries, fields in them, commands, snapshots, and the replies that
 * sessions keep. A log has one level, which its configuration names, and never goes back. No other file knows the
 * number of a level.
 *
 * <p>A leader writes only at the {@link #FLOOR} or above it. Older levels remain because their entries must replay as
 * they were first applied. A migration cannot replace the {@link Rules}, because the tail of a log may be uncommitted.
 */
@InternalApi
public final class FormatLevel {
    /** The level of a log until a configuration names another one. */
    public static final int FIRST = 1;

    /** The level of the oldest release that may share a cluster with this version. No member is asked to accept it. */
    public static final int FLOOR = 7;

    /** The newest level that this version can read. A log moves to it when every member agrees. */
    public static final int NEWEST = 9;

    /** The number of the oldest release that may share a cluster with this version, or be its client. */
    public static final String OLDEST_RELEASE = "1.3.0";

    /** The reason for refusing an older client. */
    public static final String OLD_CLIENT = "the client is too old; upgrade it to " + OLDEST_RELEASE + " or later";

    private FormatLevel() {}

    /** What an entry, a snapshot or a data folder of this level means. */
    public record Rules(int level) {
        public static final Rules OF_FIRST = new Rules(FIRST);
        public static final Rules OF_NEWEST = new Rules(NEWEST);

        /** Whether a configuration ends with its level. */
        public boolean namesLevel() {
            return level >= 2;
        }

        /** Whether the key-value machine's reply to a write says if the key is new. */
        public boolean tellsNewKeys() {
            return level >= 2;
        }

        /** Whether a command may name a state machine, and each has its own part of a snapshot. */
        public boolean hasNamedMachines() {
            return level >= 3;
        }

        /** Whether the key-value machine has values that expire and transactions, and keeps its changes. */
        public boolean hasExpiries() {
            return level >= 3;
        }

        /** Whether a configuration ends with its {@link Decisions}. */
        public boolean hasDecisions() {
            return level >= 4;
        }

        public boolean hasQuota() {
            return level >= 4;
        }

        /** Whether one client cannot take the sessions of all others. Before, the least recently used one goes. */
        public boolean evictsFairly() {
            return level >= 4;
        }

        /** Whether a snapshot lists the files of the state on disk. Before, it holds all pairs itself. */
        public boolean listsFiles() {
            return level >= 4;
        }

        /** Whether every release that can open the data folder keeps its {@link History}. */
        public boolean hasHistory() {
            return level >= 5;
        }

        /** Whether the key-value machine can replace a value without changing its expiry. */
        public boolean keepsExpiries() {
            return level >= 5;
        }

        /** Whether the election of a reader of events is exempt from the quota. */
        public boolean sparesReaders() {
            return level >= 6;
        }

        /** Whether every typed state machine with effects keeps the date, even before it has used one. */
        public boolean keepsDate() {
            return level >= 6;
        }

        /**
         * Whether typed state machines know which waits were cut short, which replies were delivered, and which readers
         * are new or stuck.
         */
        public boolean tracksClients() {
            return level >= 6;
        }

        /** Whether the time zones, currencies and charsets in a command are read by fixed lists, not by the JDK. */
        public boolean listsNames() {
            return level >= 7;
        }

        /** Whether a reader of events keeps the position that its program has stored. */
        public boolean keepsStoredPositions() {
            return level >= 7;
        }

        /** Whether a session applies its client's commands in the order of their sequence numbers. */
        public boolean keepsOrder() {
            return level >= 8;
        }

        /** Whether a typed state that declares no size is measured, and counts towards the quota. */
        public boolean measuresState() {
            return level >= 8;
        }

        /** Whether a scan can read changes in large pages, with expiries. */
        public boolean listsChangesWithExpiry() {
            return level >= 8;
        }

        /** The newest version that Balsa's own state machine, the journal, may run. */
        public int newestOwnVersion() {
            return level >= 9 ? 3 : level == 8 ? 2 : 1;
        }

        public boolean isBelowFloor() {
            return level < FLOOR;
        }
    }
}
