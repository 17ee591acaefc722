/**
 * Balsa in a Pekko application. Begin with the extension {@link io.balsa.pekko.Balsa}.
 *
 * <pre>
 * the node      RaftRuntime starts and ends it, in an actor system of its own; BalsaSetup passes a state machine.
 *               SingleNode, with its LocalPort and OnlyMember, is that of an application which names no cluster
 * actors        MachineActor has the protocol of typed machines; MachineRequests and EventSubscriptionActor serve it.
 *               KeyValueActor puts and gets. BalsaMessages is for bytes; RequestActors and SubscriptionActor serve it
 * streams       BalsaStreams
 * commands      SubscribeToCommands; CommandSubscriptionActor runs the stream of CommandSource, which merges the
 *               GroupCommands of all shards and decodes them with a CommandFormat
 * events        actors and streams read through a coordination.ReaderInstance, and get an EventDelivery
 * the end       Shutdown keeps an orderly one from being an error
 * the Lease     BalsaLease is one lease, with its LeaseOperations and its LeaseGrant; Leases has what all leases of an
 *               actor system share; LeaseChecks and LeaseTrial report a wrong set-up at the start
 * its callers   LeaseCaller knows Pekko's resolver and singletons; SingletonAnnouncer leads proxies to a new instance
 * </pre>
 */
package io.balsa.pekko;
