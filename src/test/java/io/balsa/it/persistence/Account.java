package io.balsa.it.persistence;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * An entity whose state is a digest of its events. Each event has the digest that its writer had before it, so the
 * journal shows whether a writer has recovered exactly the earlier events. The entity stops when a write fails.
 */
public final class Account extends EventSourcedBehavior<Account.Command, Account.Event, Account.State> {
    static final String TYPE = "account";

    /** The settings of an application with this entity. */
    static final String SETTINGS = """
            include "balsa-persistence"
            pekko.actor.serialization-bindings {
              "io.balsa.it.persistence.Account$Command" = jackson-cbor
              "io.balsa.it.persistence.Account$Summary" = jackson-cbor
              "io.balsa.it.persistence.Account$State" = jackson-cbor
              "io.balsa.it.persistence.Account$Event" = jackson-json
            }
            """;

    private final ActorContext<Command> context;
    private final Snapshots snapshots;
    private final Set<String> tags;
    private boolean hasRecovered;
    private int replayed;

    /** Each command is answered with the summary after it. */
    public sealed interface Command {}

    /** Stores so many events in one atomic write. */
    public record Write(String name, int parts, ActorRef<Summary> replyTo) implements Command {}

    /** Stores nothing. */
    public record Read(ActorRef<Summary> replyTo) implements Command {}

    /** @param replayed the number of events in the entity's recovery */
    public record Summary(long sequenceNr, long digest, int replayed, int padding) {}

    /** One part of an atomic write, counted from 1. */
    public record Event(String write, int part, int parts, long digestBefore) {
        long digestAfter() {
            return (digestBefore * 1_000_003 + write.hashCode()) * 31 + part;
        }
    }

    /** The padding gives a snapshot its size. */
    public record State(long digest, byte[] padding) {}

    /** After how many events the entity saves a snapshot, and how many bytes that has. */
    record Snapshots(int every, int bytes) {
        static final Snapshots NONE = new Snapshots(Integer.MAX_VALUE, 0);
        static final Snapshots SMALL = new Snapshots(5, 0);
    }

    private Account(ActorContext<Command> context, String id, Snapshots snapshots, Set<String> tags) {
        super(PersistenceId.of(TYPE, id));
        this.context = context;
        this.snapshots = snapshots;
        this.tags = tags;
    }

    static Behavior<Command> create(String id, Snapshots snapshots) {
        return Behaviors.setup(context -> new Account(context, id, snapshots, Set.of()));
    }

    static Behavior<Command> tagged(String id, Snapshots snapshots, String tag) {
        return Behaviors.setup(context -> new Account(context, id, snapshots, Set.of(tag)));
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return tags;
    }

    @Override
    public State emptyState() {
        return new State(0, new byte[0]);
    }

    @Override
    public CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Write.class, this::write)
                .onCommand(Read.class, (state, read) -> Effect().reply(read.replyTo(), summary(state)))
                .build();
    }

    private Effect<Event, State> write(State state, Write write) {
        List<Event> events = new ArrayList<>();
        long digest = state.digest();
        for (int part = 1; part <= write.parts(); part++) {
            Event event = new Event(write.name(), part, write.parts(), digest);
            events.add(event);
            digest = event.digestAfter();
        }
        return Effect().persist(events).thenReply(write.replyTo(), this::summary);
    }

    private Summary summary(State state) {
        return new Summary(lastSequenceNumber(context), state.digest(), replayed, state.padding().length);
    }

    /** Continues the state's own digest, so that an event that a replay has skipped or repeated changes the result. */
    @Override
    public EventHandler<State, Event> eventHandler() {
        return (state, event) -> {
            replayed += hasRecovered ? 0 : 1;
            Event applied = new Event(event.write(), event.part(), event.parts(), state.digest());
            return new State(applied.digestAfter(), padding(state));
        };
    }

    private byte[] padding(State state) {
        if (state.padding().length == snapshots.bytes()) {
            return state.padding();
        }
        byte[] incompressible = new byte[snapshots.bytes()];
        new Random(0).nextBytes(incompressible);
        return incompressible;
    }

    @Override
    public SignalHandler<State> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(RecoveryCompleted.instance(), state -> hasRecovered = true)
                .build();
    }

    @Override
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.snapshotEvery(snapshots.every(), 1);
    }
}
