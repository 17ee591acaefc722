/**
 * One thread and virtual time. {@link SimSystem} is a real actor system, but its executors, mailboxes and timers hand
 * every task to {@link SimRuntime}, which runs one task after another in an order that the seed chooses. When no task
 * is ready, virtual time jumps to the next timer. Each actor belongs to a {@link SimProcess}, which has a clock of its
 * own, and may be paused or killed. A check that fails ends the run with a {@link Violation}.
 */
package io.balsa.sim.runtime;
