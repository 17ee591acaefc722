package io.balsa.persistence;

import io.balsa.persistence.Pages.Mode;
import io.balsa.persistence.machine.HistoryRequests;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.DurableStateStoreBySliceQuery;
import org.apache.pekko.persistence.state.scaladsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.state.scaladsl.GetObjectResult;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.OptionConverters;

/** The durable state store for Scala, which {@code DurableStateBehavior} also uses in Java. */
record ScalaStateStore(States states, Persistence persistence)
        implements DurableStateUpdateStore<Object>,
                DurableStateStoreQuery<Object>,
                DurableStateStorePagedPersistenceIdsQuery<Object>,
                DurableStateStoreBySliceQuery<Object> {
    @Override
    public Future<GetObjectResult<Object>> getObject(String persistenceId) {
        return Stages.future(states.get(persistenceId).thenApply(result -> result.toScala()));
    }

    @Override
    public Future<Done> upsertObject(String persistenceId, long revision, Object value, String tag) {
        return Stages.future(states.upsert(persistenceId, revision, value, tag));
    }

    @Override
    @Deprecated
    public Future<Done> deleteObject(String persistenceId) {
        return deleteObject(persistenceId, HistoryRequests.ANY_REVISION);
    }

    @Override
    public Future<Done> deleteObject(String persistenceId, long revision) {
        return Stages.future(states.delete(persistenceId, revision));
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
        return states.withTag(tag, offset, Mode.LIVE).asScala();
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
        return states.withTag(tag, offset, Mode.CURRENT).asScala();
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> changesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.inSlices(entityType, minSlice, maxSlice, offset, Mode.LIVE)
                .asScala();
    }

    @Override
    public Source<DurableStateChange<Object>, NotUsed> currentChangesBySlices(
            String entityType, int minSlice, int maxSlice, Offset offset) {
        return states.inSlices(entityType, minSlice, maxSlice, offset, Mode.CURRENT)
                .asScala();
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
        return states.sortedIds(OptionConverters.toJava(afterId), limit).asScala();
    }

    @Override
    public int sliceForPersistenceId(String persistenceId) {
        return persistence.sliceForPersistenceId(persistenceId);
    }

    @Override
    public Seq<Range> sliceRanges(int numberOfRanges) {
        return persistence.sliceRanges(numberOfRanges);
    }
}
