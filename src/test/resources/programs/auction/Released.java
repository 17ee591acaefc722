package auction;

import static auction.Shop.join;
import static java.time.Duration.*;

import auction.House.*;
import auction.Payments.*;
import auction.PaymentsV2.Annotate;
import auction.PaymentsV2.Note;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.*;
import io.balsa.client.*;
import io.balsa.coordination.*;
import io.balsa.kv.KeyValueMachine;
import io.balsa.released.StoredProgram;
import io.balsa.typed.*;
import java.nio.file.*;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;

/**
 * The program of 1.2.0 to 2.0.0, with three nodes and three sets: {@code payments} (six shards on disk), {@code lots} (three on the heap)
 * and {@code bidders} (three key-value stores on disk). Its nodes were halted. They have timers for dates, unread events, the bookmark of a
 * reader, upgraded versions, keys and held locks, in snapshots and in logs. The timers fire once the host's clock has passed them.
 */
public final class Released implements StoredProgram {
    private static final Duration LONG = ofSeconds(120);
    private static final Instant FAR = Instant.parse("2200-05-01T20:00:00Z");
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3"), PLACES = List.of("snapshot", "log");
    private static final List<String> BIDDERS = List.of("ann", "bob", "cy", "Größe", "東京", "dee");

    public record Profile(String name, long limit) {}

    private final List<Raft> nodes = new ArrayList<>();
    private Path folder;
    private String endpoint;

    @Override
    public void close() { nodes.forEach(Raft::close); }

    @Override
    public List<String> nodes() { return NODES; }

    @Override
    public void checkRestored() throws Exception {
        Raft raft = nodes.get(0);
        TypedClient lots = TypedClient.ofSet(raft, "lots"), bills = TypedClient.ofSet(raft, "payments");
        eventually("the sets answer", () -> join(lots.readAll(new Totals())).size() + join(bills.readAll(new Count())).size() == 9);
        for (int i = 0; i < 6; i++) same("a lot", Optional.of("Größe " + i), join(lots.read(new Get("far-" + i))).map(Lot::item));
        for (int i = 0; i < 12; i++) same("a note on disk", Optional.of("migrated"), join(bills.read(new Note(new BillId(i)))));
        same("bills", 14L, join(bills.readAll(new Count(), Consistency.LINEARIZABLE)).stream().mapToLong(Long::longValue).sum());
        try (Coordination bidders = Coordination.ofSet(raft, "bidders")) {
            for (String name : BIDDERS) same("a profile", Optional.of(new Profile(name, 100)), bidders.map("profiles").as(Profile.class).get("{" + name + "}"));
        }
    }

