package io.balsa.peers.application;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.cli.bench.ClosedLoop;
import io.balsa.cli.bench.LatencyRecorder;
import io.balsa.peers.run.Child;
import io.balsa.peers.run.Figures;
import io.balsa.peers.run.Orders;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Runs entities and queries. Its arguments are the system, and the settings that say where its servers are. Each order
 * has the name of a method here, followed by its arguments.
 */
final class ApplicationProcess implements Orders.Taker {
    private static final String WRITER = "writer";
    private static final String FOLLOWED = "followed";
    private static final String IDLE = "idle";

    private final ActorSystem system;
    private final Map<String, ActorRef<Entity.Command>> entities = new HashMap<>();

    /** Has a permit for each event that a live query has delivered. */
    private final Semaphore delivered = new Semaphore(0);

    private volatile LatencyRecorder delays;

    private ApplicationProcess(String journal, String servers) {
        Config config = ConfigFactory.parseString(servers)
                .withFallback(ConfigFactory.parseResources("compare-" + journal + ".conf"));
        system = ActorSystem.create("application", ConfigFactory.load(config));
        if (journal.equals("jdbc")) {
            SchemaUtils.createIfNotExists(system).toCompletableFuture().join();
        }
    }

    public static void main(String... args) {
        Orders.serve(() -> new ApplicationProcess(args[0], args[1]));
    }

    @Override
    public Object answer(String... order) throws InterruptedException, TimeoutException {
        int first = Integer.parseInt(order[1]);
        return switch (order[0]) {
            case "write" -> write(first, Duration.ofMillis(Long.parseLong(order[2])));
            case "fill" -> fill(first, Integer.parseInt(order[2]), Integer.parseInt(order[3]), order[4]);
            case "recover" ->
                recover(first, Integer.parseInt(order[2]), order[3], Duration.ofMillis(Long.parseLong(order[4])));
            case "byTag" -> catchUp(first, byTag(order[2]));
            case "bySlices" -> catchUp(first, bySlices(order[2]));
            case "project" -> project(first, order[2]);
            case "follow" -> follow(first, Duration.ofMillis(Long.parseLong(order[2])));
            default -> openIdleQueries(first);
        };
    }

    /** Each entity persists one event after the other. */
    private String write(int count, Duration time) {
        ClosedLoop loops = ClosedLoop.lasting(time);
        for (int number = 0; number < count; number++) {
            ActorRef<Entity.Command> entity = entity(WRITER, number);
            loops.start(() -> persist(entity, 1));
        }
        return Figures.line(loops.finish());
    }

    /** Gives each entity of a type so many more events. They write at the same time, so their events are mixed. */
    private int fill(int count, int events, int perWrite, String type) {
        CompletableFuture<?>[] ends = new CompletableFuture<?>[count];
        for (int number = 0; number < count; number++) {
            ActorRef<Entity.Command> entity = entity(type, number);
            CompletableFuture<Long> written = CompletableFuture.completedFuture(0L);
            for (int done = 0; done < events; done += perWrite) {
                written = written.thenCompose(before -> persist(entity, perWrite));
            }
            ends[number] = written;
        }
        CompletableFuture.allOf(ends).join();
        return count;
    }

    /** Starts and stops a second actor for one entity after the other. */
    private String recover(int count, long events, String type, Duration time) {
        LatencyRecorder times = new LatencyRecorder();
        long began = System.nanoTime();
        for (int round = 0; System.nanoTime() - began < time.toNanos(); round++) {
            long spawned = System.nanoTime();
            long found = stop(spawn(type, round % count)).join();
            times.done(System.nanoTime() - spawned);
            if (found != events) {
                throw new IllegalStateException("an entity has recovered " + found + " of " + events + " events");
            }
        }
        return Figures.line(times.after(System.nanoTime() - began));
    }

    private Source<?, ?> byTag(String tag) {
        return queries(CurrentEventsByTagQuery.class).currentEventsByTag(tag, Offset.noOffset());
    }

    private Source<?, ?> bySlices(String type) {
        return queries(CurrentEventsBySliceQuery.class).currentEventsBySlices(type, 0, 1023, Offset.noOffset());
    }

