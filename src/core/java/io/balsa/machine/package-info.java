/**
 * What a program implements to have its state replicated. Begin with {@link io.balsa.machine.StateMachine}, or with
 * {@link io.balsa.machine.DiskMachine} for a state on disk; {@link io.balsa.machine.NamedMachines} joins several. Each
 * of the other interfaces adds one ability.
 *
 * <p>All else is internal. {@code HostedMachine} resolves the abilities of a machine when it is registered, and no
 * other class asks for them. The host that calls the machines is in these packages, each of which may use those below
 * it:
 *
 * <pre>
 * apply     the actor that applies committed entries once and in order, and answers their clients
 * query     the way of a query to its answer
 * replica   digests by which replicas are compared, and commands that a machine fails on
 * version   the versions of a machine, and the schemas of a typed one
 * disk      the state on disk: its room, its damage
 * context   the applier's dependencies, mailbox and timers
 * session   exactly once (§8), and which sessions must go when there are too many
 * quota     the limits for the size of the state
 * snapshot  when a snapshot is due (§7), and the actor that writes it
 * codec     the bytes of the built-in machines
 * </pre>
 *
 * <p>If the call of a new ability may change a user's state, the test kit's {@code StepRecorder} must record it, or
 * replays omit it. {@code HostedMachines} knows one format level for all named state machines, so a new built-in one
 * needs a rule of its own there.
 */
package io.balsa.machine;
