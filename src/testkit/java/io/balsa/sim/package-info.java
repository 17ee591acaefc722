/**
 * A deterministic simulator. It runs whole clusters of production servers in one thread and in virtual time, lets
 * faults happen to them, and checks the properties of Raft after every event. One seed decides everything, so a run
 * that fails can be repeated.
 *
 * <p><b>How it works.</b> {@link SimSystem} is a real actor system, but its executors, mailboxes and timers hand every
 * task to {@link SimRuntime}, which runs one task after another in an order that the seed chooses. When no task is
 * ready, virtual time jumps to the next timer. The actors of the servers are those of production; only what they are
 * given is replaced:
 *
 * <pre>
 * network         SimNetwork delivers encoded messages under NetworkConditions, and cuts routes
 * disks           SimDisk keeps synced and unsynced data apart; with ProcessDisk, syncs take time and operations fail
 * clocks          SimProcess has a clock of its own, which may be wrong; SimScheduler has the timers
 * state machine   SimMachine is a list of words
 * </pre>
 *
 * <p><b>One run</b> is a {@link FaultRun}. {@link RunPlan} draws its conditions and its faults from the seed. For 12 s
 * of virtual time faults happen while clients send requests; then the faults end, and the cluster must recover.
 *
 * <pre>
 * servers         SimServer starts, pauses and crashes a server, and keeps its disk
 * clients         SimulatedClient, RealClientLoad (the production client), FloodingClient, LeaseReader
 * programs        LockProgram and KeyWatcher use locks, expiring keys and watches, if the profile is LOCKS
 * faults          FaultInjector; TriggeredFaults has those that wait for a certain moment
 * members         MembershipFaults changes the members, and takes disks away
 * replicas        ReplicaOperator has them compared, upgrades the servers one by one, and refills some
 * state on disk   StoreRun adds machines on a SimEngine, StoreProgram uses them, and StoreFaults disturbs them
 * </pre>
 *
 * <p>In a {@link LastingRun} the faults stay, and the cluster must work all the same. {@link LastingPlan} draws them
 * and derives the time limits, {@link LastingFaultInjector} applies them, and {@link ProgressChecks} asks for a leader
 * and for answers. {@link OverloadRun} offers more load than the cluster can take.
 *
 * <p><b>What is checked.</b> A check that fails ends the run with a {@link Violation} that names the property.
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
 * For every step of the state machines for locks and keys, on every server:
 *   LockChecks          a lock has one holder, who knows when it ends; queues are served in order, and fences rise
 *   KeyChecks           values end in time, and watchers miss no change
 * For every step, answer and restore of the machines that may be on disk:
 *   StoreModel          keys and values are those of a sorted map that has got the same commands
 * At the end of a run:
 *   ClientHistory       no command is applied twice, and reads and writes are linearizable
 *   SessionChecks       no command of an expired session was applied (thesis §6.3)
 *   FaultRun            there is a leader, every client has its answer, and all members have the same state
 * </pre>
 *
 * <p>Many seeds together must also show every kind of fault and event often enough ({@link MinimumCounts}): a check of
 * something that never happened proves nothing.
 *
 * <p><b>When a seed fails.</b> {@code bin/sim.sh} ({@link Simulate}) runs many seeds. {@link Shrinker} leaves out
 * faults as long as the same check fails, {@link RunRecorder} records what is left, and {@link ViolationReport} prints
 * the last events and the command that repeats the run. {@code src/site/markdown/trace.md} shows how to read the
 * recording. Seeds that have found a bug are kept in {@code KeptSeedsTest}.
 *
 * <p><b>A new fault</b> needs a constant in {@link FaultKind} (those that wait for a certain moment stand last), a case
 * in {@link FaultInjector} or {@link TriggeredFaults}, and a place in the sets of {@link FaultProfile}. If it lasts,
 * {@link FaultInjector#end} must end it. <b>A new property</b> of a server belongs in {@link ObservedServer} or
 * {@link LeaderChecks}. One of messages is a {@link SimNetwork.Tap} that {@link Cluster} adds; it calls
 * {@link SafetyChecks#report}, because an actor would catch an exception. Do not use the code that is checked, and
 * plant a bug in {@code src/test/mutants} that the property finds.
 *
 * <p><b>The machines of users</b> run here too: {@link MachineSimulation} is behind {@code testkit.Simulation}. Each
 * seed is a {@link MachineRun}, in which {@link StepRecorder} notes what the machines do and {@link MachineHistory}
 * what the clients see. The package {@code replay} then repeats these steps without a cluster.
 *
 * <p><b>Caveats.</b> A thread simulates one cluster at a time, in its own actor system. A server must not start
 * threads, read the clock of the machine, or depend on the order of hash tables whose keys hash differently in each
 * JVM: the same seed would take another course. A seed also takes another course when the code changes, for example by
 * one more message or a new kind of fault. Of the work of a server only syncs and state machines take virtual time,
 * unless it has a {@link SimProcessor}.
 *
 * <p>Tests of a certain situation need no seed: they control a {@link Cluster} step by step, or send messages to a
 * {@link SingleServer}. The class {@code Incident} of the tests plays wrong replicas, poison commands, quotas and
 * restores under the faults of a seed.
 */
package io.balsa.sim;
