package io.balsa.persistence;

import io.balsa.it.fixture.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.testkit.javadsl.TestKit;
import scala.Option;

/** A classic persistent actor that does what a test says, and tells it all that Pekko tells the actor. */
final class ClassicEntity {
    private final TestKit probe;
    private final ActorRef actor;
    private Recovered recovered;

    /** @param snapshot null if none was offered */
    record Recovered(SnapshotOffer snapshot, List<Object> events, long lastSequenceNr) {}

    record Stored(long sequenceNr) {}

    record Rejected(long sequenceNr, Throwable cause) {}

    record Failed(Throwable cause) {}

    private record Act(Consumer<Persistent> action) {}

    /** The other plug-ins are named by their ids; an empty one stands for the application's default. */
    private ClassicEntity(ActorSystem<?> system, String id, String journal, String snapshots) {
        probe = new TestKit(system.classicSystem());
        actor = probe.childActorOf(
                Props.create(Persistent.class, () -> new Persistent(id, journal, snapshots, probe.getRef())));
    }

    static ClassicEntity recover(ActorSystem<?> system, String id) {
        return recover(system, id, "", "");
    }

    static ClassicEntity recover(ActorSystem<?> system, String id, String journal, String snapshots) {
        ClassicEntity entity = start(system, id, journal, snapshots);
        entity.recovered = entity.expect(Recovered.class);
        return entity;
    }

    /** Does not wait for the recovery, whose outcome is the first message to expect. */
    static ClassicEntity start(ActorSystem<?> system, String id, String journal, String snapshots) {
        return new ClassicEntity(system, id, journal, snapshots);
    }

    Recovered recovered() {
        return recovered;
    }

    ClassicEntity act(Consumer<Persistent> action) {
        actor.tell(new Act(action), probe.getRef());
        return this;
    }

    /** Stores events in one atomic write, and waits for that. */
    ClassicEntity persist(Object... events) {
        act(entity -> entity.write(List.of(events)));
        for (int left = events.length; left > 0; left--) {
            expect(Stored.class);
        }
        return this;
    }

    <T> T expect(Class<T> type) {
        return probe.expectMsgClass(Waiting.LIMIT, type);
    }

    static final class Persistent extends AbstractPersistentActor {
        private final String id;
        private final String journal;
        private final String snapshots;
        private final ActorRef probe;
        private final List<Object> replayed = new ArrayList<>();
        private SnapshotOffer offer;

        Persistent(String id, String journal, String snapshots, ActorRef probe) {
            this.id = id;
            this.journal = journal;
            this.snapshots = snapshots;
            this.probe = probe;
        }

        void write(List<Object> events) {
            persistAllAsync(events, stored -> tell(new Stored(lastSequenceNr())));
        }

        void tell(Object message) {
            probe.tell(message, getSelf());
        }

        @Override
        public String persistenceId() {
            return id;
        }

        @Override
        public String journalPluginId() {
            return journal;
        }

        @Override
        public String snapshotPluginId() {
            return snapshots;
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder()
                    .match(SnapshotOffer.class, offered -> offer = offered)
                    .match(RecoveryCompleted.class, done -> tell(new Recovered(offer, replayed, lastSequenceNr())))
                    .matchAny(replayed::add)
                    .build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Act.class, act -> act.action().accept(this))
                    .matchAny(this::tell)
                    .build();
        }

        @Override
        public void onPersistRejected(Throwable cause, Object event, long sequenceNr) {
            tell(new Rejected(sequenceNr, cause));
        }

        @Override
        public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
            tell(new Failed(cause));
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            tell(new Failed(cause));
        }
    }
}
