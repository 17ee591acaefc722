package io.balsa.client;

import io.balsa.Applied;
import io.balsa.Consistency;
import io.balsa.InternalApi;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Everything that a program asks of a cluster. A node ({@link io.balsa.Raft}) and a {@link Connection} talk to the main
 * state machine, and {@link #machine} returns the same for a named one. Programs do not implement this interface.
 *
 * <p>All methods may be called from any thread, also in a shutdown hook. A command or query ends within {@code
 * raft.client.timeout}, with a value or with one of
 *
 * <ul>
 *   <li>{@link RefusedException}: not carried out, and repeating it will not help until the cause is gone;
 *   <li>{@link UnavailableException}: not carried out, and repeating it may help;
 *   <li>{@link OutcomeUnknownException}: may or may not have been carried out.
 * </ul>
 *
 * <p>Stages complete on one thread, in the order of the answers. A callback that blocks there delays the later stages
 * for a second, and never the renewal of a lock. One that waits for a later stage gets an {@link
 * IllegalStateException}. Up to 100 callbacks may block at a time. While the answers that wait for callbacks exceed
 * {@code raft.client.max-pending} bytes, new requests fail as unavailable.
 */
public interface BalsaClient extends ConnectionSource {
    /**
     * Commits and applies a command, exactly once.
     *
     * @param command must not be changed afterwards; at most {@code raft.max-command-size} bytes
     * @return the command's index in the log, and the reply of the state machine. Fails at once while requests of more
     *     than {@code raft.client.max-pending} bytes wait for an answer
     */
    CompletionStage<Applied> submit(byte[] command);

    /**
     * Queries the state machine. The answer includes every command that was acknowledged before.
     *
     * @param query must not be changed afterwards
     * @return the answer, and the last index that was applied to the queried state
     */
    default CompletionStage<Applied> read(byte[] query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    /** Does {@link #read(byte[])} with another guarantee. */
    CompletionStage<Applied> read(byte[] query, Consistency consistency);

    /**
     * Does {@link #read(byte[])} on any node that has applied everything that was committed {@code maxAge} before it
     * received the query. Fails as unavailable when there is no such node.
     *
     * @param maxAge at least one millisecond; guaranteed as long as no clock gains or loses more than {@code
     *     raft.read.clock-drift-percent}
     */
    CompletionStage<Applied> read(byte[] query, Duration maxAge);

    /**
     * Does {@link #read(byte[])} when the state has changed in the way that the query names. This needs a {@link
     * io.balsa.machine.Watchable} machine; others answer at once. So does a leader with {@code raft.max-pending-reads}
     * such queries, so pause before you repeat a query that was answered too early.
     *
     * @param wait how long to wait for the change, in addition to the timeout and at most five minutes; after that the
     *     query is answered without it
     */
    CompletionStage<Applied> await(byte[] query, Duration wait);

    /**
     * Subscribes to the committed entries of the log. The client of a named machine gets only the commands that were
     * sent to that name, so none if the name is wrong. Close the subscription when you no longer need it.
     *
     * @param from index of the first entry, from 1 on; the subscription waits for one that is not committed yet
     * @throws IllegalArgumentException when the index is less than 1
     */
    LogSubscription subscribe(long from);

    /**
     * Returns the client of one of several state machines. Its commands and queries are refused when the nodes have no
     * machine of this name, or some of them are too old to have named machines. The first request of a connection
     * checks that, and may take twice the timeout.
     *
     * @param name the name under which it was added to {@link io.balsa.machine.NamedMachines}
     */
    BalsaClient machine(String name);

    /** Returns the administration of the cluster: status, members, leadership and snapshots. */
    default Admin admin() {
        return new Admin(connection());
    }

    /** Returns this client with stages that complete whatever the callbacks of the program do, for Balsa's own code. */
    @InternalApi
    default BalsaClient bypassingCallbacks() {
        return this;
    }
}
