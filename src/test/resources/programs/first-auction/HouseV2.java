package auction;

import auction.House.*;
import auction.House.Lots;
import io.balsa.typed.*;
import java.time.Duration;
import java.util.*;

/** Version 2: {@code Open} gets a price that buys at once, and {@code Closed} says whether it was paid. */
public final class HouseV2 extends TypedMachine<HouseV2.State> {
    public record Open(String id, String item, Duration runsFor, Duration extension, Optional<Long> buyNow) implements Command<Boolean> {}

    public sealed interface News {}
    public record Opened(String id, String item) implements News {}
    public record Raised(String id, String bidder, long amount) implements News {}
    public record Closed(String id, Optional<String> winner, long price, Optional<Boolean> boughtNow) implements News {}

    public record State(Lots house, SortedMap<String, Long> buyNow) {
        State with(Lots next) { return new State(next, buyNow); }
    }

    @Override protected State emptyState() { return new State(new House().state(), new TreeMap<>()); }

    @Override protected Handlers<State> handlers() {
        return newHandlers()
                .after(new House(), lots -> new State(lots, new TreeMap<>()))
                .onCommand(Open.class, HouseV2::open)
                .onCommand(Bid.class, HouseV2::bid)
                .onCommand(AwaitResult.class, (s, wait) -> House.awaitResult(s.house, wait).mapState(s::with))
                .onCommand(Attend.class, (s, attend, origin) -> House.attend(s.house, attend, origin).mapState(s::with))
                .onSessionEnded(Attend.class, (s, origin) -> House.left(s.house, origin).mapState(s::with))
                .onTimer(Deadline.class, (s, deadline) -> close(s, s.house.lots().get(deadline.id()), false))
                .emits(News.class)
                .onQuery(Get.class, (s, get) -> House.get(s.house, get))
                .readyWhen(Get.class, (s, get) -> House.isOver(s.house, get))
                .onQuery(ListOpen.class, (s, page) -> House.listOpen(s.house, page))
                .onQuery(Present.class, (s, query) -> House.present(s.house, query))
                .sized(s -> s.house.bytes(), command -> command instanceof Open);
    }

    // mapState would keep the events of version 1, which this version may not emit. So these two build their effects again.
    static Effect<State, Boolean> open(State s, Open open, Origin origin) {
        Optional<Lots> next = House.open(s.house, new House.Open(open.id, open.item, open.runsFor, open.extension), origin).nextState();
        if (next.isEmpty()) return Effect.reply(false);
        return Effect.persist(new State(next.get(), open.buyNow.map(price -> House.plus(s.buyNow, open.id, price)).orElse(s.buyNow)))
                .thenStartTimer(open.id, new Deadline(open.id), open.runsFor)
                .thenEmit(new Opened(open.id, open.item))
                .thenReply(true);
    }

    static Effect<State, Answer> bid(State s, Bid bid, Origin origin) {
        Effect<Lots, Answer> asBefore = House.bid(s.house, bid, origin);
        if (!(asBefore.replied() instanceof Leading leading)) return Effect.reply(asBefore.replied());
        if (s.buyNow.containsKey(bid.id()) && bid.amount() >= s.buyNow.get(bid.id())) {
            return close(s, s.house.lots().get(bid.id()).ledBy(bid), true).thenCancelTimer(bid.id()).thenReply(new Leading(Duration.ZERO));
        }
        return Effect.persist(s.with(asBefore.nextState().orElseThrow()))
                .thenStartTimer(bid.id(), new Deadline(bid.id()), leading.left())
                .thenEmit(new Raised(bid.id(), bid.bidder(), bid.amount()))
                .thenReply(leading);
    }

    static Effect<State, Void> close(State s, Lot lot, boolean boughtNow) {
        return Effect.persist(s.with(s.house.with(lot.close())))
                .thenEmit(new Closed(lot.id(), lot.leader(), lot.price(), Optional.of(boughtNow)))
                .thenUnstash(lot.id());
    }
}