    /** Reads so many events, and measures the time from each one to the next. */
    private String catchUp(int events, Source<?, ?> query) {
        Intervals times = new Intervals();
        query.take(events)
                .runForeach(event -> times.next(), system)
                .toCompletableFuture()
                .join();
        return times.line(events);
    }

    /** Runs a new projection until it has saved the offsets of so many events with a tag. */
    private String project(int events, String tag) throws InterruptedException, TimeoutException {
        Intervals times = new Intervals();
        Semaphore saved = new Semaphore(0);
        var projection = Projections.counting(UUID.randomUUID().toString(), tag, Adapter.toTyped(system))
                .withStatusObserver(new SavedOffsets<>(() -> {
                    times.next();
                    saved.release();
                }));
        ActorRef<ProjectionBehavior.Command> running =
                Adapter.spawnAnonymous(system, ProjectionBehavior.create(projection));
        if (!saved.tryAcquire(events, Child.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException(saved.availablePermits() + " of " + events + " events were projected");
        }
        running.tell(ProjectionBehavior.stopMessage());
        return times.line(events);
    }

    private static final class Intervals {
        private final LatencyRecorder times = new LatencyRecorder();
        private final long began = System.nanoTime();
        private long last = began;
        private int count;

        synchronized void next() {
            long now = System.nanoTime();
            times.done(now - last);
            last = now;
            count++;
        }

        synchronized String line(int expected) {
            if (count != expected) {
                throw new IllegalStateException(count + " of " + expected + " events have arrived");
            }
            return Figures.line(times.after(last - began));
        }
    }

    /** Measures each event from its creation to its delivery by a live query by tag, which stays open afterwards. */
    private String follow(long pauseMillis, Duration time) throws InterruptedException, TimeoutException {
        boolean isOpen = delays != null;
        delays = new LatencyRecorder();
        if (!isOpen) {
            open(
                    queries(EventsByTagQuery.class).eventsByTag(FOLLOWED, Offset.noOffset()),
                    event -> delays.done(event.ageInNanos()));
        }
        int written = 0;
        long began = System.nanoTime();
        for (; System.nanoTime() - began < time.toNanos(); written++) {
            persist(entity(FOLLOWED, 0), 1).join();
            Thread.sleep(pauseMillis);
        }
        awaitDeliveries(written);
        return Figures.line(delays.after(System.nanoTime() - began));
    }

    /** Opens live queries by id, each for an entity that writes only one event. */
    private int openIdleQueries(int count) throws InterruptedException, TimeoutException {
        for (int number = 0; number < count; number++) {
            persist(entity(IDLE, number), 1).join();
            open(
                    queries(EventsByPersistenceIdQuery.class)
                            .eventsByPersistenceId(Entity.id(IDLE, number).id(), 0, Long.MAX_VALUE),
                    event -> {});
        }
        awaitDeliveries(count);
        return count;
    }

    private <T extends ReadJournal> T queries(Class<T> type) {
        String plugin = system.settings().config().getString("read-journal");
        return PersistenceQuery.get(system).getReadJournalFor(type, plugin);
    }

    private void open(Source<EventEnvelope, ?> query, Consumer<Event> listener) {
        CompletionStage<?> ended = query.runForeach(
                envelope -> {
                    listener.accept((Event) envelope.event());
                    delivered.release();
                },
                system);
        ended.whenComplete((done, failure) -> Orders.fail("a live query has ended", failure));
    }

    private void awaitDeliveries(int events) throws InterruptedException, TimeoutException {
        if (!delivered.tryAcquire(events, Child.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException(delivered.availablePermits() + " of " + events + " events were delivered");
        }
    }

    private ActorRef<Entity.Command> entity(String type, int number) {
        return entities.computeIfAbsent(Entity.id(type, number).id(), absent -> spawn(type, number));
    }

    private ActorRef<Entity.Command> spawn(String type, int number) {
        return Adapter.spawnAnonymous(system, new Entity(type, number));
    }

    private static CompletableFuture<Long> persist(ActorRef<Entity.Command> entity, int events) {
        CompletableFuture<Long> count = new CompletableFuture<>();
        entity.tell(new Entity.Write(events, count));
        return count;
    }

    private static CompletableFuture<Long> stop(ActorRef<Entity.Command> entity) {
        CompletableFuture<Long> count = new CompletableFuture<>();
        entity.tell(new Entity.Stop(count));
        return count;
    }
}
