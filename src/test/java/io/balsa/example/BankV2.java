package io.balsa.example;

import io.balsa.example.Bank.Accounts;
import io.balsa.example.Bank.Balance;
import io.balsa.example.Bank.Transfer;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;
import java.util.HashSet;
import java.util.Set;

public final class BankV2 extends TypedMachine<BankV2.State> {
    public record Freeze(String account) implements Command<Void> {}

    public record State(Accounts accounts, Set<String> frozen) {}

    @Override
    protected State emptyState() {
        return new State(new Bank().state(), Set.of());
    }

    @Override
    protected Handlers<State> handlers() {
        return newHandlers()
                .after(new Bank(), accounts -> new State(accounts, Set.of()))
                .onCommand(Transfer.class, BankV2::transfer)
                .onCommand(Freeze.class, BankV2::freezeAccount)
                .onQuery(
                        Balance.class,
                        (state, query) -> state.accounts().balances().getOrDefault(query.account(), 0L));
    }

    private static Effect<State, Boolean> transfer(State state, Transfer transfer) {
        if (state.frozen().contains(transfer.from())) {
            return Effect.reply(false);
        }
        Effect<Accounts, Boolean> asBefore = Bank.transfer(state.accounts(), transfer);
        Accounts next = asBefore.nextState().orElse(state.accounts());
        return Effect.persist(new State(next, state.frozen())).thenReply(asBefore.replied());
    }

    private static Effect<State, Void> freezeAccount(State state, Freeze freeze) {
        Set<String> frozen = new HashSet<>(state.frozen());
        frozen.add(freeze.account());
        return Effect.persist(new State(state.accounts(), frozen));
    }

    /** All money in the bank, which no transfer changes. */
    public long total() {
        return state().accounts().balances().values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
