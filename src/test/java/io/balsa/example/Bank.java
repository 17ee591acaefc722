package io.balsa.example;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.TypedMachine;
import java.util.HashMap;
import java.util.Map;

public final class Bank extends TypedMachine<Bank.Accounts> {
    public sealed interface Request {}

    public record Transfer(String from, String to, long amount) implements Request, Command<Boolean> {}

    public record Balance(String account) implements Request, Query<Long> {}

    public record Accounts(Map<String, Long> balances) {}

    @Override
    protected Accounts emptyState() {
        return new Accounts(Map.of("ann", 600L, "bob", 400L));
    }

    @Override
    protected Handlers<Accounts> handlers() {
        return newHandlers()
                .onCommand(Transfer.class, Bank::transfer)
                .onQuery(Balance.class, (state, query) -> state.balances().getOrDefault(query.account(), 0L));
    }

    static Effect<Accounts, Boolean> transfer(Accounts state, Transfer transfer) {
        Map<String, Long> next = new HashMap<>(state.balances());
        boolean covered = transfer.amount() > 0 && next.merge(transfer.from(), -transfer.amount(), Long::sum) >= 0;
        next.merge(transfer.to(), transfer.amount(), Long::sum);
        return covered ? Effect.persist(new Accounts(next)).thenReply(true) : Effect.reply(false);
    }

    /** All money in the bank, which no transfer changes. */
    public long total() {
        return state().balances().values().stream().mapToLong(Long::longValue).sum();
    }
}
