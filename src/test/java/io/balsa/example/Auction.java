package io.balsa.example;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.typed.Command;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.TypedMachine;
import java.time.Instant;

public final class Auction extends TypedMachine<Auction.Lot> {
    public record Open(Instant end) implements Command<Void> {}

    public record Bid(long amount) implements Command<Boolean> {}

    public record Sold(long amount) {}

    record End() {}

    public record Lot(Instant end, long highest) {}

    @Override
    protected Lot emptyState() {
        return new Lot(Instant.EPOCH, 0);
    }

    @Override
    protected Handlers<Lot> handlers() {
        return newHandlers()
                .onCommand(Open.class, Auction::open)
                .onCommand(Bid.class, Auction::bid)
                .onTimer(End.class, (lot, end) -> Effect.persist(lot).thenEmit(new Sold(lot.highest)))
                .emits(Sold.class);
    }

    private static Effect<Lot, Void> open(Lot lot, Open open) {
        return Effect.persist(new Lot(open.end, 0)).thenStartTimer("end", new End(), open.end);
    }

    private static Effect<Lot, Boolean> bid(Lot lot, Bid bid, Origin origin, Instant date) {
        boolean wins = date.isBefore(lot.end) && bid.amount > lot.highest;
        return wins ? Effect.persist(new Lot(lot.end, bid.amount)).thenReply(true) : Effect.reply(false);
    }
}
