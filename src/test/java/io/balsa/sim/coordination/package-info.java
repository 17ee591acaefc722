/**
 * {@link LockProgram}, {@link WatchProgram} and {@link RegisteredProgram} use the real {@code Coordination}; only
 * {@link KeyWatcher} speaks the protocol itself. Every step of the state machines is checked, on every server:
 *
 * <pre>
 * LockChecks    no name has too many holders, and each knows when it ends; queues are served in order, and fences rise
 * KeyChecks     values end in time, and the answers to watchers miss no change
 * WatchChecks   a listener gets each change once and in order, or the difference after a gap
 * </pre>
 */
package io.balsa.sim.coordination;
