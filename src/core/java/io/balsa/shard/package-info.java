/**
 * Runs several Raft groups in one node. A <em>shard</em> is an ordinary group on three or five of the nodes, and every
 * node stays a member of the <em>main</em> group.
 *
 * <p>Programs are not offered shards: no setting declares them, and only tests and {@code bin/bench.sh shards} start
 * them. Backups, readiness, {@code await-stop}, changes of members, metrics and HTTP know only the main group, so an
 * operator could lose a shard without a warning. Declaring a set also lowers the quota of every other group, even below
 * what that group has stored. And a shard never begins if one of its nodes loses its disk before the first election.
 *
 * <pre>
 * /user/raft                 ShardHost: passes each message to the server of its group
 *   bulk                     receives the large messages of all groups
 *   main                     the server of the main group
 *   shard:accounts-7         ShardSupervisor: starts the server again after its state machine has failed
 *     server                 the server of that shard
 * </pre>
 *
 * <p>Each node declares its sets ({@code NodeShards}). When all agree, the leader of the main group places them
 * ({@code replica.ShardLayouts}, {@code replica.ShardPlacement}). A node that learns of the committed layout creates
 * the folders of its shards ({@code ShardFolder}). {@code client.Shards} reads the layout, and routes by key.
 *
 * <p>These rules hold:
 *
 * <ul>
 *   <li>No shard is founded twice. A node founds it with one folder only, and each later folder joins. The first
 *       election needs all founders, and a set is not placed while a member has folders of it.
 *   <li>Only a committed layout creates a folder, and nothing deletes one.
 *   <li>A shard does not wait for a majority of the main group: its folder has all that it needs to start.
 *   <li>The layout never overrules a shard's log, which alone names its members.
 * </ul>
 */
package io.balsa.shard;
