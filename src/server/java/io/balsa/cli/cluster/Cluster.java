package io.balsa.cli.cluster;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.cli.failure.Failure;
import io.balsa.client.Administration;
import io.balsa.client.Connection;
import io.balsa.client.NodeAdmin;
import io.balsa.client.PerShard;
import io.balsa.client.delivery.Freshness;
import io.balsa.coordination.Coordination;
import io.balsa.model.LogEntry;
import io.balsa.model.ShardSet;
import io.balsa.show.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The requests that verbs send to a cluster. Stages fail with the exceptions of {@link io.balsa.client}, and complete
 * within the timeout of the command line.
 */
@InternalApi
public interface Cluster extends AutoCloseable {
    /** Submits a command, which is applied exactly once. */
    CompletionStage<Applied> submit(byte[] command);

    /** Submits a command, which is applied once for this session and sequence, however often the pair is sent. */
    CompletionStage<Applied> submit(long session, long sequence, byte[] command);

    CompletionStage<byte[]> query(byte[] query, Freshness freshness);

    /**
     * Sends a query that the leader answers as soon as what the query names has changed.
     *
     * @param wait how long the leader waits for the change, at most five minutes; it answers without it then
     */
    CompletionStage<Applied> await(byte[] query, Duration wait);

    /** Returns the connection, for the verbs of typed machines. The caller must not close it. */
    Connection connection();

    /**
     * Checks that the main machine is the key-value store. Another one might take its commands for its own.
     *
     * @throws Failure when it is not
     */
    void requireKeyValues();

    /**
     * Returns a client for locks and elections, which the caller must close. It does not close this cluster.
     *
     * @param timeToLive how long it holds them without an answer of the cluster; at least one second
     */
    Coordination coordination(Duration timeToLive);

    CompletionStage<Long> openSession();

    CompletionStage<Void> closeSession(long session);

    /**
     * Asks every member for its status. Once one has answered, waits only a little longer for the others.
     *
     * @throws Failure when no member answers
     */
    ClusterView view();

    /**
     * Returns the members that the client asks first: their addresses by their ids, or by the address itself. Over HTTP
     * that is the node to which it is connected.
     *
     * @throws Failure when no node answers over HTTP
     */
    Map<String, String> firstMembers();

    /** Returns the requests to single members. */
    NodeAdmin nodes();

    /** Returns the requests that change and verify the cluster. Some wait as long as their caller says. */
    Administration administration();

    /** Returns the sets of shards that the first member to answer knows. */
    List<ShardSet> shardSets();

    /** Returns the shards of a set. They use the connection of this cluster, and need not be closed. */
    default PerShard<Cluster> shards(ShardSet set) {
        throw new IllegalArgumentException("this cluster has no " + set);
    }

    /** Returns false if the state machine of a set is known not to be the key-value store. */
    boolean mayHaveKeys(ShardSet set);

    /** Passes committed entries to the subscriber as they arrive; completes when this cluster is closed. */
    CompletionStage<Void> subscribe(long from, Consumer<List<LogEntry>> subscriber);

    /**
     * Looks for the reason why no member answers, for a few seconds; empty when no reason is found or a member answers
     * after all.
     */
    Optional<String> unreachableReason();

    /** Returns whether a port that this client would use for the address accepts a connection within a second. */
    boolean isListening(String address);

    /** The largest command, in bytes, that the cluster accepts according to this client's configuration. */
    int maxCommandBytes();

    @Override
    void close();
}
