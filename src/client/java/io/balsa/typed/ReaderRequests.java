package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
import io.balsa.typed.protocol.Bookmark;
import io.balsa.typed.protocol.Bookmarks;
import io.balsa.typed.protocol.EffectRequest;
import io.balsa.typed.protocol.ReaderList;
import io.balsa.typed.protocol.ReaderReply;
import io.balsa.typed.protocol.ReaderReply.Part;
import io.balsa.typed.protocol.ReaderReply.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The requests of the readers of one machine's events, each by itself. An event is the name of its record, a blank,
 * and the record.
 *
 * <p>A method throws an {@link IllegalArgumentException} for an invalid name or position. A stage fails with a {@link
 * RefusedException}: of the kind {@code OUT_OF_RANGE} for a position that the cluster does not have, {@code
 * NO_READER} for a reader that does not exist, and {@code UNSUPPORTED} for a machine without events or with too
 * many readers.
 */
@InternalApi
public final class ReaderRequests {
    private final BalsaClient client;

    public ReaderRequests(BalsaClient client) {
        this.client = client;
    }

    /**
     * Adds a reader unless it exists, and returns the position after which it goes on.
     *
     * @param mayBeNewest whether a new reader may begin after the newest event, with a bare position
     */
    public CompletionStage<Long> register(String reader, Bookmark after, boolean mayBeNewest) {
        CompletionStage<Void> checked = after.hasSource() || after.position() <= 0
                ? requireSource(reader, after)
                : list().thenAccept(list -> requireNothingSkipped(reader, after.position(), list, mayBeNewest));
        return checked.thenCompose(own -> registerUnchecked(reader, after.position()));
    }

    /** Does {@link #register} for a position that is known to be of this state machine. */
    CompletionStage<Long> registerUnchecked(String reader, long after) {
        return client.submit(new EffectRequest.Register(reader, after).encode())
                .thenApply(applied -> done(applied, reader, after).position());
    }

    /** A reader that the state machine does not know has got its position elsewhere, or was removed. */
    private static void requireNothingSkipped(String reader, long after, Readers list, boolean mayBeNewest) {
        if (after > list.newest()) { // an event may get that position before the reader is added
            done(ReaderReply.of(Status.UNKNOWN_POSITION, list.newest()), reader, after);
        }
        boolean isKnown = list.readers().stream().anyMatch(known -> known.name().equals(reader));
        boolean skipsNothing = list.kept() == 0 || after == list.newest() - list.kept();
        if (!isKnown && !skipsNothing && !(mayBeNewest && after == list.newest())) {
            throw new RefusedException(
                    Refusal.OUT_OF_RANGE,
                    "the state machine has no reader \"" + reader + "\", so the position " + after
                            + " may be that of another cluster or shard. Begin with 0 to get all events that are"
                            + " kept. If the position is right, first add the reader without one");
        }
    }

    /**
     * Returns a bookmark for each of so many shards.
     *
     * @throws RefusedException when they are of another number of shards
     */
    public static Bookmarks fitted(Bookmarks given, int count) {
        return given.inShards(count)
                .orElseThrow(() -> new RefusedException(
                        Refusal.OUT_OF_RANGE,
                        "the bookmark has " + given.all().size() + " positions instead of " + count
                                + ", so it is that of another set or group, or was cut short. Give the whole bookmark"
                                + " of an event, or a position for each shard, separated by commas"));
    }

    /** Fails unless the reader exists. */
    public CompletionStage<Void> requireKnown(String reader) {
        return ask(reader, Long.MAX_VALUE, Duration.ZERO)
                .thenApply(ReaderRequests::reply)
                .thenAccept(reply -> {
                    if (reply.status() == Status.NO_READER) {
                        done(reply, reader, 0);
                    }
                });
    }

    /** Fails for a bookmark of another source. It asks for events that do not exist, because each reply names it. */
    public CompletionStage<Void> requireSource(String reader, Bookmark bookmark) {
        return bookmark.hasSource()
                ? ask(reader, Long.MAX_VALUE, Duration.ZERO)
                        .thenAccept(applied -> requireSource(reply(applied), reader, bookmark))
                : CompletableFuture.completedFuture(null);
    }

    private static void requireSource(ReaderReply reply, String reader, Bookmark bookmark) {
        if (bookmark.hasSource() && bookmark.source() != reply.source()) {
            throw new RefusedException(
                    Refusal.OUT_OF_RANGE,
                    "the bookmark " + bookmark + " of the reader \"" + reader
                            + "\" belongs to another cluster, shard or"
                            + " state machine. Check what the reader connects to. If the cluster was set up"
                            + " anew, begin with 0");
        }
    }

    private CompletionStage<Applied> ask(String reader, long after, Duration wait) {
        return client.await(new EffectRequest.ReadEvents(reader, after, 0, true).encode(), wait);
    }

    /** Tells operators that a reader does not get past an event. */
    public CompletionStage<?> reportStuck(String reader, long position, String problem) {
        return client.submit(new EffectRequest.Stuck(reader, position, problem).encode());
    }

    /** Does {@link #confirm(String, long)} unless the bookmark has another source. */
    public CompletionStage<Long> confirm(String reader, Bookmark handled) {
        return requireSource(reader, handled).thenCompose(own -> confirm(reader, handled.position()));
    }

    /** Returns the position that the reader has confirmed now, which is a later one if it had confirmed that before. */
    public CompletionStage<Long> confirm(String reader, long position) {
        return client.submit(new EffectRequest.Confirm(reader, position).encode())
                .thenApply(applied -> done(applied, reader, position).position());
    }

