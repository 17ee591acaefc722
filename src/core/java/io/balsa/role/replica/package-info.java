/**
 * The care of the replicas. Raft makes the logs equal. This package sees to it that the states are equal too, that they
 * fit on their servers, and that every member's code can apply the log.
 *
 * <p>The roles see it only through {@link io.balsa.role.state.Replica}, which {@link
 * io.balsa.role.replica.LocalReplica} implements. It changes no term, vote, entry or commit index. It can only withhold
 * things: an answer, a candidacy, a peer's admission, the entries for the applier. And it asks a leader for entries,
 * through {@code Replica.Proposer}.
 *
 * <p>Every subject follows one pattern. A member says what it knows in its greetings, where the others read it ({@code
 * PeerReplicas}). What all must do alike, the leader writes into the log ({@code LeaderUpkeep}), so that every replica
 * learns it at the same index.
 *
 * <pre>
 * subject                      on every server                         only on the leader
 * states differ                DigestCheck, Comparison, Differences    VerificationSchedule
 * a state is wrong             Suspension
 * a state is replaced          Refill                                  LeaderUpkeep#keepReplicas
 * a command fails              Poison                                  LeaderUpkeep#skip
 * the state's disk is unwell   StoreHealth
 * deleted data must leave      Purge, PurgeSchedule, PurgeAlarm        LeaderUpkeep#keepPurges
 * the state grows              Quotas                                  Quotas#agreed
 * members run other code       FormatLevels, MachineVersions           LeaderUpkeep#proceed
 * a learner is to vote         PeerMachines                            LearnerCheck, DigestRounds
 * the cluster has shards       Placement                               Placement#next
 * the clocks give the date     VoterClocks                             DateStamps
 * readers, waiters, timers     EffectAlarms                            AbandonedWaiters
 * the log was restored                                                 NextGeneration
 * </pre>
 *
 * <p>Only a deterministic state machine makes the states equal, and Balsa cannot prove that of a user's machine. So the
 * leader appends an entry that makes every member digest its state at that index. Each member compares for itself, and
 * a leader with a wrong state cannot overrule the others.
 */
package io.balsa.role.replica;
