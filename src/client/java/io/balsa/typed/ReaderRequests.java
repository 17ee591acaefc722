package io.balsa.typed;

import io.balsa.Applied;
import io.balsa.InternalApi;
import io.balsa.client.BalsaClient;
import io.balsa.client.RefusedException;
import io.balsa.client.delivery.Outcome.Refusal;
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
     * @param after that position, or {@link EffectRequest#CONFIRMED}
     */
    public CompletionStage<Long> register(String reader, long after) {
        return client.submit(new EffectRequest.Register(reader, after).encode())
                .thenApply(applied -> done(applied, reader, after).position());
    }

    /** Returns the position that the reader has confirmed now, which is a later one if it had confirmed that before. */
    public CompletionStage<Long> confirm(String reader, long position) {
        return client.submit(new EffectRequest.Confirm(reader, position).encode())
                .thenApply(applied -> done(applied, reader, position).position());
    }

    /**
     * Returns the next events as soon as there are any. Returns none when the wait is over, and perhaps earlier.
     *
     * @param after a position, or {@link EffectRequest#CONFIRMED}
     */
    public CompletionStage<List<Event<byte[]>>> read(String reader, long after, Duration wait) {
        return client.await(new EffectRequest.ReadEvents(reader, after, 0).encode(), wait)
                .thenCompose(applied -> whole(reader, done(applied, reader, after), new ByteArrayOutputStream()));
    }

    /** Fetches the rest of an event that has come in parts. */
    private CompletionStage<List<Event<byte[]>>> whole(String reader, ReaderReply reply, ByteArrayOutputStream begun) {
        List<Part> parts = reply.events();
        if (parts.isEmpty() || (begun.size() == 0 && parts.get(0).missing() == 0)) {
            return CompletableFuture.completedFuture(
                    parts.stream().map(part -> event(part, part.bytes())).toList());
        }
        begun.writeBytes(parts.get(0).bytes());
        if (parts.get(0).missing() == 0) {
            return CompletableFuture.completedFuture(List.of(event(parts.get(0), begun.toByteArray())));
        }
        return client.read(new EffectRequest.ReadEvents(reader, reply.position(), begun.size()).encode())
                .thenCompose(applied -> rest(reader, parts.get(0), done(applied, reader, reply.position()), begun));
    }

    /** A restore between two parts may have put another event into the same place. */
    private CompletionStage<List<Event<byte[]>>> rest(
            String reader, Part before, ReaderReply reply, ByteArrayOutputStream begun) {
        boolean isSame = !reply.events().isEmpty() && reply.events().get(0).position() == before.position();
        return isSame ? whole(reader, reply, begun) : CompletableFuture.completedFuture(List.of());
    }

    private static Event<byte[]> event(Part part, byte[] bytes) {
        return new Event<>(part.position(), part.index(), part.time(), part.version(), bytes);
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
        ReaderReply reply = reply(applied);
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
                                + reply.position() + " were confirmed and are removed. Let only one process read under"
                                + " one name. To go on without these events, begin after position " + reply.position());
            case UNKNOWN_POSITION ->
                throw new RefusedException(
                        Refusal.OUT_OF_RANGE,
                        "no event has the position " + wanted + "; the newest has " + reply.position() + ". If the"
                                + " reader \"" + reader + "\" has read it, the cluster was restored or set up anew, and"
                                + " has lost it: build what the reader keeps again from a query, or go on without a"
                                + " position");
            case TOO_MANY_READERS ->
                throw new RefusedException(
                        Refusal.UNSUPPORTED,
                        "the machine has " + ReaderReply.MOST_READERS + " readers, and takes no more: remove those that"
                                + " have gone, and give a reader the same name at each start");
        };
    }
}
