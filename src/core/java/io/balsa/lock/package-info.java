/**
 * Locks, semaphores and elections, and the encoding of their commands.
 *
 * <p>All three are one thing: a name that has a number of permits, and a queue. A lock has one permit. An election is a
 * lock whose holder is the leader and shows its address as the value.
 *
 * <ul>
 *   <li><b>Who holds:</b> an owner, which is a client's session together with a number that the client chooses, for
 *       example one for each thread. A process that restarts has a new session, so it is another owner.
 *   <li><b>Who waits:</b> owners that found the permits taken, in the order of arrival. The first one in the queue gets
 *       its permits first, even if there are already enough for a later one that wants fewer.
 *   <li><b>Fences:</b> each grant has a number that is larger than those of all grants before it, also after a restart
 *       or a restored snapshot; after a restored backup they continue above the new generation. The holder sends its
 *       fence with each write to another system, and that system refuses a fence that is smaller than one it has seen.
 *       This stops a holder that was paused and has lost its lock.
 *   <li><b>What ends a hold:</b> the owner releases it as often as it has acquired it, or the session ends: the client
 *       closes it, or has not used it for too long. The next owners in the queue get the permits at the same log entry.
 * </ul>
 *
 * <p>A name exists only while an owner holds it or waits for it.
 *
 * <p>{@link io.balsa.lock.LockMachine} is what a node hosts, {@code LockTable} has the rules. Start at {@link
 * io.balsa.lock.protocol.LockCommand}.
 */
package io.balsa.lock;