    /** Confirms events of which those after the stored position are of kinds that the reader does not want. */
    CompletionStage<Long> pass(String reader, long position, long stored) {
        return client.submit(new EffectRequest.Pass(reader, position, stored).encode())
                .thenApply(applied -> done(applied, reader, position).position());
    }

    /** Returns the next events as soon as there are any. Returns none when the wait is over, and perhaps earlier. */
    public CompletionStage<List<Event<byte[]>>> read(String reader, Bookmark after, Duration wait) {
        return ask(reader, after.position(), wait).thenCompose(applied -> {
            ReaderReply reply = reply(applied);
            requireSource(reply, reader, after);
            return whole(reader, done(reply, reader, after.position()), new ByteArrayOutputStream());
        });
    }

    /** Fetches the rest of an event that has come in parts. */
    private CompletionStage<List<Event<byte[]>>> whole(String reader, ReaderReply reply, ByteArrayOutputStream begun) {
        List<Part> parts = reply.events();
        if (parts.isEmpty() || (begun.size() == 0 && parts.get(0).missing() == 0)) {
            return CompletableFuture.completedFuture(
                    parts.stream().map(part -> event(reply, part, part.bytes())).toList());
        }
        begun.writeBytes(parts.get(0).bytes());
        if (parts.get(0).missing() == 0) {
            return CompletableFuture.completedFuture(List.of(event(reply, parts.get(0), begun.toByteArray())));
        }
        return client.read(new EffectRequest.ReadEvents(reader, reply.position(), begun.size(), true).encode())
                .thenCompose(applied -> rest(reader, parts.get(0), done(applied, reader, reply.position()), begun));
    }

    /** A restore between two parts may have put another event into the same place. */
    private CompletionStage<List<Event<byte[]>>> rest(
            String reader, Part before, ReaderReply reply, ByteArrayOutputStream begun) {
        boolean isSame = !reply.events().isEmpty() && reply.events().get(0).position() == before.position();
        return isSame ? whole(reader, reply, begun) : CompletableFuture.completedFuture(List.of());
    }

    private static Event<byte[]> event(ReaderReply reply, Part part, byte[] bytes) {
        return new Event<>(
                part.position(),
                part.index(),
                part.time(),
                part.version(),
                bytes,
                part.date(),
                reply.source(),
                0,
                Bookmarks.CONFIRMED);
    }

    /** Does {@link TypedClient#removeReader}. */
    public CompletionStage<Boolean> remove(String reader) {
        return client.submit(new EffectRequest.RemoveReader(reader).encode())
                .thenApply(applied -> reply(applied).status() == Status.DONE);
    }

    /** Does {@link TypedClient#readers}. */
    public CompletionStage<Readers> list() {
        return client.read(new EffectRequest.ListReaders().encode()).thenApply(applied -> {
            try {
                ReaderList list = ReaderList.decode(applied.reply());
                List<Readers.Reader> readers = list.rows().stream()
                        .map(row -> new Readers.Reader(
                                row.name(), row.confirmed(), row.behind(), Duration.ofMillis(row.lagMillis())))
                        .toList();
                return new Readers(list.newest(), list.kept(), list.bytes(), readers);
            } catch (IOException other) {
                throw noEvents(applied);
            }
        });
    }

    private static ReaderReply reply(Applied applied) {
        try {
            return ReaderReply.decode(applied.reply());
        } catch (IOException other) {
            throw noEvents(applied);
        }
    }

    private static RefusedException noEvents(Applied applied) {
        return new RefusedException(
                Refusal.UNSUPPORTED,
                RequestFormat.refusedBy(applied.reply())
                        .map(version -> "the cluster runs version " + version + " of the state machine, which emits no"
                                + " events; if a later version does, start all nodes with it")
                        .orElse("this state machine is not a typed one, so it has no events; check its name"));
    }

    private static ReaderReply done(Applied applied, String reader, long wanted) {
        return done(reply(applied), reader, wanted);
    }

    private static ReaderReply done(ReaderReply reply, String reader, long wanted) {
        return switch (reply.status()) {
            case DONE -> reply;
            case NO_READER ->
                throw new RefusedException(
                        Refusal.NO_READER,
                        "the machine has no reader \"" + reader + "\": it was removed or never added, or the cluster"
                                + " was restored. Add it again; it may have missed events");
            case REMOVED ->
                throw new RefusedException(
                        Refusal.OUT_OF_RANGE,
                        "the reader \"" + reader + "\" needs the events after position " + wanted + ", but those up to "
                                + reply.position() + " were confirmed and are removed: its stored position is too old,"
                                + " or another process has read under its name. To go on without these events,"
                                + " begin after position " + reply.position());
            case UNKNOWN_POSITION ->
                throw new RefusedException(
                        Refusal.OUT_OF_RANGE,
                        "no event has the position " + wanted + "; the newest has " + reply.position() + ". If the"
                                + " reader \"" + reader + "\" has read it, the cluster was restored or set up anew, and"
                                + " has lost it. Rebuild the reader's data from a query, and continue after the newest"
                                + " position, as events.md describes");
            case TOO_MANY_READERS ->
                throw new RefusedException(
                        Refusal.UNSUPPORTED,
                        "the machine has " + ReaderReply.MOST_READERS + " readers, and takes no more: remove those that"
                                + " have gone, and give a reader the same name at each start");
        };
    }
}
