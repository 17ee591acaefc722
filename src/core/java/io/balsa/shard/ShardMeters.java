package io.balsa.shard;

import io.balsa.InternalApi;
import io.balsa.client.NodeAdmin;
import io.balsa.monitor.RaftMeters;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.threads.TimerThread;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.search.Search;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps {@link RaftMeters} in a registry for each shard that runs here, with the shard as their label {@code
 * group}.
 */
@InternalApi
public final class ShardMeters {
    /** A shard that hangs must not take the metrics of the others away. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    private final LocalShards shards;
    private final MeterRegistry registry;
    private final Map<String, Registered> registered = new HashMap<>();

    private record Registered(LocalShard shard, RaftMeters meters) {}

    public ShardMeters(LocalShards shards, MeterRegistry registry) {
        this.shards = shards;
        this.registry = registry;
        if (!shards.declared().machines().isEmpty()) {
            Gauge.builder("raft.shards.leaderless", () -> shards.leaderless().size())
                    .description("Shards of the whole cluster of which the node knows no leader")
                    .tags(tagsOf(shards.settings().group()))
                    .register(registry);
            Gauge.builder(
                            "raft.shards.underplaced",
                            () -> shards.map().underplaced(shards.declared()).size())
                    .description("Shards that have fewer voters than their set has replicas")
                    .tags(tagsOf(shards.settings().group()))
                    .register(registry);
        }
    }

    /** Asks the shards for their status, and gives its values to the gauges. The stage does not fail. */
    public CompletionStage<Void> update(NodeAdmin nodes) {
        Map<String, AdminReply.Status> answers = new ConcurrentHashMap<>();
        CompletableFuture<?>[] asked = shards.running().keySet().stream()
                .map(group -> nodes.ofShard(group)
                        .status(shards.settings().address())
                        .thenAccept(status -> answers.put(group, status))
                        .exceptionally(silent -> null)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        return TimerThread.completeAfter(CompletableFuture.allOf(asked), null, LONGEST_WAIT)
                .thenRun(() -> show(answers));
    }

    private synchronized void show(Map<String, AdminReply.Status> answers) {
        Map<String, LocalShard> running = Map.copyOf(shards.running());
        for (String group : List.copyOf(registered.keySet())) {
            if (!registered.get(group).shard().equals(running.get(group))) {
                registered.remove(group);
                Search.in(registry)
                        .name(name -> name.startsWith("raft."))
                        .tags(tagsOf(group))
                        .meters()
                        .forEach(registry::remove);
            }
        }
        running.forEach((group, shard) -> {
            RaftMeters meters = registered
                    .computeIfAbsent(group, first -> register(group, shard))
                    .meters();
            Optional.ofNullable(answers.get(group)).ifPresentOrElse(meters::show, meters::showNothing);
        });
    }

    private Registered register(String group, LocalShard shard) {
        RaftMeters meters = new RaftMeters(registry, tagsOf(group), shard.events(), shard::isFull);
        meters.measures(shard.view().measures());
        return new Registered(shard, meters);
    }

    private Tags tagsOf(String group) {
        return Tags.of("cluster", shards.settings().clusterId(), "group", group);
    }
}
