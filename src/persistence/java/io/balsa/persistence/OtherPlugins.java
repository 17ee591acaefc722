package io.balsa.persistence;

import static io.balsa.persistence.Stages.join;

import com.typesafe.config.ConfigFactory;
import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.Entry.Payload;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.ImportRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.OptionConverters;

/**
 * Reads any journal or snapshot store as a recovery does. Unlike a query, a recovery gets the manifests of the events,
 * and the highest sequence number.
 */
final class OtherPlugins {
    /** The events of one request, because a replay does not wait for its receiver. */
    private static final int PAGE = 500;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final ActorSystem system;
    private final Payloads payloads;

    OtherPlugins(ActorSystem system) {
        this.system = system;
        this.payloads = new Payloads(system);
    }

    void readEvents(String journal, String id, Consumer<Stored> to) {
        long last = 0;
        long highest;
        List<Object> answers;
        do {
            answers = new ArrayList<>(replay(journal, id, last + 1));
            highest = highestIn(answers.removeLast());
            for (Object answer : answers) {
                PersistentRepr event = ((JournalProtocol.ReplayedMessage) answer).persistent();
                to.accept(new Stored(ImportRequests.NO_OFFSET, payloads.entryOf(event, event.timestamp())));
                last = event.sequenceNr();
            }
        } while (!answers.isEmpty() && last < highest);
        if (last < highest) {
            to.accept(new Stored(ImportRequests.NO_OFFSET, Entry.deletion(id, highest, 0)));
        }
    }

    /** Returns the messages of a replay, of which the last one tells how it has ended. */
    private List<Object> replay(String journal, String id, long from) {
        Pair<ActorRef, CompletionStage<List<Object>>> receiver = Source.<Object>actorRef(
                        _ -> Optional.empty(), _ -> Optional.empty(), PAGE + 1, OverflowStrategy.fail())
                .takeWhile(JournalProtocol.ReplayedMessage.class::isInstance, true)
                .idleTimeout(TIMEOUT)
                .toMat(Sink.seq(), Keep.both())
                .run(system);
        Persistence.get(system)
                .journalFor(journal, ConfigFactory.empty())
                .tell(
                        new JournalProtocol.ReplayMessages(from, Long.MAX_VALUE, PAGE, id, receiver.first()),
                        receiver.first());
        return join(receiver.second());
    }

    private static long highestIn(Object end) {
        if (end instanceof JournalProtocol.ReplayMessagesFailure failure) {
            throw failed(failure.cause());
        }
        return ((JournalProtocol.RecoverySuccess) end).highestSequenceNr();
    }

    void readNewestSnapshot(String store, String id, OtherJournal.Parts to) {
        Object answer = join(Patterns.ask(
                Persistence.get(system).snapshotStoreFor(store, ConfigFactory.empty()),
                new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE),
                TIMEOUT));
        if (answer instanceof SnapshotProtocol.LoadSnapshotFailed failure) {
            throw failed(failure.cause());
        }
        OptionConverters.toJava(((SnapshotProtocol.LoadSnapshotResult) answer).snapshot())
                .ifPresent(newest -> {
                    Payload value = payloads.write(newest.snapshot());
                    to.snapshot(payloads.headerOf(newest.metadata(), value), value.bytes());
                });
    }

    static IllegalStateException failed(Throwable cause) {
        return new IllegalStateException(
                "the other plug-in cannot read it (" + cause + "): remove the cause, and run the import again", cause);
    }
}
