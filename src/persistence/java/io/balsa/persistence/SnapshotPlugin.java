package io.balsa.persistence;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import io.balsa.persistence.machine.SnapshotRequests.Criteria;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/** The snapshot store {@code pekko.persistence.balsa.snapshot}. */
@InternalApi
public final class SnapshotPlugin extends SnapshotStore {
    private final Snapshots snapshots = new Snapshots(context().system());
    private final Section section;

    /**
     * Whether the next deletion is Pekko's clean-up after a failed save. A failed save leaves nothing incomplete here,
     * and the clean-up would delete an earlier snapshot of the same number, whose events may be gone.
     */
    private boolean isCleaningUp;

    public SnapshotPlugin(Config settings, String path) {
        section = new Section(path, settings);
    }

    /** A failure of the constructor would reach an entity only as a timeout. */
    private Snapshots snapshots() {
        section.requireUsable();
        return snapshots;
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return Stages.future(snapshots().load(criteriaOf(persistenceId, criteria)));
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        return Stages.future(snapshots().save(metadata, snapshot));
    }

    /** The timestamp 0 matches any. */
    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        if (isCleaningUp) {
            isCleaningUp = false;
            return Stages.future(CompletableFuture.completedFuture(null));
        }
        long number = metadata.sequenceNr();
        long time = metadata.timestamp();
        return Stages.future(snapshots()
                .delete(new Criteria(
                        metadata.persistenceId(), number, number, time, time == 0 ? Long.MAX_VALUE : time)));
    }

    @Override
    public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return Stages.future(snapshots().delete(criteriaOf(persistenceId, criteria)));
    }

    /** Pekko calls this with the failure of a save, immediately before its clean-up. */
    @Override
    public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
        return PartialFunctions.of(SaveSnapshotFailure.class, failure -> isCleaningUp = true);
    }

    private static Criteria criteriaOf(String persistenceId, SnapshotSelectionCriteria criteria) {
        return new Criteria(
                persistenceId,
                criteria.minSequenceNr(),
                criteria.maxSequenceNr(),
                criteria.minTimestamp(),
                criteria.maxTimestamp());
    }
}
