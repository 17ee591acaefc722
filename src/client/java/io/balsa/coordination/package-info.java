/**
 * Locks, semaphores, elections, counters, maps that expire and can be watched, and transactions, for all programs that
 * use one cluster.
 *
 * <p>Start at {@link io.balsa.coordination.Coordination}. A process has one session, which it keeps alive in the
 * background, and what it holds ends with that session. The state is in two machines beside the one of the program:
 * {@code LockMachine} and {@code KeyValueMachine}.
 *
 * <p>Inside, each request is an {@code Operation}: a stage on Balsa's own threads, for which the blocking methods only
 * wait. {@code Acquisition} gets permits, {@code CurrentSession} replaces a lost session, and {@code Listeners} runs
 * the code of the program. That code never runs where a session is renewed or its loss is noticed (decision 31).
 *
 * <p>An {@link io.balsa.coordination.EventReader} joins an election with the events of a typed state machine. Its
 * {@code ReaderInstance} also serves subscriber actors and streams.
 */
package io.balsa.coordination;
