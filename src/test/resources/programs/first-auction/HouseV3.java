package auction;

import auction.House.*;
import auction.HouseV2.State;
import auction.House.Lots;
import io.balsa.typed.*;
import java.time.Duration;
import java.util.*;

/** Version 3 has no new rule of auctions. It only lets {@link Mover} carry them to another group. */
public final class HouseV3 extends TypedMachine<HouseV3.Moving> {
    /** Closes this group for new auctions, takes some out of service, and returns all that are packed. */
    public record Pack(int limit) implements Command<List<Parcel>> {}
    public record Adopt(Parcel parcel) implements Command<Void> {}
    public record Forget(List<String> ids) implements Command<Void> {}

    /** Each group has a log time of its own, so a parcel has the time that is left. */
    public record Parcel(Lot lot, Optional<Long> buyNow, Duration left) {}

    public record Moving(State live, SortedMap<String, Parcel> packed, boolean retired) {
        Moving with(State next) { return new Moving(next, packed, retired); }
        Moving withLots(Lots next) { return with(live.with(next)); }
        Lots lots() { return live.house(); }
    }

    @Override protected Moving emptyState() { return new Moving(new HouseV2().state(), new TreeMap<>(), false); }

    @Override protected Handlers<Moving> handlers() {
        return newHandlers()
                .after(new HouseV2(), state -> new Moving(state, new TreeMap<>(), false))
                .onCommand(Pack.class, HouseV3::pack)
                .onCommand(Adopt.class, HouseV3::adopt)
                .onCommand(Forget.class, HouseV3::forget)
                .onCommand(HouseV2.Open.class, (s, open, origin) -> s.retired ? Effect.reply(false) : HouseV2.open(s.live, open, origin).mapState(s::with))
                .onCommand(Bid.class, (s, bid, origin) -> HouseV2.bid(s.live, bid, origin).mapState(s::with))
                .onCommand(AwaitResult.class, (s, wait) -> House.awaitResult(s.lots(), wait).mapState(s::withLots))
                .onCommand(Attend.class, (s, attend, origin) -> House.attend(s.lots(), attend, origin).mapState(s::withLots))
                .onSessionEnded(Attend.class, (s, origin) -> House.left(s.lots(), origin).mapState(s::withLots))
                .onTimer(Deadline.class, (s, deadline) -> HouseV2.close(s.live, s.lots().lots().get(deadline.id()), false).mapState(s::with))
                .emits(HouseV2.News.class)
                .onQuery(Get.class, (s, get) -> House.get(s.lots(), get))
                .readyWhen(Get.class, (s, get) -> House.isOver(s.lots(), get))
                .onQuery(ListOpen.class, (s, page) -> House.listOpen(s.lots(), page))
                .onQuery(Present.class, (s, query) -> House.present(s.lots(), query))
                .sized(s -> s.lots().bytes() + 1000L * s.packed.size(), command -> command instanceof HouseV2.Open || command instanceof Adopt);
    }

    static Effect<Moving, List<Parcel>> pack(Moving s, Pack pack, Origin origin) {
        var lots = new TreeMap<>(s.lots().lots());
        var buyNow = new TreeMap<>(s.live.buyNow());
        var packed = new TreeMap<>(s.packed);
        while (packed.size() < pack.limit && !lots.isEmpty()) {
            Lot lot = lots.pollFirstEntry().getValue();
            Duration left = Duration.ofMillis(Math.max(0, lot.endsAt() - origin.time()));
            packed.put(lot.id(), new Parcel(lot, Optional.ofNullable(buyNow.remove(lot.id())), left));
        }
        Effect<Moving, Void> effect = Effect.persist(new Moving(new State(new Lots(lots, s.lots().present()), buyNow), packed, true));
        for (String id : packed.keySet()) effect = effect.thenCancelTimer(id).thenUnstash(id); // waiters must ask again elsewhere
        return effect.thenReply(List.copyOf(packed.values()));
    }

    static Effect<Moving, Void> adopt(Moving s, Adopt adopt, Origin origin) {
        Parcel parcel = adopt.parcel;
        Lot lot = parcel.lot.endingAt(origin.time() + parcel.left.toMillis());
        if (s.lots().lots().containsKey(lot.id())) return Effect.none(); // a mover that has crashed sends it again
        var buyNow = parcel.buyNow.map(price -> House.plus(s.live.buyNow(), lot.id(), price)).orElse(s.live.buyNow());
        Effect<Moving, Void> effect = Effect.persist(s.with(new State(s.lots().with(lot), buyNow)));
        return lot.closed() ? effect : effect.thenStartTimer(lot.id(), new Deadline(lot.id()), parcel.left);
    }

    static Effect<Moving, Void> forget(Moving s, Forget forget) {
        var packed = new TreeMap<>(s.packed);
        forget.ids.forEach(packed::remove);
        return Effect.persist(new Moving(s.live, packed, s.retired));
    }
}
