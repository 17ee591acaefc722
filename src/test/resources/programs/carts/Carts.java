import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.it.fixture.Waiting;
import io.balsa.pekko.Balsa;
import io.balsa.persistence.BalsaReadJournal;
import io.balsa.released.StoredProgram;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.stream.*;
import org.apache.pekko.actor.*;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.*;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.*;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The program of 1.3.0 on Pekko Persistence, with three instances, which were halted. They have events, tags, deletions, a snapshot in parts
 * and durable states, half in Raft's snapshot and half in its log. {@code offsets.txt} has the offset of each tagged event.
 */
public class Carts implements StoredProgram {
    static final List<String> NODES = List.of("node-1", "node-2", "node-3"), PLACES = List.of("snapshot", "log");
    static final String LARGE = "Größe ".repeat(400_000), STATE = "pekko.persistence.balsa.state";

    final List<ActorSystem> systems = new ArrayList<>();
    Path folder;

    @Override
    public List<String> nodes() { return NODES; }

    @Override
    public void close() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> join(system.getWhenTerminated()));
    }

    @Override
    @SuppressWarnings("unchecked")
    public void check() throws Exception {
        ActorSystem system = systems.get(0);
        Waiting.served(() -> queries(system).currentPersistenceIds().runWith(Sink.seq(), system));
        var registry = DurableStateStoreRegistry.get(system);
        DurableStateUpdateStore<String> states = registry.getDurableStateStoreFor(DurableStateUpdateStore.class, STATE);
        for (String place : PLACES) {
            for (int i = 0; i < 20; i++) {
                String name = place + "/" + i + "/";
                same("a cart", name + "0untagged" + name + "1untagged" + name + "2untagged@6", recover(system, "Cart|" + place + "-東京" + i));
            }
            same("a long history", IntStream.range(0, 3000).mapToObj(n -> "e" + n).collect(Collectors.joining()) + "@3000", recover(system, "Long|" + place));
            same("an entity without events", LARGE + "@3", recover(system, "Gone|" + place));
            same("an entity with deleted events", "abcd@4", recover(system, "Trimmed|" + place));
            same("its events", 1, all(queries(system).currentEventsByPersistenceId("Trimmed|" + place, 0, 99), system).size());
            var state = join(states.getObject("Profile|" + place));
            same("a durable state", place + "2@2", state.value().orElse("") + "@" + state.revision());
        }
        DurableStateStoreQuery<String> changes = registry.getDurableStateStoreFor(DurableStateStoreQuery.class, STATE);
        same("changes by tag", 2, all(changes.currentChanges("profiles", Offset.noOffset()), system).size());
        same("ids", entities(), all(queries(system).currentPersistenceIds(), system).size());
        same("events by slices", 240, all(queries(system).currentEventsBySlices("Cart", 0, 1023, Offset.noOffset()), system).size());

        List<String> noted = Files.readAllLines(folder.resolve("offsets.txt"));
        same("noted events", 120, noted.size());
        same("events by tag, with their offsets and times", noted, byTag(system, Offset.noOffset()));
        same("a projection continues", noted.subList(71, 120), byTag(system, offset(noted.get(70))));
        run(system, "Gone|log", cart -> cart.store(List.of(new Tagged("new", Set.of("carts")))));
        List<String> later = byTag(system, offset(noted.get(119)));
        same("a new event", true, later.size() == 1 && later.get(0).contains(" Gone|log 4 new "));
    }

    int entities() { return 46; }

    static Offset offset(String line) { return Offset.sequence(Long.parseLong(line.split(" ")[0])); }

    static List<String> byTag(ActorSystem system, Offset after) {
        return all(queries(system).currentEventsByTag("carts", after).map(
                e -> ((Sequence) e.offset()).value() + " " + e.persistenceId() + " " + e.sequenceNr() + " " + e.event() + " " + e.timestamp()), system);
    }

    @Override
    public void start(Path folder, String id, Config place) {
        this.folder = folder;
        Config common = ConfigFactory.parseString("""
                include required(classpath("balsa-persistence"))
                pekko.loglevel = WARNING
                raft { cluster-id = carts, warmup = off, client.timeout = 60 s, storage.segment-size = 4 MiB }
                """);
        ActorSystem system = ActorSystem.create("shop", ConfigFactory.load(place.withoutPath("raft.http").withFallback(common)));
        systems.add(system);
        Balsa.get(Adapter.toTyped(system));
    }

    record Job(Consumer<Cart> work) {}

    public static class Cart extends AbstractPersistentActor {
        final String id;
        final StringBuilder state = new StringBuilder();
        ActorRef asker;

        Cart(String id) { this.id = id; }

        @Override public String persistenceId() { return id; }

        void store(List<?> events) {
            persistAll(new ArrayList<Object>(events), event -> {});
            defer("done", done -> asker.tell(done, getSelf()));
        }

        @Override public Receive createReceiveRecover() {
            return receiveBuilder().match(String.class, state::append).match(SnapshotOffer.class, offer -> state.append(offer.snapshot())).build();
        }

        @Override public Receive createReceive() {
            return receiveBuilder().match(Job.class, job -> { asker = getSender(); job.work().accept(this); })
                    .matchAny(result -> asker.tell(result.getClass().getName().endsWith("Success") ? "done" : new Status.Failure(new Exception("" + result)), getSelf())).build();
        }
    }

    static Object run(ActorSystem system, String id, Consumer<Cart> work) {
        ActorRef cart = system.actorOf(Props.create(Cart.class, () -> new Cart(id)));
        Object answer = join(Patterns.ask(cart, new Job(work), Duration.ofSeconds(60)));
        join(Patterns.gracefulStop(cart, Duration.ofSeconds(60)));
        return answer;
    }

    static Object recover(ActorSystem system, String id) { return run(system, id, cart -> cart.asker.tell(cart.state + "@" + cart.lastSequenceNr(), cart.getSelf())); }

    static BalsaReadJournal queries(ActorSystem system) { return PersistenceQuery.get(system).getReadJournalFor(BalsaReadJournal.class, BalsaReadJournal.IDENTIFIER); }

    static <T> List<T> all(Source<T, ?> source, ActorSystem system) { return join(source.runWith(Sink.seq(), system)); }

    static <T> T join(CompletionStage<T> stage) { return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join(); }

    static void same(String what, Object right, Object found) {
        if (!right.equals(found)) throw new AssertionError(what + ": " + ("" + found).substring(0, Math.min(200, ("" + found).length())));
    }
}
