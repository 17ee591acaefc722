package io.balsa.model;

import io.balsa.InternalApi;

/**
 * Version numbers of the data formats: kinds of entries, fields in them, commands, snapshots, and the replies that
 * sessions keep.
 *
 * <p>A cluster has one level, which its configuration names. It moves to a newer level when every member agrees, and
 * never goes back. Data of a level is written only after the configuration with that level is committed.
 */
@InternalApi
public final class FormatLevel {
    /** The level of the first release, and of members that do not send their level. */
    public static final int FIRST = 1;

    /** Adds the level itself to configurations, and to the key-value machine's replies whether a key is new. */
    public static final int SECOND = 2;

    /**
     * Adds named state machines, each with its own part of a snapshot. The key-value machine gets values that expire,
     * transactions, and queries for changes.
     */
    public static final int THIRD = 3;

    /**
     * Adds {@link Decisions} to configurations, entries that ask for a comparison of the replicas, and commands that
     * are refused by a quota or skipped. A snapshot may list files that hold the state on disk.
     */
    public static final int FOURTH = 4;

    /**
     * Every log has a {@link History} with an id, which each member keeps in its data folder. The key-value machine
     * lists when values expire, and replaces a value without changing its expiry. Decisions may have a {@link
     * Sharding}.
     */
    public static final int FIFTH = 5;

    /**
     * Typed state machines keep the date, and know which waits were cut short, which replies were delivered, and which
     * readers are new or stuck. A skip may name a timer. The election of a reader is exempt from the quota.
     */
    public static final int SIXTH = 6;

    /**
     * Typed state machines read the time zones, currencies and charsets in a command by fixed lists, and a time with
     * the offset that it has, whatever their JDK knows. The log of a shard has its {@link OwnKeys}, and its state
     * machines refuse the keys of other shards. A reader of events keeps the position that its program has stored.
     */
    public static final int SEVENTH = 7;

    /**
     * A session applies its client's commands in the order of their sequence numbers. A scan reads changes in large
     * pages, with expiries. A typed state that declares no size is measured, and counts towards the quota.
     */
    public static final int EIGHTH = 8;

    /** The newest level that this version can read. */
    public static final int NEWEST = EIGHTH;

    private FormatLevel() {}
}
