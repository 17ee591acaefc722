package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * The client API of a cluster. A node ({@code Raft}) and a {@link Connection} address the main state machine,
 * and {@link #machine} returns a client for a named one. Applications do not implement this interface.
 *
 * <p>All methods may be called from any thread, including in a shutdown hook. A command or query completes within
 * {@code raft.client.timeout}, with a value or with one of
 *
 * <ul>
 *   <li>{@link RefusedException}: not executed, and retrying will not help until the cause is removed;
 *   <li>{@link UnavailableException}: not executed, and retrying may help;
 *   <li>{@link OutcomeUnknownException}: may or may not have been executed.
 * </ul>
 *
 * <p>Stages complete on one thread, in the order of the answers. A callback that blocks there delays the later stages
 * for a second, and never the renewal of a lock. A callback that waits for a later stage gets an
 * {@link IllegalStateException}. Up to 100 callbacks may block at a time. While the answers that wait for callbacks
 * exceed {@code raft.client.max-pending} bytes, new requests fail with an {@code UnavailableException}.
 */
public interface BalsaClient extends ConnectionSource {
    /**
     * Commits and applies a command, exactly once. It is never applied behind a later command of this client, even if
     * its outcome is unknown. If it fails, later commands may still be applied.
     *
     * @param command must not be changed afterwards; at most {@code raft.max-command-size} bytes
     * @return the command's index in the log, and the reply of the state machine. Fails immediately while requests of
     *     more than {@code raft.client.max-pending} bytes wait for an answer
     */
    CompletionStage<Applied> submit(byte[] command);

    /**
     * Queries the state machine. The answer reflects every command that was acknowledged before the call.
     *
     * @param query must not be changed afterwards
     * @return the answer, and the last index that was applied to the queried state
     */
    default CompletionStage<Applied> read(byte[] query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    /** Like {@link #read(byte[])}, but with the given consistency. */
    CompletionStage<Applied> read(byte[] query, Consistency consistency);

    /**
     * Like {@link #read(byte[])}, but on any node that has applied everything that was committed {@code maxAge} before
     * it received the query. Fails with an {@code UnavailableException} when there is no such node.
     *
     * @param maxAge at least one millisecond; guaranteed as long as no clock gains or loses more than {@code
     *     raft.read.clock-drift-percent}
     */
    CompletionStage<Applied> read(byte[] query, Duration maxAge);

    /**
     * Like {@link #read(byte[])}, but waits until the state has changed in the way that the query specifies. This needs
     * a {@code Watchable} state machine; others answer immediately. So does a leader with
     * {@code raft.max-pending-reads} such queries, so pause before you retry a query that was answered too early.
     *
     * @param wait how long to wait for the change, in addition to the timeout and at most five minutes; after that the
     *     query is answered anyway
     */
    CompletionStage<Applied> await(byte[] query, Duration wait);

    /**
     * Subscribes to the committed entries of the log. The client of a named state machine gets only the commands that
     * were sent to that name, so none if the name is wrong. Close the subscription when you no longer need it.
     *
     * @param from index of the first entry, starting at 1; the subscription waits for one that is not committed yet
     * @throws IllegalArgumentException when the index is less than 1
     */
    LogSubscription subscribe(long from);

    /**
     * Returns the client of a named state machine. Its commands and queries are refused when the nodes have no state
     * machine of this name.
     *
     * @param name the name under which it was added to {@code NamedMachines}
     */
    BalsaClient machine(String name);

    /** Returns the administration API of the cluster: status, members, leadership and snapshots. */
    default Admin admin() {
        return new Admin(connection());
    }

    /** Returns this client with stages that complete whatever the callbacks of the program do, for Balsa's own code. */
    @InternalApi
    default BalsaClient bypassingCallbacks() {
        return this;
    }
}