    @Override
    public void check() throws Exception {
        Raft raft = nodes.get(0);
        try (Connection http = Connection.open(ConfigFactory.parseString("raft.client { timeout = 60 s, endpoints = [\"" + endpoint + "\"] }"));
                Coordination bidders = Coordination.ofSet(http, "bidders")) {
            TypedClient lots = TypedClient.ofSet(http, "lots"), bills = TypedClient.ofSet(raft, "payments");
            eventually("the sets answer", () -> join(lots.readAll(new Totals())).size() + join(bills.readAll(new Count())).size() == 9);

            for (String place : PLACES) {
                same("the timer from the " + place, Optional.of(true), join(lots.await(new Get(place), LONG)).map(Lot::closed));
                same("a late bid", new Rejected("closed"), join(lots.submit(new Bid(place, "dee", 99))));
                same("the timer on disk from the " + place, "overdue", join(bills.await(new Status(new BillId(100 + PLACES.indexOf(place))), LONG)));
            }
            same("open auctions", List.of("far-0", "far-1", "far-2", "far-3", "far-4", "far-5"), Shop.listOpen(lots, "", 100));
            for (int i = 0; i < 6; i++) {
                Lot expected = new Lot("far-" + i, "Größe " + i, FAR, ofMinutes(2), Optional.of("ann"), 10 + i, false);
                same("a key finds its shard", Optional.of(expected), join(lots.read(new Get("far-" + i))));
            }
            same("the totals", new Sums(10, 4, 130), Shop.totals(lots));
            same("version 2 reads its command", false, join(lots.submit(new HouseV2.Open("far-0", "", FAR, ZERO, Optional.of("CHF")))));
            for (int i = 0; i < 12; i++) {
                same("a bill", "issued", join(bills.read(new Status(new BillId(i)))));
                same("its note", Optional.of("migrated"), join(bills.read(new Note(new BillId(i)))));
            }
            same("bills", 14L, join(bills.readAll(new Count(), Consistency.LINEARIZABLE)).stream().mapToLong(Long::longValue).sum());

            Invoices invoices = new Invoices(folder.resolve("invoices.txt"));
            try (EventReader reader = invoices.start(lots)) {
                eventually("the reader continues at its bookmark", () -> invoices.lines().size() >= 14 && reader.isActive() && join(lots.readers()).kept() == 0);
            }
            same("events handled", 14, invoices.lines().size());
            same("invoices", List.of("billed ann 20 EUR", "log cy 40 CHF", "snapshot cy 40 CHF", "unread bob 30 EUR"), invoices.all());
            try (var foreign = bills.events("books", PaymentsV2.Changed.class, invoices.bookmark())) {
                same("the bookmark of another set", true, foreign.next(ofSeconds(5)).handle((events, failure) -> failure != null).toCompletableFuture().join());
            }
            Readers.Reader unread = join(bills.readers()).readers().get(0);
            same("the reader on disk", List.of("books", 16L), List.of(unread.name(), unread.behind()));
            try (var books = bills.events("books", PaymentsV2.Changed.class, "0")) {
                List<Event<PaymentsV2.Changed>> events = take(books, 16);
                same("events of version 1", 12L, events.stream().filter(event -> event.version() == 1 && event.value().note().isEmpty()).count());
                same("events of timers", Set.of(new PaymentsV2.Changed(100, "overdue", Optional.of("snapshot")), new PaymentsV2.Changed(101, "overdue", Optional.of("log"))),
                        Set.copyOf(events.stream().map(Event::value).filter(changed -> changed.status().equals("overdue")).toList()));
                Shards shards = join(raft.shards("payments"));
                for (var event : events) {
                    same("an event has a date", true, event.date().orElseThrow().isBefore(Instant.now().plusSeconds(5)));
                    same("the shard of an event", shards.all().indexOf(shards.of("" + event.value().number())), event.shard());
                }
            }

            same("profiles", BIDDERS.size(), bidders.map("profiles").entries().size());
            for (String name : BIDDERS) {
                same("the profile of " + name, Optional.of(new Profile(name, 100)), bidders.map("profiles").as(Profile.class).get("{" + name + "}"));
                same("the keys of " + name, true, bidders.transaction().ifEquals("plans/{" + name + "}", "gold").ifEquals("visits/{" + name + "}", "7").replaceKeepingExpiry("plans/{" + name + "}", "gold").commit());
            }
            for (String place : PLACES) {
                same("the lock from the " + place + " is held", Optional.empty(), bidders.lock("kept-" + place).tryAcquire());
                try (Held freed = bidders.lock("freed-" + place).acquire(LONG)) {
                    same("a larger fence", true, freed.fence() > Long.parseLong(bidders.map("fences").get("freed-" + place).orElseThrow()));
                }
            }
            eventually("registrations end", () -> bidders.map("online").entries().isEmpty());
            eventually("the session ends in all shards", () -> join(lots.readAll(new Present())).stream().allMatch(List::isEmpty));
            for (BalsaClient group : groups(raft)) {
                eventually("three replicas are compared", () -> {
                    Verification verified = join(group.admin().verify(LONG));
                    same("replicas differ in", List.of(), verified.differing());
                    return verified.digests().size() == 3;
                });
            }
        }
    }

    @Override
    public void start(Path folder, String id, Config place) {
        this.folder = folder;
        endpoint = "http://127.0.0.1:" + place.getInt("raft.http.port");
        Config common = ConfigFactory.parseString("""
                raft {
                  cluster-id = auction, warmup = off, client.timeout = 60 s, http.embedded = on
                  quota = 32 MiB, store.quota = 128 MiB, store.key-values = disk, storage.segment-size = 1 MiB
                  shards { payments { count = 6, replicas = 3 }, lots.count = 3, bidders.count = 3 }
                }
                """);
        nodes.add(Raft.start(
                place.withFallback(ConfigFactory.parseMap(Map.of("raft.zone", "zone-of-" + id))).withFallback(common),
                new KeyValueMachine(),
                Map.of("payments", PaymentsV2::new, "lots", HouseV2::new, "bidders", KeyValueMachine::new)));
    }

    private static List<BalsaClient> groups(Raft raft) {
        List<BalsaClient> groups = new ArrayList<>(List.of(raft));
        for (String set : List.of("payments", "lots", "bidders")) groups.addAll(join(raft.shards(set)).all());
        return groups;
    }

    private static <E> List<Event<E>> take(EventSubscription<E> subscription, int count) throws Exception {
        List<Event<E>> events = new ArrayList<>();
        eventually(count + " events", () -> { events.addAll(join(subscription.next(ofSeconds(5)))); return events.size() >= count; });
        return events;
    }

    private static void eventually(String what, Callable<Boolean> condition) throws Exception {
        CompletionException last = null;
        for (long end = System.nanoTime() + LONG.toNanos(); System.nanoTime() < end; Thread.sleep(200)) {
            try {
                if (condition.call()) return;
            } catch (CompletionException failure) {
                last = failure;
            }
        }
        throw new AssertionError("never: " + what, last);
    }

    private static void same(String what, Object expected, Object found) {
        if (!expected.equals(found)) throw new AssertionError(what + ": expected " + expected + ", found " + found);
    }
}
