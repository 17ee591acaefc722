package io.balsa.testkit;

import io.balsa.machine.SessionMachine.Origin;
import io.balsa.store.Store;
import io.balsa.typed.Command;
import io.balsa.typed.DiskHandlers;
import io.balsa.typed.Effect;
import io.balsa.typed.Handlers;
import io.balsa.typed.Query;
import io.balsa.typed.Table;
import io.balsa.typed.TypedDiskMachine;
import io.balsa.typed.TypedMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A machine that uses every effect, with the same rules on the heap and on disk. It counts items on shelves. Version 1
 * knows only {@link Put} and has no effect, version 2 has them all, and version 3 has another record for its timers.
 */
public final class Depot {
    static final List<String> SHELVES = List.of("a", "b", "c");

    /** The reply to a command that has waited in vain. */
    static final long NOTHING = -1;

    /** Adds an item, and returns how many there are. */
    record Put(String shelf) implements Command<Long> {}

    /** Waits for an item, and returns its own index. When its session ends, an item comes back to the first shelf. */
    record Take(String shelf, long waitMillis) implements Command<Long> {}

    /** Does the same unwatched. While it waits, it wakes others, and changes its queue and its last reply. */
    record Roam(String shelf, long waitMillis) implements Command<Long> {}

    /** Starts the timer of a shelf, which adds an item, cancels the timer of another shelf, and starts itself again. */
    record Order(String shelf, long delayMillis, int repeats, String cancels) implements Command<Void> {}

    /** Starts that timer for a date. */
    record Book(Order order) implements Command<Void> {}

    record Cancel(String shelf) implements Command<Void> {}

    /** Waits until the shelf has an item. */
    record Stock(String shelf) implements Query<Long> {}

    record Delivery(Order order) {}

    record Express(Order order) {}

    sealed interface News {}

    record Stocked(String shelf, String by, long time) implements News {}

    record Taken(String shelf, long index) implements News {}

    record Counts(Map<String, Long> items) {}

    private Depot() {}

    /** More items are wanted than come, so that commands wait. Some timers repeat for ever. */
    public static Command<?> command(RandomGenerator random) {
        return switch (random.nextInt(11)) {
            case 0 -> new Put(shelf(random));
            case 1 -> new Cancel(shelf(random));
            case 2, 3 -> new Order(shelf(random), millis(random), random.nextInt(-1, 3), shelf(random));
            case 10 -> new Book(new Order(shelf(random), millis(random), 0, shelf(random)));
            case 4, 5 -> new Roam(shelf(random), millis(random));
            default -> new Take(shelf(random), millis(random));
        };
    }

    public static Query<?> query(RandomGenerator random) {
        return new Stock(shelf(random));
    }

    private static String shelf(RandomGenerator random) {
        return SHELVES.get(random.nextInt(SHELVES.size()));
    }

    /** Few values, so that timers and waits are due together. */
    private static long millis(RandomGenerator random) {
        return List.of(0, 30, 30, 100, 100, 1000, 100_000).get(random.nextInt(7));
    }

    /** The state during one call of a handler. */
    private interface Shelves<S> {
        long count(String shelf);

        /** Returns the beginning of the effect. */
        Effect<S, Void> set(String shelf, long count);
    }

    private static <S> Effect<S, Void> add(Shelves<S> shelves, String shelf, String by, Origin origin) {
        return shelves.set(shelf, shelves.count(shelf) + 1)
                .thenEmit(new Stocked(shelf, by, origin.time()))
                .thenUnstash(shelf);
    }

    private static <S> Effect<S, Long> put(Shelves<S> shelves, Put put, Origin origin, int version) {
        long count = shelves.count(put.shelf()) + 1;
        return (version == 1 ? shelves.set(put.shelf(), count) : add(shelves, put.shelf(), "put", origin))
                .thenReply(count);
    }

    private static <S> Effect<S, Long> take(Shelves<S> shelves, Take take, Origin origin) {
        if (shelves.count(take.shelf()) == 0) {
            return Effect.stash(take.shelf(), Duration.ofMillis(take.waitMillis()), NOTHING);
        }
        return shelves.set(take.shelf(), shelves.count(take.shelf()) - 1)
                .thenEmit(new Taken(take.shelf(), origin.index()))
                .thenReply(origin.index());
    }

    private static <S> Effect<S, Long> roam(Shelves<S> shelves, Roam roam, Origin origin) {
        if (shelves.count(roam.shelf()) > 0) {
            return take(shelves, new Take(roam.shelf(), 0), origin);
        }
        String queue = SHELVES.get((int) (origin.time() % SHELVES.size()));
        return Effect.<S>none()
                .thenUnstash(roam.shelf())
                .thenStash(queue, Duration.ofMillis(roam.waitMillis()), -origin.time());
    }

    private static <S> Effect<S, Void> order(Effect<S, Void> before, Order order, int version) {
        Object timer = version == 2 ? new Delivery(order) : new Express(order);
        return before.thenStartTimer(order.shelf(), timer, Duration.ofMillis(order.delayMillis()));
    }

    private static <S> Effect<S, Void> book(Book book, Instant date, int version) {
        Order order = book.order();
        Object timer = version == 2 ? new Delivery(order) : new Express(order);
        return Effect.<S>none().thenStartTimer(order.shelf(), timer, date.plusMillis(order.delayMillis()));
    }

