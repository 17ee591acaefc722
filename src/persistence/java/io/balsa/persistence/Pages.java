package io.balsa.persistence;

import io.balsa.persistence.machine.Entry;
import io.balsa.persistence.machine.EventRow;
import io.balsa.persistence.machine.HistoryRequests;
import io.balsa.persistence.machine.HistoryRequests.Index;
import io.balsa.persistence.machine.HistoryRequests.Page;
import io.balsa.persistence.machine.HistoryRequests.ReadEvents;
import io.balsa.persistence.machine.HistoryRequests.ReadIds;
import io.balsa.persistence.machine.HistoryRequests.ReadIndex;
import io.balsa.persistence.machine.HistoryRequests.Rows;
import io.balsa.persistence.machine.HistoryRequests.Stored;
import io.balsa.persistence.machine.Inspection;
import io.balsa.persistence.machine.Inspection.IdList;
import io.balsa.persistence.machine.Inspection.Kind;
import io.balsa.persistence.machine.Inspection.ListIds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.query.Offset;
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

    /** @param patience zero until the stream has caught up. A query that waits is answered on the thread of commands */
    private record Range(long after, long through, Duration patience) {
        Range(long after, long through) {
            this(after, through, Duration.ZERO);
        }

        Range following(Page<?> page, Mode mode) {
            long end = mode == Mode.LIVE ? through : Math.min(through, page.newest());
            return new Range(page.reached(), end, page.reached() >= page.newest() ? WAIT : Duration.ZERO);
        }
    }

    Pages(ActorSystem system, Kind kind) {
        this.system = system;
        this.client = JournalClient.of(system);
        this.kind = kind;
    }

    /** Returns a stream from an offset on, which fails if that is not one of Balsa's. */
    static <T> Source<T, NotUsed> from(Offset offset, Function<Cursor, Source<T, NotUsed>> stream) {
        return lazily(() -> stream.apply(Cursor.at(offset)));
    }

    private static <T> Source<T, NotUsed> lazily(Supplier<Source<T, NotUsed>> stream) {
        return Source.lazySource(stream::get).mapMaterializedValue(_ -> NotUsed.notUsed());
    }

    /** Returns the events of an entity. Both sequence numbers are inclusive. */
    Source<List<Stored>, NotUsed> ofEntity(String persistenceId, long from, long to, Mode mode) {
        Source<Rows, NotUsed> pages = pages(
                range -> client.events()
                        .page(new ReadEvents(persistenceId, range.after(), range.through()), range.patience()),
                new Range(Math.max(1, from) - 1, to),
                mode);
        return lazily(() -> {
            AtomicLong generation = new AtomicLong(HistoryRequests.ANY_GENERATION);
            return pages.map(page -> eventsOf(page, generation, persistenceId));
        });
    }

    /** In a new generation, numbers that the stream has passed may be used again. */
    private static List<Stored> eventsOf(Rows page, AtomicLong generation, String persistenceId) {
        generation.compareAndSet(HistoryRequests.ANY_GENERATION, page.generation());
        if (page.generation() != generation.get()) {
            throw new IllegalStateException("a restore or forced recovery may have replaced events of " + persistenceId
                    + " that this query has delivered: read the entity again from its beginning");
        }
        return page.items().stream().map(row -> EventRow.of(row).stored()).toList();
    }

    Source<List<Stored>, NotUsed> withTag(String tag, Cursor start, Mode mode) {
        return indexed(
                range -> new ReadIndex(kind, Index.TAG, tag, 0, Entry.SLICES - 1, range.after(), range.through()),
                start,
                mode);
    }

    Source<List<Stored>, NotUsed> inSlices(String type, int min, int max, Cursor start, Mode mode) {
        return indexed(
                range -> new ReadIndex(kind, Index.ENTITY_TYPE, type, min, max, range.after(), range.through()),
                start,
                mode);
    }

    private Source<List<Stored>, NotUsed> indexed(Function<Range, ReadIndex> query, Cursor start, Mode mode) {
        Range all = new Range(start.after(), Long.MAX_VALUE);
        return pages(range -> client.ask(query.apply(range), range.patience()), all, mode)
                .map(Pages::unlessForeign);
    }

    /** A stream after such an offset would silently skip the events that come before it. */
    private static <T> List<T> unlessForeign(Page<T> page) {
        if (page.reached() > page.newest()) {
            throw Cursor.foreign(page.reached());
        }
        return page.items();
    }

    /** Returns the ids of the entities with events, in the order of their first events. */
    Source<String, NotUsed> ids(Mode mode) {
        Range all = new Range(0, Long.MAX_VALUE);
        return pages(range -> client.ask(new ReadIds(range.after(), range.through()), range.patience()), all, mode)
                .mapConcat(Page::items);
    }

    /** Returns ids in their own order. */
    Source<String, NotUsed> sortedIds(Optional<String> after, long limit) {
        return Source.<IdList, IdList>unfoldAsync(
                        new IdList(List.of(), true),
                        before -> before.more()
                                ? Stages.unwrapped(
                                        idsAfter(before, after).thenApply(page -> Optional.of(Pair.create(page, page))))
                                : CompletableFuture.completedFuture(Optional.empty()))
                .mapConcat(IdList::ids)
                .map(Inspection.Id::id)
                .take(limit);
    }

    private CompletionStage<IdList> idsAfter(IdList page, Optional<String> start) {
        Optional<String> last =
                page.ids().isEmpty() ? start : Optional.of(page.ids().getLast().id());
        return client.read(new ListIds(last, Optional.of(kind)));
    }

    private <P extends Page<?>> Source<P, NotUsed> pages(
            Function<Range, CompletionStage<P>> question, Range first, Mode mode) {
        return Source.<Range, List<P>>unfoldAsync(
                        first,
                        range -> range.after() >= range.through()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : Stages.unwrapped(
                                        next(question.apply(range), range, mode).thenApply(Optional::of)))
                .mapConcat(pages -> pages);
    }

    /** Returns the next range with one page, or in an outage the same range with none. */
    private <P extends Page<?>> CompletionStage<Pair<Range, List<P>>> next(
            CompletionStage<P> answer, Range range, Mode mode) {
        return answer.thenApply(page -> Pair.create(range.following(page, mode), List.of(page)))
                .exceptionallyCompose(failure -> mode == Mode.LIVE && client.isOutage(failure)
                        ? Patterns.after(
                                PAUSE_IN_OUTAGE,
                                system,
                                () -> CompletableFuture.completedFuture(Pair.create(range, List.<P>of())))
                        : CompletableFuture.failedFuture(failure));
    }
}
