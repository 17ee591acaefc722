package io.balsa.client.link;

import io.balsa.model.Entries;
import io.balsa.protocol.Subscription.Deliver;
import io.balsa.protocol.Subscription.Processed;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that receives committed entries. It passes each entry to its consumer once and in order, and confirms it to
 * the server. When the server is silent or a delivery was lost, it asks to be subscribed again from the next index.
 *
 * <p>A slow consumer either blocks, or returns a stage that it completes later. Entries are confirmed only then, so the
 * server sends no more than its window.
 */
public final class EntrySubscriber extends AbstractBehavior<Deliver> {
    /**
     * How long to wait for a delivery before subscribing again. A server without new entries may be silent too;
     * subscribing again does no harm.
     */
    static final Duration SILENCE = Duration.ofSeconds(2);

    /** How long to ignore deliveries after a loss, so that those already sent can arrive. */
    static final Duration PAUSE = Duration.ofMillis(50);

    /**
     * After so many empty deliveries in a row the actor reports it. A server that is cut off from the leader looks
     * the same as one of an idle cluster.
     */
    static final int MOST_EMPTY = 3;

    private static final Deliver TIMED_OUT = new Deliver(new byte[0], 0, null);

    private final TimerScheduler<Deliver> timers;
    private final EntryConsumer consumer;
    private final ActorRef<Report> reports;
    private Optional<ActorRef<Processed>> source = Optional.empty();
    private CompletionStage<?> processed = CompletableFuture.completedFuture(null);
    private long next;
    private int emptyInARow;
    private boolean begun;
    private boolean lost;

    /** Receives entries. */
    @FunctionalInterface
    public interface EntryConsumer {
        /** Returns a stage that completes when these entries and all before them are processed. */
        CompletionStage<?> accept(Entries entries, long commitIndex);
    }

    /** A report to the client that subscribes this actor. */
    public sealed interface Report {
        ActorRef<Deliver> subscriber();
    }

    /** A server has sent its first delivery, which may be empty. */
    public record Begun(ActorRef<Deliver> subscriber) implements Report {}

    /**
     * The actor must be subscribed.
     *
     * @param next index of the next entry it needs
     */
    public record Resume(ActorRef<Deliver> subscriber, long next) implements Report {}

    /** The server answers, but has not had the entry at {@code next} for some seconds. */
    public record Idle(ActorRef<Deliver> subscriber, long next) implements Report {}

    /** The consumer wants no more entries. */
    public record Cancelled(ActorRef<Deliver> subscriber) implements Report {}

    private EntrySubscriber(
            ActorContext<Deliver> context,
            TimerScheduler<Deliver> timers,
            EntryConsumer consumer,
            ActorRef<Report> reports) {
        super(context);
        this.timers = timers;
        this.consumer = consumer;
        this.reports = reports;
    }

    /**
     * @param from index of the first entry
     * @param consumer receives entries and the commit index; may block
     * @param reports receives the reports, and subscribes the actor when one asks for it
     */
    public static Behavior<Deliver> create(long from, EntryConsumer consumer, ActorRef<Report> reports) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            EntrySubscriber entrySubscriber = new EntrySubscriber(context, timers, consumer, reports);
            entrySubscriber.next = from;
            return entrySubscriber.resume();
        }));
    }

    @Override
    public Receive<Deliver> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(TIMED_OUT, this::onSilence)
                .onMessage(Deliver.class, this::onDeliver)
                .build();
    }

    private Behavior<Deliver> onDeliver(Deliver deliver) {
        if (source.isPresent() && !source.get().equals(deliver.feed())) {
            return this; // from a previous server, which will end the subscription because nothing is confirmed
        }
        source = Optional.of(deliver.feed());
        begin();
        Entries entries = deliver.entries();
        if (!entries.isEmpty() && entries.first().index() > next) {
            return onLoss();
        }
        consume(entries.from(next), deliver.commitIndex());
        Processed confirmation = new Processed(next - 1, getContext().getSelf());
        processed.thenRun(() -> deliver.feed().tell(confirmation));
        awaitNext();
        emptyInARow = entries.isEmpty() ? emptyInARow + 1 : 0;
        if (emptyInARow == MOST_EMPTY) {
            emptyInARow = 0;
            reports.tell(new Idle(getContext().getSelf(), next));
        }
        return this;
    }

    private void begin() {
        if (!begun) {
            begun = true;
            reports.tell(new Begun(getContext().getSelf()));
        }
    }

    private Behavior<Deliver> onLoss() {
        if (!lost) {
            lost = true;
            timers.startSingleTimer(TIMED_OUT, PAUSE);
        }
        return this;
    }

    private void consume(Entries entries, long commitIndex) {
        if (!entries.isEmpty()) {
            processed = consumer.accept(entries, commitIndex);
            next = entries.last().index() + 1;
        }
    }

    /** A server that waits for the consumer is silent too. Another one would send a further window of entries. */
    private Behavior<Deliver> onSilence() {
        if (processed.toCompletableFuture().isDone()) {
            return resume();
        }
        awaitNext();
        return this;
    }

    private Behavior<Deliver> resume() {
        source = Optional.empty();
        reports.tell(new Resume(getContext().getSelf(), next));
        awaitNext();
        return this;
    }

    private void awaitNext() {
        lost = false;
        timers.startSingleTimer(TIMED_OUT, SILENCE);
    }
}
