/**
 * A deterministic simulator. It runs whole clusters of production servers in one thread and in virtual time, and lets
 * faults happen to them. One seed decides everything, so a run that fails can be repeated.
 *
 * <p>The actors of the servers are those of production; only what they are given is replaced. Each package uses only
 * those above it:
 *
 * <pre>
 * runtime   an actor system whose tasks and timers run in an order that the seed chooses
 * network   delivers, delays, loses and repeats messages
 * disk      keeps synced and unsynced data apart
 * server    puts a production server on these three; starts and crashes its processes
 * replay    repeats the steps of a user's state machine without a cluster
 * effects   checks the timers, stashed commands and events of a typed machine against a model
 * machine   runs a user's state machine in a cluster, for testkit.Simulation
 * </pre>
 *
 * <p>The test kit has only what users' simulations need. Balsa's own runs build on it, and check the properties of Raft
 * after every event. They are in {@code src/test/java/io/balsa/sim}, where {@code Simulate} ({@code bin/sim.sh}) runs
 * many seeds:
 *
 * <pre>
 * fixture        the servers, their state machine, and the trace
 * checks         the properties of Raft and of its clients
 * cluster        a checked cluster that a test controls step by step
 * plan           what a seed decides before its run: conditions and faults
 * coordination   programs that use locks, expiring keys and watches, and their checks
 * load           the clients of a run
 * faults         injects the faults of a plan
 * store          state on disk: its machines, programs, faults and model
 * lasting        runs whose faults stay
 * mistakes       runs with an operator who errs
 * sets           real clients of sets of shards, while the shards move
 * runs           runs one seed; shrinks, records and reports a failure
 * cost           what a command costs
 * </pre>
 *
 * <p>Tests of a certain situation need no seed: they control a {@code Cluster}, or send messages to a {@code
 * SingleServer}. An {@code Incident} has wrong replicas, poison commands, quotas or restores under the faults of a
 * seed. A bug that a seed has found gets a test without one, because seeds change with the simulator.
 *
 * <p>The packages {@code faults} and {@code checks} say how to add a fault or a property.
 *
 * <p><b>Caveats.</b> A thread simulates one cluster at a time, in its own actor system. A server must not start
 * threads, read the clock of the machine, or depend on the order of hash tables whose keys hash differently in each
 * JVM: the same seed would take another course. A seed also takes another course when the code changes, for example by
 * one more message or a new kind of fault. Of the work of a server only syncs and state machines take virtual time,
 * unless its process is given a slow processor.
 */
package io.balsa.sim;
