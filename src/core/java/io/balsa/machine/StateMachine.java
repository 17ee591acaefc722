package io.balsa.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The application state that a cluster replicates. Every server applies the same commands in the same order to its own
 * copy (§2).
 *
 * <p>It must be deterministic: it must not use a clock, random numbers, files, or the order of a hash table, which may
 * differ between processes. All methods run on one thread. They may keep the arrays they receive and return arrays they
 * keep, as long as those are never changed. The thread's interrupt status is cleared before each command.
 *
 * <p>An answer to a client in another process must fit into one message: {@code maximum-large-frame-size} of Artery, 4
 * MiB by default, less 16 KiB. A query with a larger answer is refused. A command cannot be refused for that reason,
 * because its reply is known only after it was applied; its client gets an {@code AnswerTooLargeException}. Clients in
 * the leader's process have no such limit, but do not rely on that, because any server may become leader. All servers
 * keep the reply to a command of a session in memory and in their snapshots until the client has received it.
 *
 * <p>A state machine whose state can be copied cheaply should also implement {@link Freezable}. The members compare
 * their snapshots at intervals, or their digests if the state machine is {@link Digestible}.
 */
public interface StateMachine {

    /**
     * Applies one committed command. To refuse a command, return a reply that says so. An exception means that this
     * copy of the state can no longer be trusted, and stops the node.
     *
     * @param index index of the command in the log, starting at 1; increases with every call, but may skip numbers
     * @return the reply for the client, never null
     */
    byte[] apply(long index, byte[] command);

    /**
     * Answers a query without changing the state. If it throws an exception or a {@link StackOverflowError}, only this
     * query is refused.
     *
     * @return the answer, never null
     */
    byte[] query(byte[] query);

    /**
     * Writes the whole state. The same state must produce the same bytes on every server. Commands wait until this
     * returns, unless the state machine is {@link Freezable}.
     *
     * @throws IOException when {@code out} fails
     */
    void snapshot(OutputStream out) throws IOException;

    /**
     * Replaces the whole state with one that {@link #snapshot} has written. Must read exactly those bytes.
     *
     * @throws IOException when {@code in} fails, or when the bytes are not a valid snapshot; the old state must then
     *     remain
     */
    void restore(InputStream in) throws IOException;
}
