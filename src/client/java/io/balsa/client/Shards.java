package io.balsa.client;

import io.balsa.model.ShardSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The clients of a set of shards, from {@link Connection#shards}. They end with that connection, and any thread
 * may use them. Most programs need only {@link io.balsa.typed.TypedClient#ofSet} or {@link
 * io.balsa.coordination.Coordination#ofSet}, which choose the shard themselves.
 */
public final class Shards {
    private final ShardSet set;
    private final List<BalsaClient> clients;

    Shards(ShardSet set, List<Connection> clients) {
        this.set = set;
        this.clients = List.copyOf(clients);
    }

    /** Returns the client of the shard that has this key. It is the same shard in all programs, for ever. */
    public BalsaClient of(String key) {
        return clients.get(set.shardOf(key));
    }

    /** Returns the clients of all shards, in the order of their numbers. */
    public List<BalsaClient> all() {
        return clients;
    }

    Shards through(UnaryOperator<Connection> other) {
        return new Shards(
                set, clients.stream().map(BalsaClient::connection).map(other).toList());
    }

    PerShard<Connection> connections() {
        return new PerShard<>(Optional.of(set), clients).map(BalsaClient::connection);
    }
}
