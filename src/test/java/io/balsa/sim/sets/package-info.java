/**
 * Production clients use two sets of shards while the shards move. A {@link SetRun} has the faults, and a {@link
 * SetOperator} with the production {@code Admin}. Each {@link SetProgram} is a process with a {@link KeyUser} of the
 * key-value set and a {@link JobUser} of the typed set, {@link Jobs}. {@link KeyHistory} and {@link JobHistory} judge
 * what the programs are told.
 */
package io.balsa.sim.sets;
