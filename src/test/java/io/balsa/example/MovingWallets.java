package io.balsa.example;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import io.balsa.typed.Query;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Version 2 of the wallets, for both the old and the new place. */
public final class MovingWallets extends NextVersion<Wallets.State> {
    public record Wallet(@RoutingKey String name, long balance) {}

    public record First(int count) implements Query<List<Wallet>> {}

    public record Adopt(@RoutingKey Wallet wallet) implements Command<Boolean> {}

    public record Forget(@RoutingKey Wallet wallet) implements Command<Boolean> {}

    public MovingWallets() {
        super(new Wallets(), state -> state, state -> state, (before, state) -> state);
    }

    @Override
    protected Handlers<Wallets.State> handlers() {
        return newHandlers()
                .onQuery(
                        First.class,
                        (state, first) -> state.balances().entrySet().stream()
                                .limit(first.count())
                                .map(entry -> new Wallet(entry.getKey(), entry.getValue()))
                                .toList())
                .onCommand(Adopt.class, (state, adopt) -> {
                    Map<String, Long> next = new TreeMap<>(state.balances());
                    long balance = next.computeIfAbsent(
                            adopt.wallet().name(), absent -> adopt.wallet().balance());
                    return Effect.persist(new Wallets.State(next))
                            .thenReply(balance == adopt.wallet().balance());
                })
                .onCommand(Forget.class, (state, forget) -> {
                    Map<String, Long> next = new TreeMap<>(state.balances());
                    boolean unchanged =
                            next.remove(forget.wallet().name(), forget.wallet().balance());
                    return Effect.persist(new Wallets.State(next)).thenReply(unchanged);
                });
    }

    /** Moves up to 100 wallets of each shard, and returns false if none was left. After a failure, call it again. */
    public static boolean moveSome(TypedClient from, TypedClient to) {
        List<Wallet> some = join(from.readAll(new First(100))).stream()
                .flatMap(List::stream)
                .toList();
        for (Wallet wallet : some) {
            if (!join(to.submit(new Adopt(wallet))) || !join(from.submit(new Forget(wallet)))) {
                throw new IllegalStateException(wallet.name() + " was written during the move: compare both copies");
            }
        }
        return !some.isEmpty();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
