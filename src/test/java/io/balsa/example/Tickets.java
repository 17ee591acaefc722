package io.balsa.example;

import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;

/** The state machine of the README. */
// begin machine
public final class Tickets extends TypedMachine<Tickets.Stock> {
    public record Stock(int left) {}

    public record Buy(int count) implements Command<Boolean> {}

    @Override
    protected Stock emptyState() {
        return new Stock(100);
    }

    @Override
    protected Handlers<Stock> handlers() {
        return newHandlers().onCommand(Buy.class, Tickets::buy);
    }

    private static Effect<Stock, Boolean> buy(Stock stock, Buy buy) {
        if (buy.count() < 1 || buy.count() > stock.left()) {
            return Effect.reply(false);
        }
        return Effect.persist(new Stock(stock.left() - buy.count())).thenReply(true);
    }
}
// end machine
