package io.balsa.example;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.RoutingKey;
import io.balsa.typed.TypedMachine;
import java.util.Map;
import java.util.TreeMap;

/** The balances of the wallets in one shard. */
public final class Wallets extends TypedMachine<Wallets.State> {
    public record State(Map<String, Long> balances) {}

    public record Deposit(@RoutingKey String wallet, long cents) implements Command<Long> {}

    public record Balance(@RoutingKey String wallet) implements Query<Long> {}

    public record Total() implements Query<Long> {}

    public record Deposited(String wallet, long cents, long balance) {}

    @Override
    protected State emptyState() {
        return new State(Map.of());
    }

    @Override
    protected Handlers<State> handlers() {
        return newHandlers()
                .onCommand(Deposit.class, Wallets::deposit)
                .emits(Deposited.class)
                .onQuery(Balance.class, (state, query) -> state.balances().getOrDefault(query.wallet(), 0L))
                .onQuery(
                        Total.class,
                        (state, query) -> state.balances().values().stream().reduce(0L, Long::sum));
    }

    private static Effect<State, Long> deposit(State state, Deposit deposit) {
        Map<String, Long> balances = new TreeMap<>(state.balances());
        long balance = balances.merge(deposit.wallet(), deposit.cents(), Long::sum);
        return Effect.persist(new State(balances))
                .thenEmit(new Deposited(deposit.wallet(), deposit.cents(), balance))
                .thenReply(balance);
    }
}
