/**
 * Keeps a data folder from being replayed into other state machines than those that it has run. Their next snapshot
 * would replace the log, and with it the only copy of the state.
 *
 * <p>{@code MachineRecord} compares and records the state machines. {@code role.Environment#production} calls it for
 * the main group of every real node, and {@code node.MachineGuard} for shards and for {@code bin/node.sh}. A folder
 * without a record is judged by its snapshot and its log, which {@code MachineEvidence} reads.
 */
package io.balsa.guard;
