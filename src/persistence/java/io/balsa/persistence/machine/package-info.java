/**
 * The state machine of the plug-ins for Pekko Persistence. It sees only bytes and needs no class of Pekko Persistence,
 * so a node of the distribution can run it.
 *
 * <p>Events and durable states are two instances of {@link io.balsa.persistence.machine.EntityLog}. Each entry has an
 * offset, and is found by persistence id, entity type and tag. A durable state is a history that keeps only the last
 * entry of each id. {@link io.balsa.persistence.machine.SnapshotTables} keeps snapshots in parts that fit into a
 * command.
 *
 * <p>Version 1, {@link io.balsa.persistence.machine.FirstJournal}, stores events under their offsets. Version 2 stores
 * new events under their ids, and reads the older ones where they are. So the upgrade rewrites nothing. Version 3
 * changes only what an erasure leaves of tags.
 *
 * <p>No handler takes long, because commands share their thread with the renewals of locks: queries answer with pages,
 * and deletions proceed in steps.
 *
 * <p>The names of the records and tables, and the order of components and constants, are the format on disk. To change
 * any of them, write a new version of the state machine.
 */
package io.balsa.persistence.machine;
