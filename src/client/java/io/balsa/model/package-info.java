/**
 * The values that Raft is about, without actors and clocks.
 *
 * <pre>
 * EntryId         index and term of an entry; decides which of two logs is more up-to-date (§5.4.1)
 * LogEntry        an entry: id, log time and Payload
 * Payload         its content: no-op, command, opened or closed session, configuration
 * Entries         consecutive entries, encoded once for memory, wire and disk
 * TermRanges      the term of every entry of a log, and the hint for a conflict (§5.3)
 * Configuration   members and voters; decides what is a majority (§6)
 * Snapshot        what a snapshot includes (§7)
 * Sender          sender and receiver of a message between servers
 * </pre>
 *
 * <p>These invariants hold, and these classes ensure them:
 *
 * <ul>
 *   <li>In a block of {@link io.balsa.model.Entries} the indexes are consecutive and the terms never decrease. Bytes
 *       from a peer or a file are checked before they become such a block.
 *   <li>Every voter of a {@link io.balsa.model.Configuration} is a member. While it is joint, each decision needs a
 *       majority of both sets of voters. No other class decides what a quorum is.
 *   <li>A violated {@link io.balsa.model.Invariant} is a bug, and ends the process.
 * </ul>
 *
 * <p>Log time is the clock of the replicated state machine, by which sessions expire, for example. It never decreases
 * along the log and does not advance while there is no leader. It has nothing to do with the time of day.
 *
 * <p>The encoding of entries is stored and sent between versions, so existing entries must stay readable. A new kind of
 * entry needs a new {@link io.balsa.model.FormatLevel}, and is written only when every member can read it.
 *
 * <p>Blocks share their bytes with their parts and return them without a copy, so no caller may change them. The same
 * holds for the commands in payloads.
 *
 * <p>Begin with {@link io.balsa.model.EntryId} and {@link io.balsa.model.Configuration}. {@code EntryCodec} has the
 * encoding byte by byte.
 */
package io.balsa.model;
