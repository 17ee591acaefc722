package io.balsa.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The sessions that follow a {@link KeptSession} into the shards that it uses. They all end together. Thread-safe. */
final class ShardSessions {
    private final KeptSession main;
    private final Duration timeToLive;
    private final Map<String, Deferred<KeptSession>> byShard = new ConcurrentHashMap<>();
    private final List<KeptSession> opened = new CopyOnWriteArrayList<>();

    ShardSessions(KeptSession main, Duration timeToLive) {
        this.main = main;
        this.timeToLive = timeToLive;
    }

    Deferred<KeptSession> in(Connection shard) {
        return byShard.computeIfAbsent(
                shard.runtime().shard().orElseThrow(),
                group -> new Deferred<>(
                        shard, () -> KeptSession.open(shard, timeToLive).thenApply(own -> link(group, own))));
    }

    private KeptSession link(String group, KeptSession own) {
        opened.add(own);
        main.addListener(own::abandon);
        own.addListener(why -> main.abandon("in the shard " + group + ", " + why));
        return own;
    }

    boolean areAlive() {
        return opened.isEmpty() || opened.stream().allMatch(KeptSession::isAlive);
    }

    CompletableFuture<Void> closeInCluster() {
        return KeptSession.closeInCluster(opened);
    }
}
