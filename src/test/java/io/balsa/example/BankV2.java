package io.balsa.example;

import io.balsa.example.Bank.Accounts;
import io.balsa.example.Bank.Transfer;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.NextVersion;
import java.util.HashSet;
import java.util.Set;

public final class BankV2 extends NextVersion<BankV2.State> {
    public record Freeze(String account) implements Command<Void> {}

    public record State(Accounts accounts, Set<String> frozen) {
        State with(Accounts next) {
            return new State(next, frozen);
        }
    }

    public BankV2() {
        super(new Bank(), accounts -> new State(accounts, Set.of()), State::accounts, State::with);
    }

    @Override
    protected Handlers<State> handlers() {
        return newHandlers().onCommand(Transfer.class, BankV2::transfer).onCommand(Freeze.class, BankV2::freezeAccount);
    }

    private static Effect<State, Boolean> transfer(State state, Transfer transfer) {
        if (state.frozen().contains(transfer.from())) {
            return Effect.reply(false);
        }
        return Bank.transfer(state.accounts(), transfer).mapState(state::with);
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
