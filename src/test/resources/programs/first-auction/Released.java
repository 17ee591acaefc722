package auction;

import static auction.Sharded.join;
import static java.time.Duration.*;

import auction.House.*;
import auction.Invoices.*;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.*;
import io.balsa.client.*;
import io.balsa.coordination.*;
import io.balsa.kv.KeyValueMachine;
import io.balsa.machine.*;
import io.balsa.released.StoredProgram;
import io.balsa.typed.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;

/**
 * The program of 1.1.0, with three nodes and three sets of shards. Its nodes were halted. They have timers, stashed commands, sessions and
 * unconfirmed events, in snapshots and in logs.
 */
public final class Released implements StoredProgram {
    private static final Duration LONG = ofSeconds(90);
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3"), TAGS = List.of("snapshot", "log");
    private static final List<String> TENANTS = List.of("acme", "globex", "initech", "Größe", "東京", "umbrella");

    private final List<Raft> nodes = new ArrayList<>();
    private String endpoint;

    @Override
    public void close() { nodes.forEach(Raft::close); }

    @Override
    public List<String> nodes() { return NODES; }

    @Override
    public void checkRestored() throws Exception {
        Raft raft = nodes.get(0);
        eventually("the sets answer", () -> groups(raft).size() == 7);
        Sharded lots = new Sharded(join(raft.shards("lots"))), invoices = new Sharded(join(raft.shards("invoices")));
        for (int i = 0; i < 10; i++) same("a lot", Optional.of("Größe " + i), join(lots.of("old-" + i).read(new Get("old-" + i))).map(Lot::item));
        for (String tag : TAGS) same("an invoice on disk", "issued", join(invoices.of("beside-" + tag).read(new Status("beside-" + tag))));
        for (String tenant : TENANTS) {
            try (Coordination shared = Coordination.of(join(raft.shards("tenants")).of(tenant))) {
                same("the value of " + tenant, Optional.of("gold"), shared.map(tenant).get("plan"));
            }
        }
    }

    @Override
    public void check() throws Exception {
        Raft raft = nodes.get(0);
        try (Connection http = Connection.open(ConfigFactory.parseString("raft.client { timeout = 60 s, endpoints = [\"" + endpoint + "\"] }"))) {
            TypedClient main = TypedClient.of(raft.machine("house"));
            eventually("the main group answers", () -> join(main.readers()).newest() > 0);
            Sharded lots = new Sharded(join(http.shards("lots"))), invoices = new Sharded(join(raft.shards("invoices")));
            Shards tenants = join(raft.shards("tenants"));

            Readers readers = join(main.readers());
            Readers.Reader reader = readers.readers().get(0);
            same("readers", List.of(11L, 7L, "mail", 4L, 7L), List.of(readers.newest(), readers.kept(), reader.name(), reader.confirmed(), reader.behind()));
            try (var mail = main.events("mail", HouseV2.News.class)) {
                Event<HouseV2.News> event = join(mail.next(LONG)).get(0);
                same("the first unconfirmed event", List.of(5L, 1, new HouseV2.Opened("old-4", "Größe 4")), List.of(event.position(), event.version(), event.value()));
            }
            same("the reader is removed", true, join(main.removeReader("mail")));
            same("main is empty", List.of(), join(main.read(new ListOpen("", 100))));
            for (int i = 0; i < 10; i++) {
                same("a key finds its shard", Optional.of("Größe " + i), join(lots.of("old-" + i).read(new Get("old-" + i))).map(Lot::item));
            }
            same("a low bid", new Rejected("too low"), join(lots.of("old-3").submit(new Bid("old-3", "cy", 30))));
            same("hours left", 23L, ((Leading) join(lots.of("old-3").submit(new Bid("old-3", "cy", 31)))).left().toHours());

            for (String tag : TAGS) {
                var result = lots.of(tag).submit(new AwaitResult(tag, LONG));
                same("the timer from the " + tag, Optional.of(true), join(lots.of(tag).await(new Get(tag), LONG)).map(Lot::closed));
                same("the result", Optional.of("bob"), join(result).flatMap(Lot::leader));
                same("the timer on disk from the " + tag, "overdue", join(invoices.of(tag).await(new Status(tag), LONG)));
                String early = "early-" + tag;
                join(invoices.of(early).submit(new Issue(early, ofDays(1))));
                same("the stashed command from the " + tag, "paid", join(invoices.of(early).read(new Status(early))));
                eventually("the session from the " + tag + " ends", () -> join(lots.of(tag).read(new Present())).isEmpty());
            }
            same("open auctions", 10, lots.listOpen("", 100).size());
            Board board = new Board();
            board.catchUp("lots", lots);
            same("the read model", Map.of("log", "bob pays 40", "snapshot", "bob pays 40", "old-3", "cy leads with 31"), board.rows);
            same("its events", 7L, board.positions.values().stream().mapToLong(Long::longValue).sum());
            try (var books = invoices.all().get(0).events("books", Changed.class, 0)) {
                same("the first event on disk", new Changed("beside-snapshot", "issued"), join(books.next(LONG)).get(0).value());
                same("events on disk", 10L, join(invoices.all().get(0).readers()).kept());
            }

            for (String tenant : TENANTS) {
                try (Coordination shared = Coordination.of(tenants.of(tenant))) {
                    same("the value of " + tenant, Optional.of("gold"), shared.map(tenant).get("plan"));
                    same("the counter of " + tenant, 2L, shared.counter(tenant + "-visits").increment());
                }
            }
            try (Coordination acme = Coordination.of(tenants.of("acme")); Held door = acme.lock("door").acquire(LONG)) {
                same("a larger fence", true, door.fence() > Long.parseLong(acme.map("acme").get("fence").orElseThrow()));
                eventually("values end", () -> acme.map("acme").entries().keySet().equals(Set.of("fence", "plan")));
            }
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
        endpoint = "http://127.0.0.1:" + place.getInt("raft.http.port");
        Config common = ConfigFactory.parseString("""
                raft {
                  cluster-id = auction, warmup = off, client.timeout = 60 s, http.embedded = on
                  quota = 32 MiB, store.quota = 64 MiB, storage.segment-size = 1 MiB
                  shards { lots { count = 2, replicas = 3 }, tenants.count = 3, invoices { count = 1, state-machine = "auction.Invoices" } }
                }
                """);
        nodes.add(Raft.start(
                place.withFallback(ConfigFactory.parseMap(Map.of("raft.zone", "zone-of-" + id))).withFallback(common),
                NamedMachines.of(new KeyValueMachine()).with("house", new HouseV3()),
                Map.of("lots", HouseV3::new, "tenants", KeyValueMachine::new)));
    }

    private static List<BalsaClient> groups(Raft raft) {
        List<BalsaClient> groups = new ArrayList<>(List.of(raft));
        for (String set : List.of("lots", "tenants", "invoices")) groups.addAll(join(raft.shards(set)).all());
        return groups;
    }

    private static void eventually(String what, BooleanSupplier condition) throws InterruptedException {
        CompletionException last = null;
        for (long end = System.nanoTime() + LONG.toNanos(); System.nanoTime() < end; Thread.sleep(200)) {
            try {
                if (condition.getAsBoolean()) return;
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
