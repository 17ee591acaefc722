package io.balsa.peers.shards;

import io.balsa.cli.bench.ClosedLoop;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome;
import io.balsa.peers.run.BalsaCluster;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Place;
import io.balsa.peers.run.Plan;
import io.balsa.peers.run.Subject;
import io.balsa.peers.run.Turns;
import io.balsa.protocol.reply.ShardStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster with one set of shards, and a client that writes to all its groups alike. */
final class ShardedCluster extends BalsaCluster {
    static final String SET = "bench";

    private static final int FILLING_BYTES = 8192;
    private static final int FILLING_IN_FLIGHT = 64;

    private final int shards;
    private List<BalsaClient> groups = List.of();

    /** @param shards 0 for nodes that have only the main group */
    private ShardedCluster(Subject subject, int size, int shards, boolean embedded) {
        super(
                subject,
                size,
                shards == 0 ? "" : "raft.shards." + SET + ".count = " + shards,
                embedded ? Optional.of(EmbeddedNode.class) : Optional.empty());
        this.shards = shards;
    }

    /** Returns a new cluster when its set is placed. */
    static ShardedCluster started(Subject subject, int size, int shards, boolean embedded) throws Exception {
        System.err.println("starting " + subject.name());
        ShardedCluster cluster = new ShardedCluster(subject, size, shards, embedded);
        cluster.start();
        cluster.served(() -> cluster.connection().submit(put(0, 1)));
        cluster.groups = shards == 0
                ? List.of(cluster.connection())
                : cluster.served(() -> cluster.connection().shards(SET)).all();
        return cluster;
    }

    /** Keeps commands in flight, each for a key of its own. The CPU time is that of the nodes and the client. */
    Figures load(int inFlight, Duration time) {
        Duration before = timeWithClient();
        ClosedLoop loops = ClosedLoop.lasting(time);
        for (int key = 0; key < inFlight; key++) {
            BalsaClient group = groups.get(key % groups.size());
            byte[] put = put(key, Plan.SIZE);
            loops.start(() -> group.submit(put));
        }
        return Figures.ofLoad(loops.finish(), timeWithClient().minus(before));
    }

    private Duration timeWithClient() {
        return processorTime().plus(Turns.processorTime(Stream.of(ProcessHandle.current())));
    }

    /** Returns the sum of the terms of all groups, which each election raises. */
    long terms() throws IOException, InterruptedException {
        long sum = 0;
        for (BalsaClient group : groups) {
            ClusterStatus status = served(group.admin()::status);
            sum += status.term();
        }
        return sum;
    }

    /** Returns the names of the shards that a node leads, as the main group knows them. That wakes no shard. */
    List<String> ledBy(Place place) throws IOException, InterruptedException {
        return served(connection().admin().administration().shards()::list).shards().stream()
                .filter(shard -> shard.leader().equals(Optional.of(place.id())))
                .map(ShardStatus::group)
                .toList();
    }

    /** Waits until all shards have a leader, and no node leads more than its share. */
    void awaitEvenLeaders() throws IOException, InterruptedException {
        long end = System.nanoTime() + Child.LIMIT.multipliedBy(3).toNanos();
        while (shards > 0 && !hasEvenLeaders()) {
            if (System.nanoTime() - end > 0) {
                throw at(places().getFirst()).failure("does not spread the leaders of its shards");
            }
            Thread.sleep(1000);
        }
    }

    private boolean hasEvenLeaders() throws IOException, InterruptedException {
        int counted = 0;
        for (Place place : places()) {
            counted += Math.min(ledBy(place).size(), Math.ceilDiv(shards, place.size()));
        }
        return counted == shards;
    }

    /** Writes to all groups alike until one is at its quota, and returns the bytes of the values up to then. */
    long fill() {
        for (int keys = 0; ; keys += FILLING_IN_FLIGHT) {
            CompletableFuture<?>[] puts = IntStream.range(keys, keys + FILLING_IN_FLIGHT)
                    .mapToObj(key -> groups.get(key % groups.size())
                            .submit(put(key, FILLING_BYTES))
                            .toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new);
            try {
                CompletableFuture.allOf(puts).join();
            } catch (CompletionException failed) {
                requireQuota(failed);
                return (long) keys * FILLING_BYTES;
            }
        }
    }

    private static void requireQuota(CompletionException failed) {
        if (!(failed.getCause() instanceof RefusedException refused && refused.refusal() == Outcome.Refusal.QUOTA)) {
            throw failed;
        }
    }

    void close() throws IOException, InterruptedException {
        disconnect();
        remove();
    }
}
