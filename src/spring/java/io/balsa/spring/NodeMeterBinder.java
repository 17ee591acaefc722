package io.balsa.spring;

import io.balsa.monitor.RaftMeters;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.shard.ShardMeters;
import io.balsa.threads.OwnThreads;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Registers the metrics of a node. Micrometer does not say when a registry reads its gauges, so a thread asks the node
 * for its status once a second. Shards are asked less often when there are many, so that idle ones stay cheap.
 */
final class NodeMeterBinder implements MeterBinder, AutoCloseable {
    private static final int SHARDS_A_SECOND = 16;

    private final ApplicationNode node;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(OwnThreads.named("balsa-meters"));

    NodeMeterBinder(ApplicationNode node) {
        this.node = node;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Tags tags = Tags.of(
                "cluster", node.target().cluster(), "group", node.target().group());
        RaftMeters meters = new RaftMeters(registry, tags, node.events(), node::isDiskFull);
        meters.measures(node.measures());
        ShardMeters ofShards = new ShardMeters(node.shards(), registry);
        AtomicLong secondsUntilShards = new AtomicLong();
        Runnable update = () -> update(meters, ofShards, secondsUntilShards);
        update.run();
        Future<?> _ = timer.scheduleWithFixedDelay(update, 1, 1, TimeUnit.SECONDS);
    }

    private void update(RaftMeters meters, ShardMeters ofShards, AtomicLong secondsUntilShards) {
        if (secondsUntilShards.decrementAndGet() <= 0) {
            ofShards.update(node.nodes()).toCompletableFuture().join();
            secondsUntilShards.set(node.shards().views().count() / SHARDS_A_SECOND);
        }
        Optional<Status> status = node.status();
        status.ifPresentOrElse(meters::show, meters::showNothing);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
