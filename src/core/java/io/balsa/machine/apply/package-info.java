/**
 * The actor that applies committed entries once and in order. Begin with {@code Applier}, which has the table of
 * messages and the loop, and {@code ReplicatedState}, which says what each kind of entry does.
 *
 * <p>After the entries, {@code PendingReplies} answers their clients, {@code Subscriptions} sends them to subscribers,
 * and {@code MachineSnapshots} takes a snapshot if one is due (§7).
 *
 * <p>The events in the life of a state machine, and where the host handles each:
 *
 * <pre>
 * the node starts or stops          Applier#start, Applier#close
 * a command, a session ends, time   machine.session.Sessions, for ReplicatedState#apply
 * a configuration is applied        ReplicatedState#apply
 * a command throws                  machine.replica.PoisonCommands
 * a query                           machine.query.QueriesAwaitingApply
 * a snapshot begins, or is saved    MachineSnapshots#take, MachineSnapshots#ended
 * the state is restored             MachineSnapshots#restore; Applier#onInstall knows that it is a leader's
 * the next version begins           machine.version.VersionChanges
 * replicas are compared             machine.replica.Digester
 * its size is needed                machine.quota.Quota
 * </pre>
 */
package io.balsa.machine.apply;
