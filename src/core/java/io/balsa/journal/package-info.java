/**
 * The actors that read and write the log files and receive snapshots, so that the raft actor does not wait for them. It
 * waits for the disk only when it saves its term and vote, or a newer format level.
 *
 * <ul>
 *   <li>{@link io.balsa.journal.Journal} writes and syncs the log. It is the only writer, and handles changes in the
 *       order in which the raft actor sends them.
 *   <li>{@link io.balsa.journal.RedoWriter} syncs for the journals of all shards of a node. {@code RedoClient} is their
 *       side of that.
 *   <li>{@code SegmentMaintenance} prepares files for the log and removes old ones.
 *   <li>{@link io.balsa.journal.LogReader} reads entries that are no longer in memory, and chunks of snapshots.
 *   <li>{@link io.balsa.journal.SnapshotReceiver} writes a snapshot that the leader sends.
 * </ul>
 *
 * <p>A leader treats its own disk like a follower: {@link io.balsa.protocol.Local.Persisted} is the disk's
 * acknowledgement, and counts towards the majority. It names the epoch of the log, which every truncation increases, so
 * that a late answer never acknowledges an entry that was replaced. When the disk fails, the actor fails and the server
 * stops with it. A full disk is not a failure: the journal tries again at intervals.
 *
 * <p>Begin with {@link io.balsa.journal.Journal}; {@link io.balsa.storage} describes the files.
 */
package io.balsa.journal;
