package io.balsa.persistence;

import io.balsa.persistence.Pages.Mode;
import io.balsa.persistence.machine.HistoryRequests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.javadsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.stream.javadsl.Source;

/** The durable state store for Java. */
record JavaStateStore(States states, Persistence persistence)
        implements DurableStateUpdateStore<Object>,
                DurableStateStoreQuery<Object>,
                DurableStateStorePagedPersistenceIdsQuery<Object>,
                DurableStateStoreBySliceQuery<Object> {
    @Override
    public CompletionStage<GetObjectResult<Object>> getObject(String persistenceId) {
        return Stages.unwrapped(states.get(persistenceId));
    }

    @Override
    public CompletionStage<Done> upsertObject(String persistenceId, long revision, Object value, String tag) {
        return Stages.unwrapped(states.upsert(persistenceId, revision, value, tag));
    }

    @Override
    @Deprecated
    public CompletionStage<Done> deleteObject(String persistenceId) {
        return deleteObject(persistenceId, HistoryRequests.ANY_REVISION);
    }

    @Override
    public CompletionStage<Done> deleteObject(String persistenceId, long revision) {
        return Stages.unwrapped(states.delete(persistenceId, revision));
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
        return states.withTag(tag, offset, Mode.LIVE);
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
        return states.withTag(tag, offset, Mode.CURRENT);
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> changesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.inSlices(entityType, minSlice, maxSlice, offset, Mode.LIVE);
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.inSlices(entityType, minSlice, maxSlice, offset, Mode.CURRENT);
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
        return states.sortedIds(afterId, limit);
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return persistence.sliceForPersistenceId(persistenceId);
    }

    @Override
    public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
        return persistence.getSliceRanges(numberOfRanges);
    }
}
