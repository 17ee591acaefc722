/**
 * Compares the replicas of the state. Raft makes the logs equal; only a deterministic state machine makes the states
 * equal, and Balsa cannot prove that of a user's machine.
 *
 * <p>The leader appends an entry that makes every member digest its state at that index ({@code role.ReplicaUpkeep},
 * {@code machine.Digester}). The members tell each other their newest digests in every {@code Hello}. So each one
 * decides for itself, by {@link io.balsa.role.replica.Comparison}, and a leader with a wrong state cannot overrule
 * the others. {@link io.balsa.role.replica.Differences} remembers the results, and {@code role.Replica} acts on them.
 */
@InternalApi
package io.balsa.role.replica;

import io.balsa.InternalApi;
