package io.balsa.journal;

import io.balsa.protocol.Local;
import io.balsa.storage.SegmentedLog;
import io.balsa.storage.StorageFullException;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Prepares the next segment of the log and removes dropped ones, while the journal writes the current segment. It also
 * saves how far the log is committed. It blocks on disk operations.
 */
final class SegmentMaintenance {
    private SegmentMaintenance() {}

    /** The requests of the journal. */
    sealed interface Command {}

    /** Prepares a segment. Answered when it is ready, or when the disk has no room for it. */
    record Prepare(ActorRef<Journal.Signal> replyTo) implements Command {}

    /** Removes the files of all dropped segments. Not answered. */
    record RemoveDropped() implements Command {}

    /** See {@link Journal.SaveCommitted}. */
    record SaveCommitted(Journal.SaveCommitted save) implements Command {}

    /** See {@link Journal.SaveMark}. */
    record SaveMark(Journal.SaveMark save) implements Command {}

    /** Prepares a segment that the journal begins at once. Answered by {@link Journal.Prepared}. */
    record PrepareNow(Optional<Long> purge, ActorRef<Journal.Command> replyTo) implements Command {}

    /** Deletes the files of all dropped segments, and then sends the answer. */
    record EndPurge(Local.PurgeStep answer, ActorRef<? super Local> replyTo) implements Command {}

    static Behavior<Command> create(SegmentedLog log) {
        return Behaviors.setup(context -> Behaviors.receive(Command.class)
                .onMessage(Prepare.class, prepare -> {
                    prepare.replyTo().tell(attempt(log));
                    return Behaviors.same();
                })
                .onMessage(RemoveDropped.class, remove -> {
                    if (log.removeOneDropped()) {
                        context.getSelf().tell(remove); // a request to prepare a segment may come first
                    }
                    return Behaviors.same();
                })
                .onMessage(SaveCommitted.class, committed -> {
                    committed.save().store().saveCommitted(committed.save().entry());
                    return Behaviors.same();
                })
                .onMessage(SaveMark.class, mark -> {
                    mark.save().storage().save(mark.save().mark());
                    return Behaviors.same();
                })
                .onMessage(PrepareNow.class, prepare -> prepareNow(log, prepare))
                .onMessage(EndPurge.class, end -> endPurge(log, end))
                .build());
    }

    private static Behavior<Command> prepareNow(SegmentedLog log, PrepareNow prepare) {
        Optional<String> obstacle = prepare.purge().flatMap(_ -> log.purge().beginCut());
        if (obstacle.isEmpty()) {
            attempt(log);
        }
        prepare.replyTo().tell(new Journal.Prepared(prepare.purge(), obstacle));
        return Behaviors.same();
    }

    private static Behavior<Command> endPurge(SegmentedLog log, EndPurge end) {
        end.replyTo()
                .tell(log.purge()
                        .deleteDropped()
                        .map(obstacle -> Local.PurgeStep.failed(end.answer().run(), obstacle))
                        .orElse(end.answer()));
        return Behaviors.same();
    }

    private static Journal.Signal attempt(SegmentedLog log) {
        try {
            log.prepareSpare();
            return Journal.Signal.SPARE_READY;
        } catch (StorageFullException e) {
            return Journal.Signal.SPARE_REFUSED;
        }
    }
}
