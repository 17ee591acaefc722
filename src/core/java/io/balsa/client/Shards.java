package io.balsa.client;

import io.balsa.Consistency;
import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import io.balsa.protocol.ShardAddresses;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The clients of a set of shards. Nothing spans two shards: no order, transaction or subscription. The clients use the
 * actor system of the connection that opened them, and end with that connection. Close them before it, or their
 * sessions stay until they expire. Any thread may use this class.
 */
@InternalApi
public final class Shards implements AutoCloseable {
    private static final Duration SESSION_TIMEOUT = Duration.ofMillis(500);

    private final Connection parent;
    private final ShardSet set;
    private final List<ShardClients.Child> children;
    private final List<Connection> connections;
    private final Consumer<String> onParentClosed = this::end;

    private Shards(Connection parent, ShardSet set, List<ShardClients.Child> children) {
        this.parent = parent;
        this.set = set;
        this.children = children;
        this.connections = children.stream()
                .map(child -> ActorTransport.connection(child.actor(), child.requestQueue())
                        .runtime()
                        .forProgram())
                .toList();
        parent.runtime().lifetime().addListener(onParentClosed);
    }

    /**
     * Asks the main group where the shards of a set are. Any node that knows may answer, even without a majority. The
     * stage fails with an {@link UnavailableException} while the cluster has no such set.
     *
     * @throws IllegalArgumentException when the client uses HTTP
     */
    public static CompletionStage<Shards> open(BalsaClient cluster, String name) {
        Connection parent = cluster.connection();
        if (!(parent.runtime().transport() instanceof ActorTransport)) {
            throw new IllegalArgumentException("HTTP does not reach shards: connect to the addresses of raft.peers");
        }
        return parent.runtime().beginForProgram(() -> find(parent, name, Consistency.STALE)
                .thenCompose(known -> known.isPresent()
                        ? CompletableFuture.completedFuture(known)
                        : find(parent, name, Consistency.LINEARIZABLE))
                .thenCompose(known -> connect(parent, known.orElseThrow(() -> missing(name)))));
    }

    private static CompletionStage<Optional<ShardAddresses>> find(Connection parent, String name, Consistency read) {
        return parent.runtime()
                .direct()
                .read(ShardAddresses.query(name), read)
                .thenApply(answer -> ShardAddresses.decode(answer.reply()));
    }

    private static UnavailableException missing(String name) {
        return new UnavailableException("the cluster has no set of shards \"" + name
                + "\". If all nodes declare it, the leader's log says why it is not placed yet");
    }

    private static CompletionStage<Shards> connect(Connection parent, ShardAddresses shards) {
        return parent.runtime()
                .<List<ShardClients.Child>>sendDirect(
                        answer -> ActorTransport.of(parent).tell(new RaftClient.OpenShards(shards, answer)))
                .thenApply(children -> new Shards(parent, shards.set(), children));
    }

    /** Returns the client of the shard that has this key. */
    public BalsaClient of(String key) {
        return connections.get(set.shardOf(key));
    }

    /** Returns the clients of all shards, in the order of their numbers. */
    public List<BalsaClient> all() {
        return List.copyOf(connections);
    }

    /**
     * Waits up to half a second for outstanding answers, and closes the sessions. Then waits up to two seconds for
     * each shard whose callbacks still run. The connection stays open.
     */
    @Override
    public void close() {
        children.forEach(child -> child.requestQueue().beginOrderlyClose());
        CompletableFuture<?>[] released = connections.stream()
                .map(shard -> leave(shard).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        Waits.uninterruptibly(CompletableFuture.allOf(released), SESSION_TIMEOUT);
        end(parent.runtime().closedReason());
        connections.forEach(Connection::close); // waits for their last callbacks
    }

    private static CompletionStage<Long> leave(Connection shard) {
        return shard.runtime().sendDirect(answer -> ActorTransport.of(shard).tell(new RaftClient.Leave(answer)));
    }

    private void end(String reason) {
        parent.runtime().lifetime().removeListener(onParentClosed);
        connections.forEach(shard -> shard.runtime().abort(reason));
        ActorTransport.of(parent).tell(new RaftClient.CloseShards(children));
    }
}
