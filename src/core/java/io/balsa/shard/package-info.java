/**
 * Runs several Raft groups in one node. A <em>shard</em> is an ordinary group on three or five of the nodes, and every
 * node stays a member of the <em>main</em> group.
 *
 * <pre>
 * /user/raft               ShardHost: passes each message to the server of its group
 *   bulk                   receives the large messages of all groups
 *   redo-log               syncs the entries of all shards together
 *   main                   the server of the main group
 *   shard:accounts-7       ShardSupervisor: creates and deletes the folder, and restarts a failed state machine
 *     server               the server of that shard
 * </pre>
 *
 * <p>Each node declares its sets ({@code NodeShards}). When all agree, the leader of the main group places them
 * ({@code ShardPlanner}, {@code model.ShardPlacement}). A node that learns of the committed layout creates the
 * folders of its shards ({@code ShardFolder}). A client may ask any node for any shard ({@code AbsentShard}).
 *
 * <p>Each step of a move is in a log, so any next leader continues it:
 *
 * <ol>
 *   <li>The main group plans a numbered <em>order</em>, and begins it when its targets are free
 *       ({@code ShardMoves}).
 *   <li>The leader and the new nodes save the order in the shard's folder. The other voters do so when the leader
 *       reports it.
 *   <li>The shard's leader writes it into its own log ({@code ShardReplica}), and swaps the voters
 *       ({@code role.membership.Relocation}).
 *   <li>Its report reaches all nodes in the greetings of the main group, which settles the move.
 *   <li>The old node deletes its folder.
 * </ol>
 *
 * <p>The groups of a node share its quotas. A {@code QuotaLedger} reserves room for each, their greetings carry these
 * offers, and each leader writes the smallest into its log ({@code role.replica.SharedQuota}). Where an offer is
 * outdated, the leader estimates it from the {@code KnownSizes}.
 *
 * <p>An idle shard has no timers and sends nothing (decision 67). Its server shows its state to the node ({@code
 * role.admission.Vouching}), the nodes exchange these states ({@code Pulses}), and a server is told only when that of a
 * peer has changed. Whatever a tick reads must therefore come with a message, be a deadline in {@code untilWork}, or be
 * among the {@code news} that the node checks for resting servers. {@code ShardStarts} and {@code NodeDepartures} keep
 * hundreds of shards from electing at once.
 *
 * <p>An operator removes a set with an entry of the main group ({@code SetRemoval}). Apart from that, these rules hold,
 * and each has a planted bug:
 *
 * <ul>
 *   <li>No shard is founded twice. A node founds it with one folder only, and each later folder joins. The first
 *       election needs all founders, and a set is not placed anew while a member has folders of it.
 *   <li>No old layout deletes a replica. A folder goes only when a leader reports that it has no vote, under an order
 *       that is no older than the one that the folder has saved. And a learner gets entries and a vote only under an
 *       order that it has saved.
 *   <li>No history is erased. Only a voter saves a newer order, so a shard that comes back begins with an empty folder.
 *       The old one is deleted only if the leader shows the same history and has applied the folder's last entry
 *       ({@code FormerReplica}). When in doubt, the node renames it.
 *   <li>No vote moves to other code, to another state, or into the zone of another voter ({@code
 *       role.replica.LearnerCheck}, {@code role.membership.Relocation}).
 *   <li>The layout never overrules a shard's log. A shard takes only newer orders, and a main group that has lost
 *       orders takes them from the shards.
 *   <li>A shard does not wait for a majority of the main group: its folder has all that it needs to start.
 *   <li>Only a committed layout creates a folder, and no message does.
 * </ul>
 */
package io.balsa.shard;
