package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.Kind;
import io.balsa.persistence.machine.HistoryRequests.Page;
import io.balsa.persistence.machine.HistoryRequests.ReadEntity;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.typed.Query;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads a history as a stream of pages, one at a time and only on demand. A current stream ends where the journal ended
 * at its first page, which is never within an atomic write. A live stream that has caught up waits at the leader for
 * the next commit, and outlasts outages.
 */
final class Pages {
    /** How long one query waits. The leader keeps that of a cancelled stream for as long. */
    private static final Duration WAIT = Duration.ofSeconds(10);

    private static final Duration PAUSE_IN_OUTAGE = Duration.ofMillis(200);

    private final ActorSystem system;
    private final JournalClient client;
    private final Kind kind;

    /** Where a stream ends. */
    enum Mode {
        CURRENT,
        LIVE
    }

    private interface Question<P> {
        Query<P> between(long after, long through);
    }

    /** @param waits whether the stream has caught up. A query that waits is answered on the thread of commands */
    private record Cursor(long after, long through, boolean waits) {
        Cursor following(Page<?> page, Mode mode) {
            long end = mode == Mode.LIVE ? through : Math.min(through, page.newest());
            return new Cursor(page.reached(), end, page.reached() >= page.newest());
        }
    }

    Pages(ActorSystem system, Kind kind) {
        this.system = system;
        this.client = JournalClient.of(system);
        this.kind = kind;
    }

    /** Both sequence numbers are inclusive. */
    Source<List<Stored>, NotUsed> ofEntity(String persistenceId, long from, long to, Mode mode) {
        Cursor first = new Cursor(Math.max(1, from) - 1, to, false);
        return pages((after, through) -> new ReadEntity(kind, persistenceId, after, through), first, mode)
                .map(Page::items);
    }

    Source<List<Stored>, NotUsed> withTag(String tag, Offset offset, Mode mode) {
        return after(
                offset,
                (after, through) -> new ReadIndex(kind, Index.TAG, tag, 0, Entry.SLICES - 1, after, through),
                mode);
    }

    Source<List<Stored>, NotUsed> inSlices(String entityType, int minSlice, int maxSlice, Offset offset, Mode mode) {
        return after(
                offset,
                (after, through) ->
                        new ReadIndex(kind, Index.ENTITY_TYPE, entityType, minSlice, maxSlice, after, through),
                mode);
    }

    Source<String, NotUsed> ids(Mode mode) {
        return after(Offset.noOffset(), ReadIds::new, mode).mapConcat(ids -> ids);
    }

    private <T, P extends Page<T>> Source<List<T>, NotUsed> after(Offset offset, Question<P> question, Mode mode) {
        if (!(offset instanceof Sequence) && !Offset.noOffset().equals(offset)) {
            return Source.failed(foreign(offset, "Balsa's offsets are of the type Sequence"));
        }
        long after = offset instanceof Sequence sequence ? sequence.value() : 0;
        if (after == Long.MAX_VALUE) { // the stream would end before its first page
            return Source.failed(foreign(after, "this one never reaches it"));
        }
        return pages(question, new Cursor(after, Long.MAX_VALUE, false), mode).map(Pages::unlessForeign);
    }

    /** A stream after such an offset would silently skip the events that come before it. */
    private static <T> List<T> unlessForeign(Page<T> page) {
        if (page.reached() > page.newest()) {
            throw foreign(page.reached(), "this one ends at " + page.newest());
        }
        return page.items();
    }

    private static IllegalArgumentException foreign(Object offset, String reason) {
        return new IllegalArgumentException("the offset " + offset + " is from another journal, because " + reason
                + "; begin with NoOffset, and reset the offset of a projection");
    }

    private <P extends Page<?>> Source<P, NotUsed> pages(Question<P> question, Cursor first, Mode mode) {
        return Source.<Cursor, List<P>>unfoldAsync(
                        first,
                        cursor -> cursor.after() >= cursor.through()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : Stages.unwrapped(next(question, cursor, mode).thenApply(Optional::of)))
                .mapConcat(pages -> pages);
    }

    /** Returns the next cursor with one page, or in an outage the same cursor with none. */
    private <P extends Page<?>> CompletionStage<Pair<Cursor, List<P>>> next(
            Question<P> question, Cursor cursor, Mode mode) {
        Query<P> query = question.between(cursor.after(), cursor.through());
        return (cursor.waits() ? client.await(query, WAIT) : client.read(query))
                .thenApply(page -> Pair.create(cursor.following(page, mode), List.of(page)))
                .exceptionallyCompose(failure -> mode == Mode.LIVE && client.isOutage(failure)
                        ? Patterns.after(
                                PAUSE_IN_OUTAGE,
                                system,
                                () -> CompletableFuture.completedFuture(Pair.create(cursor, List.<P>of())))
                        : CompletableFuture.failedFuture(failure));
    }
}
