/**
 * The data folder: the state that a server must not lose in a crash (Figure 2, "Persistent state on all servers"; §7).
 *
 * <p>The folder holds the server's identity, its term and vote, the log, and snapshots:
 *
 * <pre>
 * lock                    locked by the process that uses the folder; its byte is overwritten to test the disk
 * identity.json           {@link io.balsa.storage.StorageIdentity}: cluster, group, node, and the folder's own id
 * ballot                  {@link io.balsa.storage.HardState}: term, vote, and the storage ids of the peers
 * history                 {@link io.balsa.storage.HistoryStore}: the log's history, and how far it is committed
 * unwritten-audit.txt     {@code node.UnwrittenAudit}: audit lines that a hanging log had not taken at the last stop
 * log-end                 {@code LogEnd}: an index that the log reaches; an empty log/0…0.old says that it is valid
 * redo                    {@link io.balsa.storage.RedoMark}: the newest entries of this shard are in the redo log
 * purged                  {@link io.balsa.storage.PurgeMark}: how far deleted data is gone, and when the rest is due
 * covered                 {@link io.balsa.storage.CoveredEntries}: what applying the newest snapshot's entries did
 * log/NUMBER.log          {@code Segment}: a part of the log; NUMBER is the index of its first entry
 * log/spare               the file of the next segment, prepared ahead of time
 * log/NUMBER.old          the file of a dropped segment, kept to be reused
 * log/truncation          {@code Truncation}: a truncation in progress
 * log/restart             {@code Truncation.LogReset}: a reset of the whole log in progress
 * snapshot/I-T.snapshot   {@link io.balsa.storage.SnapshotStore}: a snapshot up to the entry with index I and term T
 * snapshot/*.damaged      a damaged snapshot that was skipped because the log still had its entries
 * snapshot/*.draft        a snapshot that is being written or received; opening the folder deletes it
 * store/files/HASH        {@link io.balsa.storage.FilePool}: a file of the state on disk that a snapshot lists
 * store/files/HASH.part   the beginning of such a file, which a follower keeps until the rest arrives
 * store/work/             the engine's own files, mostly hard links to those; every start makes them anew
 * store/checkpoint/       the engine's files for the snapshot that is being written
 * store/lib/              the engine's native library
 * store/expected          the files of a snapshot that is being received
 * trial, store/trial-*    a test for free space; a test for hard links
 * joining, voter          markers: the server is waiting to become a voter; this folder belongs to a voter
 * suspended               why the server is suspended
 * poison, poison.state    the index of a poison command; the state before it
 * NAME.tmp                a file that is being replaced
 * </pre>
 *
 * <p>A segment is a header and batches of entries. Each batch has a {@code BatchHeader} with a checksum, which chains
 * it to the batch before and says how far the log was synced at that time. The entries have checksums of their own. All
 * formats have a version or magic number; {@code src/site/markdown/contributing.md} has the steps for changes.
 *
 * <p>A snapshot (§7) is the applied state, which replaces the entries that produced it. Its file never changes after it
 * has got its final name. The same state produces the same bytes on every server, and a leader sends the file to a
 * follower unchanged. It is written, sent, received and read in pieces, so it is never completely in memory. The
 * snapshot of a state on disk also lists files, which differ from server to server: see {@link io.balsa.store}.
 *
 * <p><b>Syncs.</b> Term and vote are synced before the server sends anything that depends on them. Entries are synced
 * once for each group of batches that the {@link io.balsa.journal.Journal} writes, and acknowledged after that. A
 * segment is synced before the next one begins, a truncation is recorded and synced before it removes anything, and a
 * snapshot is synced before it gets its final name. The shards of a node have most entries synced by one {@link
 * io.balsa.storage.RedoLog} instead, in a folder beside theirs.
 *
 * <p><b>Invariants</b>, and the class that keeps each:
 *
 * <ul>
 *   <li>A term never decreases, and a vote never changes within a term: {@link io.balsa.storage.HardStateStore}.
 *   <li>A crash leaves no gap in the log, and no half of a truncation: {@code Truncation}.
 *   <li>Old content of a reused file is never read as part of the log: {@code BatchHeader}.
 *   <li>Damage to entries that are known to be synced is reported, and never cut off: {@code LogRecovery}.
 *   <li>A log that has lost its newest segments is not taken for a shorter one: {@code LogEnd}.
 *   <li>A log that lacks an entry which the folder records as committed is refused: {@code SavedCommit}.
 *   <li>A folder whose entries are in a redo log is completed from it, or refused: {@link io.balsa.storage.RedoReplay}.
 *   <li>Files that vanish under a running server are noticed: {@link io.balsa.storage.GuardedDisk}.
 *   <li>No entry is missing between the newest snapshot and the log: {@link io.balsa.storage.Storage}.
 * </ul>
 *
 * <p><b>Recovery</b> ({@link io.balsa.storage.Storage#open}) locks the folder, checks that it belongs to this server,
 * replays the redo log, and finishes an interrupted truncation. It then reads the log, except old segments that a
 * snapshot with files covers.
 * Damage above the index that was known to be synced is a torn tail, which is cut off and reported; damage up to there
 * ends the start with a {@link io.balsa.storage.CorruptionException}. Everything that may exist only in the system's
 * cache is written and synced again. At last the newest intact snapshot is chosen.
 *
 * <p><b>Caveats.</b> After a failed write or sync only a new process may use the folder, because a later sync would
 * prove nothing. A full disk is not a failure: the log stays as it is until there is room. The mark that says how far
 * the log is synced is written with the next batch, or a second later, and the committed entry is saved within about a
 * second. Damage to newer entries can look like a torn tail although they were synced.
 *
 * <p>Begin with {@link io.balsa.storage.SegmentedLog}, then read {@code LogRecovery}. All files are accessed through
 * {@link io.balsa.storage.Disk}, which tests replace by one that loses unsynced data, fails or fills up.
 */
package io.balsa.storage;
