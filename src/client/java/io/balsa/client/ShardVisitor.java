package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import io.balsa.protocol.AdminQuestion;
import io.balsa.protocol.reply.AdminReply;
import io.balsa.protocol.reply.AdminReply.ShardList;
import io.balsa.protocol.reply.AdminReply.Status;
import io.balsa.protocol.reply.Alarm;
import io.balsa.protocol.reply.ShardStatus;
import io.balsa.threads.Waits;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Visits the shards of a cluster through a client of its main group, and labels each result with its shard. Every tool
 * that covers all groups uses it. A group without shards is asked nothing.
 *
 * @param answers of the main group
 */
@InternalApi
public record ShardVisitor(GroupAccess main, GroupAnswers answers) {
    /** A tool may visit a hundred shards in turn, so it hardly waits for a node that no other hears. */
    private static final Survey.Timeouts TIMEOUTS = new Survey.Timeouts(Duration.ofMillis(100), Duration.ofSeconds(4));

    /**
     * @param replicas how many it should have
     * @param addresses of its nodes and its leader, by their ids. Their answers name any others
     */
    public record Shard(
            int replicas, ShardSet set, ShardStatus status, SortedMap<String, String> addresses, GroupAccess access) {
        public String group() {
            return status.group();
        }
    }

    /** Each visited shard is in one of the two maps, in the order of the shards. A failure names its shard. */
    public record Results<T>(Map<String, T> done, Map<String, RuntimeException> failed) {}

    /** Asks the leader of the main group, or else the member with the newest log. */
    public CompletionStage<ShardList> list() {
        int count = answers.shardSets().stream().mapToInt(ShardSet::count).sum();
        if (count == 0) {
            return CompletableFuture.completedFuture(new ShardList(0, List.of(), List.of(), false));
        }
        Status source = Survey.leads(answers.newest())
                ? answers.newest()
                : answers.byAddress().values().stream()
                        .reduce((one, other) -> one.last().isAtLeastAsUpToDateAs(other.last()) ? one : other)
                        .orElseThrow();
        return main.nodes()
                .ask(answers.addressOf(source), AdminQuestion.Plain.SHARDS, AdminReply.class)
                .thenApply(reply -> {
                    // A part must not pass for the whole, as when a recovered main group has forgotten a set.
                    if (reply instanceof ShardList list && list.shards().size() >= count) {
                        return list;
                    }
                    throw AdminFailure.unavailable(
                            "the main group does not know where all shards are; its leader's log says why");
                });
    }

    /** Visits some shards at the same time. Fails only if they cannot be listed. */
    public <T> CompletionStage<Results<T>> atOnce(
            Predicate<ShardStatus> which, Function<Shard, CompletionStage<T>> visit) {
        return shards(which).thenCompose(shards -> {
            Map<String, CompletionStage<T>> begun = new HashMap<>();
            shards.forEach(shard -> begun.put(shard.group(), visit.apply(shard)));
            return collect(shards, shard -> begun.get(shard.group()));
        });
    }

    /** Visits all shards, one after the other. Fails only if they cannot be listed. */
    public <T> CompletionStage<Results<T>> inTurn(Function<Shard, CompletionStage<T>> visit) {
        return shards(any -> true).thenCompose(shards -> collect(shards, visit));
    }

    private static <T> CompletionStage<Results<T>> collect(
            List<Shard> shards, Function<Shard, CompletionStage<T>> visit) {
        Results<T> results = new Results<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        CompletionStage<Results<T>> all = CompletableFuture.completedFuture(results);
        for (Shard shard : shards) {
            all = all.thenCompose(before -> visit.apply(shard)).handle((result, failure) -> {
                if (failure == null) {
                    results.done().put(shard.group(), result);
                } else {
                    results.failed().put(shard.group(), AdminFailure.in(shard.group(), Waits.causeOf(failure)));
                }
                return results;
            });
        }
        return all;
    }

    public CompletionStage<List<Shard>> shards(Predicate<ShardStatus> which) {
        return list().thenApply(list ->
                list.shards().stream().filter(which).map(this::shard).toList());
    }

    private Shard shard(ShardStatus status) {
        NavigableMap<String, String> addresses = new TreeMap<>();
        Stream.concat(status.nodes().stream(), status.leader().stream())
                .flatMap(id -> answers.member(id).stream())
                .forEach(member -> addresses.put(member.node(), member.address()));
        Map<String, String> answering = answers.answering();
        addresses.replaceAll(answering::getOrDefault);
        NodeAdmin nodes = main.nodes().ofShard(status.group());
        ShardSet set = answers.shardSets().stream()
                .filter(one -> one.groups().contains(status.group()))
                .findFirst()
                .orElseThrow(() -> AdminFailure.unavailable("a set of shards has just been placed"));
        Supplier<CompletionStage<Map<String, Status>>> survey = () -> addresses.isEmpty()
                ? CompletableFuture.failedFuture(new UnavailableException("none of its nodes is a member"))
                : Survey.take(nodes::status, addresses.values(), TIMEOUTS, main.timers());
        return new Shard(
                replicasOf(set), set, status, addresses, new GroupAccess(nodes, survey, main.timeout(), main.timers()));
    }

    /** Only a development cluster has fewer nodes than replicas without an alarm. */
    private int replicasOf(ShardSet set) {
        Status newest = answers.newest();
        boolean hasNoAlarm = newest.alarms().stream().map(Alarm::name).noneMatch(Alarm.SHARD_PLACEMENT::equals);
        return hasNoAlarm ? Math.min(set.replicas(), newest.peers().size()) : set.replicas();
    }
}
