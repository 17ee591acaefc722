/**
 * The host of the state machine: applies committed entries, answers clients, and takes snapshots.
 *
 * <ul>
 *   <li>{@link io.balsa.machine.StateMachine} is the interface that users implement.
 *   <li>{@link io.balsa.machine.Applier} is the actor that calls it, and the only one that does. Entries are applied
 *       once and in order.
 *   <li>{@code Quota} refuses commands that would make a full state grow, by the size of each {@code Sized} machine.
 *   <li>{@code Sessions} makes commands exactly once (§8). Its decisions depend only on the log, so they are the same
 *       on every server.
 *   <li>{@code PendingReplies} and {@code QueriesAwaitingApply} hold the clients that wait for an entry or a read
 *       index, and {@code QueriesAwaitingChange} those that wait for a change of the state.
 *   <li>{@code MachineSnapshots} takes and restores snapshots (§7), {@link io.balsa.machine.snapshot} decides when.
 *   <li>{@code VersionChanges} keeps each {@link io.balsa.machine.Versioned} machine at the version of the log.
 *   <li>{@code Digester} hashes the state, so that replicas can be compared.
 *   <li>{@code Subscriptions} sends applied entries to subscribers.
 * </ul>
 *
 * <p>An exception from {@link io.balsa.machine.StateMachine#apply} ends the process, because a replica that missed a
 * command must not continue; {@code PoisonCommands} has the way past it. Begin with {@link
 * io.balsa.machine.StateMachine}, then read {@link io.balsa.machine.Applier}.
 */
package io.balsa.machine;