    private static <S> Effect<S, Void> deliver(Shelves<S> shelves, Order order, Origin origin, int version) {
        Effect<S, Void> done = add(shelves, order.shelf(), version == 2 ? "delivery" : "express", origin)
                .thenCancelTimer(order.cancels());
        Order next = new Order(order.shelf(), order.delayMillis(), order.repeats() - 1, order.cancels());
        return order.repeats() == 0 ? done : order(done, next, version);
    }

    public static final class OnHeap extends TypedMachine<Counts> {
        private final int version;

        public OnHeap(int version) {
            this.version = version;
        }

        private record InState(Counts state) implements Shelves<Counts> {
            @Override
            public long count(String shelf) {
                return state.items().getOrDefault(shelf, 0L);
            }

            @Override
            public Effect<Counts, Void> set(String shelf, long count) {
                Map<String, Long> items = new TreeMap<>(state.items());
                items.put(shelf, count);
                return Effect.persist(new Counts(items));
            }
        }

        @Override
        protected Counts emptyState() {
            return new Counts(Map.of());
        }

        @Override
        protected Handlers<Counts> handlers() {
            Handlers<Counts> first = newHandlers()
                    .onCommand(Put.class, (state, put, origin) -> put(new InState(state), put, origin, version))
                    .onQuery(Stock.class, (state, stock) -> new InState(state).count(stock.shelf()));
            return version == 1 ? first : withTimer(withEffects(first)).after(new OnHeap(version - 1), same -> same);
        }

        private Handlers<Counts> withEffects(Handlers<Counts> first) {
            return first.onCommand(Take.class, (state, take, origin) -> take(new InState(state), take, origin))
                    .onCommand(Roam.class, (state, roam, origin) -> roam(new InState(state), roam, origin))
                    .onCommand(Book.class, (state, book, origin, date) -> book(book, date, version))
                    .onCommand(Order.class, (state, order) -> order(Effect.<Counts>none(), order, version))
                    .onCommand(
                            Cancel.class, (state, of) -> Effect.<Counts>none().thenCancelTimer(of.shelf()))
                    .onSessionEnded(Take.class, (state, origin) -> add(new InState(state), "a", "session", origin))
                    .readyWhen(Stock.class, (state, stock) -> new InState(state).count(stock.shelf()) > 0)
                    .emits(News.class);
        }

        private Handlers<Counts> withTimer(Handlers<Counts> others) {
            if (version == 2) {
                return others.onTimer(
                        Delivery.class, (state, due, origin) -> deliver(new InState(state), due.order(), origin, 2));
            }
            return others.onTimer(
                            Express.class, (state, due, origin) -> deliver(new InState(state), due.order(), origin, 3))
                    .migrateTimers(Delivery.class, old -> new Express(old.order()));
        }
    }

    public static final class OnDisk extends TypedDiskMachine {
        private final Table<String, Long> items = table("items", String.class, Long.class);
        private final int version;

        public OnDisk(int version) {
            this.version = version;
        }

        private Shelves<Object> in(Store store) {
            return new Shelves<>() {
                @Override
                public long count(String shelf) {
                    return items.get(store, shelf).orElse(0L);
                }

                @Override
                public Effect<Object, Void> set(String shelf, long count) {
                    items.put(store, shelf, count);
                    return Effect.none();
                }
            };
        }

        @Override
        protected DiskHandlers handlers() {
            DiskHandlers first = newHandlers()
                    .onCommandWithEffect(Put.class, (store, put, origin) -> put(in(store), put, origin, version))
                    .onQuery(
                            Stock.class,
                            (view, stock) -> items.get(view, stock.shelf()).orElse(0L));
            return version == 1
                    ? first
                    : withTimer(withEffects(first)).after(new OnDisk(version - 1), (old, store) -> {});
        }

        private DiskHandlers withEffects(DiskHandlers first) {
            return first.onCommandWithEffect(Take.class, (store, take, origin) -> take(in(store), take, origin))
                    .onCommandWithEffect(Roam.class, (store, roam, origin) -> roam(in(store), roam, origin))
                    .onCommandWithEffect(Book.class, (store, book, origin, date) -> book(book, date, version))
                    .onCommandWithEffect(Order.class, (store, order, origin) -> order(Effect.none(), order, version))
                    .onCommandWithEffect(
                            Cancel.class, (store, of, origin) -> Effect.none().thenCancelTimer(of.shelf()))
                    .onSessionEnded(Take.class, (store, origin) -> add(in(store), "a", "session", origin))
                    .readyWhen(
                            Stock.class,
                            (view, stock) -> items.get(view, stock.shelf()).orElse(0L) > 0)
                    .emits(News.class);
        }

        private DiskHandlers withTimer(DiskHandlers others) {
            if (version == 2) {
                return others.onTimer(
                        Delivery.class, (store, due, origin) -> deliver(in(store), due.order(), origin, 2));
            }
            return others.onTimer(Express.class, (store, due, origin) -> deliver(in(store), due.order(), origin, 3))
                    .migrateTimers(Delivery.class, old -> new Express(old.order()));
        }
    }
}
