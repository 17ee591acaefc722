package io.balsa.client;

import io.balsa.InternalApi;
import io.balsa.model.ShardSet;
import io.balsa.threads.Waits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One object for each shard of a set, such as its client. A single group counts as a set of one that has all keys, so
 * the same code serves both.
 *
 * @param set empty for a single group
 * @param all in the order of the shards
 */
@InternalApi
public record PerShard<T>(Optional<ShardSet> set, List<T> all) {
    public static <T> PerShard<T> single(T only) {
        return new PerShard<>(Optional.empty(), List.of(only));
    }

    /** @param create gets the name of each shard's group */
    public static <T> PerShard<T> of(ShardSet set, Function<String, T> create) {
        return new PerShard<>(
                Optional.of(set), set.groups().stream().map(create).toList());
    }

    public int count() {
        return all.size();
    }

    public T get(int shard) {
        return all.get(shard);
    }

    /** Returns the name of a shard's group. Only a set has them. */
    public String group(int shard) {
        return set.orElseThrow().group(shard);
    }

    /** Returns the number of the shard that has a key of the store, or a lock. */
    public int shardOfName(byte[] name) {
        return set.isEmpty() ? 0 : set.get().shardOf(ShardSet.routingKeyOf(name));
    }

    public T ofName(byte[] name) {
        return get(shardOfName(name));
    }

    /** Returns the shards that may have names with a prefix. That is only one if the prefix has a whole tag. */
    public PerShard<T> ofPrefix(byte[] prefix) {
        return ShardSet.tagIn(prefix).isPresent() ? single(ofName(prefix)) : this;
    }

    public <R> PerShard<R> map(Function<T, R> function) {
        return new PerShard<>(set, all.stream().map(function).toList());
    }

    /** Does the same for a function that also needs the number of the shard. */
    public <R> PerShard<R> map(BiFunction<Integer, T, R> function) {
        return new PerShard<>(
                set,
                IntStream.range(0, count())
                        .mapToObj(shard -> function.apply(shard, get(shard)))
                        .toList());
    }

    /** Asks all shards at once. If one fails, the whole fails and names it, so that a part never passes for all. */
    public <R> CompletionStage<List<R>> askAll(Function<T, CompletionStage<R>> request) {
        return askEach((shard, own) -> request.apply(own));
    }

    /** Does {@link #askAll} for a request that also needs the number of the shard. */
    public <R> CompletionStage<List<R>> askEach(BiFunction<Integer, T, CompletionStage<R>> request) {
        List<CompletableFuture<R>> asked = map((shard, own) -> request.apply(shard, own)
                        .exceptionally(failure -> {
                            throw naming(shard, failure);
                        })
                        .toCompletableFuture())
                .all();
        // A stage that depends on one of the client's detects a callback that waits for it.
        return asked.get(0)
                .runAfterBoth(CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new)), () -> {})
                .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
    }

    /** Does {@link #askEach} for a change that may be repeated. When a shard is down, the others may have made it. */
    public <R> CompletionStage<List<R>> changeEach(BiFunction<Integer, T, CompletionStage<R>> change) {
        return askEach(change).exceptionally(failure -> {
            Throwable cause = Waits.causeOf(failure);
            throw count() > 1 && cause instanceof UnavailableException
                    ? new OutcomeUnknownException(cause.getMessage() + "; other shards may have done it, so repeat it")
                    : new CompletionException(cause);
        });
    }

    /** Does {@link #askAll} for something that must not stay in some shards if it fails in another. */
    public <R> CompletionStage<List<R>> openAll(Function<T, CompletionStage<R>> open, BiConsumer<T, R> close) {
        PerShard<CompletionStage<R>> opening = map(open);
        return opening.askAll(stage -> stage).whenComplete((opened, failure) -> {
            if (failure != null) {
                IntStream.range(0, count())
                        .forEach(shard -> opening.get(shard).thenAccept(own -> close.accept(get(shard), own)));
            }
        });
    }

    /** Returns a failure of the same kind that names its shard. */
    public RuntimeException naming(int shard, Throwable failure) {
        Throwable cause = Waits.causeOf(failure);
        String message =
                set.map(known -> "the shard " + known.group(shard) + ": ").orElse("") + cause.getMessage();
        if (cause instanceof UnavailableException) {
            return new UnavailableException(message);
        } else if (cause instanceof RefusedException refused) {
            return new RefusedException(refused.refusal(), message);
        }
        return cause.getClass() == OutcomeUnknownException.class
                ? new OutcomeUnknownException(message)
                : new CompletionException(cause);
    }
}
