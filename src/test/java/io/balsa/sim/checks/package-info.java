/**
 * The properties of Raft and of its clients. A check that fails ends the run with a {@code Violation} that names the
 * property.
 *
 * <pre>
 * After every event, for the server in which it happened:
 *   SafetyChecks        each committed entry is on a majority of disks; leaders count only their own term (§5.4.2)
 *   ObservedServer      terms, logs, snapshots and configurations change only as Raft allows
 *   ReferenceLog        one leader in a term, one vote of each server, equal logs, equal commands (Figure 3)
 *   MembershipChecks    any majority of one configuration shares a server with any majority of the next (§6)
 *   LeaderChecks        elected by a majority, true match indexes, one change of members at a time, bounded memory
 *   ReplicaChecks       digests at one index are equal, and no server raises a false alarm or is suspended
 * For every message, when it is sent:
 *   MessageChecks       a power cut would not break what a vote or an acknowledgement promises
 *   ReadChecks          reads are confirmed and new enough (thesis §6.4)
 *   CheckQuorumChecks   a leader hears a majority (thesis §6.2)
 *   PaceCounts          counts how often heartbeats and pulses have changed their pace
 * At the end of a run:
 *   ClientHistory       no command is applied twice or out of its client's order, and all calls are linearizable
 *   SessionChecks       no command of an expired session was applied (thesis §6.3)
 * </pre>
 *
 * <p><b>A new property</b> of a server belongs in {@link ObservedServer} or {@link LeaderChecks}. One of messages is a
 * {@code SimNetwork.Tap} that {@code Cluster} adds; it calls {@link SafetyChecks#report}, because an actor would catch
 * an exception. Do not use the code that is checked, and plant a bug in {@code src/test/mutants} that the property
 * finds.
 */
package io.balsa.sim.checks;
