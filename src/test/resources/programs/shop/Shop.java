import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.Raft;
import io.balsa.machine.NamedMachines;
import io.balsa.machine.SessionMachine.Origin;
import io.balsa.released.StoredProgram;
import io.balsa.store.Store;
import io.balsa.store.StoreView;
import io.balsa.typed.*;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import java.util.concurrent.CompletionStage;

/**
 * The program of 0.3.0 and 1.0.0: one node, with a typed machine in two versions and a machine on disk. It was halted. Its snapshot has
 * version 1. The log after it has commands of version 1, the upgrade, and commands of version 2.
 */
public class Shop implements StoredProgram {
    public enum Phase { OPEN, PAID }
    public sealed interface Pay {}
    public record Card(String last4) implements Pay {}
    public record Cash() implements Pay {}
    public record Order(UUID id, Phase phase, BigDecimal sum, LocalDate day, Instant at, Duration term, Optional<String> note, Pay pay, List<Long> items) {}
    public record Place(String key, Order order) implements Command<Integer> {}
    public record Block(String key) implements Command<Void> {}
    public record Find(String key) implements Query<Order> {}
    public record Blocked() implements Query<Set<String>> {}
    public record Book(Map<String, Order> orders) {}
    public record Book2(Book book, Set<String> blocked) {}

    static Book with(Book book, Place place) {
        Map<String, Order> next = new HashMap<>(book.orders());
        next.put(place.key(), place.order());
        return new Book(next);
    }

    public static final class Orders extends TypedMachine<Book> {
        @Override protected Book emptyState() { return new Book(Map.of()); }
        @Override protected Handlers<Book> handlers() {
            return newHandlers()
                    .onCommand(Place.class, (s, c) -> Effect.persist(with(s, c)).thenReply(s.orders().size() + 1))
                    .onQuery(Find.class, (s, q) -> s.orders().get(q.key()));
        }
    }

    public static final class Orders2 extends TypedMachine<Book2> {
        @Override protected Book2 emptyState() { return new Book2(new Book(Map.of()), Set.of()); }
        @Override protected Handlers<Book2> handlers() {
            return newHandlers()
                    .after(new Orders(), book -> new Book2(book, Set.of()))
                    .onCommand(Place.class, (s, c) -> Effect.persist(new Book2(with(s.book(), c), s.blocked())).thenReply(s.book().orders().size() + 1))
                    .onCommand(Block.class, (s, c) -> {
                        Set<String> next = new HashSet<>(s.blocked());
                        next.add(c.key());
                        return Effect.persist(new Book2(s.book(), next));
                    })
                    .onQuery(Find.class, (s, q) -> s.book().orders().get(q.key()))
                    .onQuery(Blocked.class, (s, q) -> s.blocked());
        }
    }

    public record Position(String stream, long number) {}
    public record Append(String stream, Order order) implements Command<Long> {}
    public record Read(String stream) implements Query<List<Order>> {}

    public static final class Events extends TypedDiskMachine {
        final Table<Position, Order> events = table("events", Position.class, Order.class);
        final Table<String, Long> lengths = table("lengths", String.class, Long.class);
        @Override protected DiskHandlers handlers() { return newHandlers().onCommand(Append.class, this::append).onQuery(Read.class, this::read); }
        private long append(Store store, Append append, Origin origin) {
            long number = lengths.get(store, append.stream()).orElse(0L) + 1;
            lengths.put(store, append.stream(), number);
            events.put(store, new Position(append.stream(), number), append.order());
            return number;
        }
        private List<Order> read(StoreView view, Read read) { return events.scan(view).withLeading(read.stream()).values().toList(); }
    }

    static Order order(int n) {
        return new Order(new UUID(n, -n), Phase.values()[n % 2], new BigDecimal(n + ".50"), LocalDate.of(2026, 1, 1).plusDays(n),
                Instant.ofEpochSecond(1_700_000_000L + n, 123_456_789), Duration.ofMillis(n), n % 3 == 0 ? Optional.empty() : Optional.of("Größe " + n),
                n % 2 == 0 ? new Cash() : new Card("" + n), List.of((long) n, Long.MAX_VALUE - n));
    }

    static <T> T get(CompletionStage<T> stage) { return stage.toCompletableFuture().join(); }

    private Raft raft;

    @Override
    public List<String> nodes() { return List.of("n1"); }

    @Override
    public void start(Path folder, String id, Config place) {
        Config own = ConfigFactory.parseString("raft { cluster-id = shop, warmup = off, client.timeout = 1 m, storage.segment-size = 1 MiB }");
        raft = Raft.start(place.withFallback(own), NamedMachines.of(new Orders2()).with("events", new Events()));
    }

    @Override
    public void close() { if (raft != null) raft.close(); }

    @Override
    public void check() {
        List<String> wrong = new ArrayList<>();
        TypedClient orders = TypedClient.of(raft), events = TypedClient.of(raft.machine("events"));
        List<List<Order>> streams = List.of(get(events.read(new Read("s0"))), get(events.read(new Read("s1"))));
        for (int n = 0; n < 200; n++) {
            if (!order(n).equals(get(orders.read(new Find("k" + n))))) wrong.add("order " + n);
            if (streams.get(n % 2).size() != 100 || !order(n).equals(streams.get(n % 2).get(n / 2))) wrong.add("event " + n);
        }
        if (!Set.of("k7").equals(get(orders.read(new Blocked())))) wrong.add("blocked");
        if (get(orders.submit(new Place("next", order(1)))) != 201) wrong.add("next order");
        if (get(events.submit(new Append("s0", order(1)))) != 101) wrong.add("next event");
        if (!wrong.isEmpty()) throw new AssertionError(wrong);
    }
}
