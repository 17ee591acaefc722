package io.balsa.role.state;

import io.balsa.InternalApi;
import io.balsa.journal.Journal;
import io.balsa.journal.SnapshotReceiver;
import io.balsa.machine.context.ApplierMessage;
import io.balsa.machine.context.UnansweredQueries;
import io.balsa.machine.snapshot.SnapshotWriter;
import io.balsa.measure.Measures;
import io.balsa.protocol.LogRead;
import io.balsa.storage.Storage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The recovered storage, the actors that work for the server, and the counts that it shares with them.
 *
 * @param applierBriefly sends the applier a query or a few entries, which the sender's thread may then handle itself
 */
@InternalApi
public record Workers(
        Storage storage,
        ActorRef<Journal.Command> journal,
        ActorRef<LogRead> reader,
        ActorRef<ApplierMessage> applier,
        Consumer<ApplierMessage> applierBriefly,
        ActorRef<SnapshotWriter.Command> writer,
        ActorRef<SnapshotReceiver.Take> receiver,
        UnansweredQueries queries,
        Measures measures) {}
