package io.balsa.typed.protocol;

import io.balsa.InternalApi;
import io.balsa.model.ByteReader;
import io.balsa.model.ByteWriter;
import java.io.IOException;
import java.util.List;

/**
 * The reply to each request of one reader.
 *
 * @param position see {@link Status}
 * @param events those after the position, for {@link EffectRequest.ReadEvents}; otherwise none
 * @param source see {@link Bookmark}. Only a reply with a source has the dates of its events
 */
@InternalApi
public record ReaderReply(Status status, long position, List<Part> events, long source) {
    /** The most readers of one machine. Replicas decide by it, so it must not change. */
    public static final int MOST_READERS = 100;

    /** The date of an event that was emitted before its state machine knew one. */
    public static final long NO_DATE = -1;

    private static final byte MARK = '>';
    private static final byte MARK_WITH_SOURCE = '}';

    /** The numbers are part of the format. */
    public enum Status {
        /** The position is the one after which the reader goes on. */
        DONE(0),
        /** No reader has this name. */
        NO_READER(1),
        /** The events after the wanted position are removed, up to the position of this reply. */
        REMOVED(2),
        /** No event has had the wanted position. The position of this reply is that of the newest event. */
        UNKNOWN_POSITION(3),
        /** The machine has {@link #MOST_READERS}. */
        TOO_MANY_READERS(4);

        private final int number;

        Status(int number) {
            this.number = number;
        }
    }

    /**
     * An event, or a part of one that is too large for a reply. Such a part is alone in its reply.
     *
     * @param missing how many bytes of the event come after these
     * @param date in ms since 1970, or {@link #NO_DATE}
     */
    public record Part(long position, long index, long time, int version, int missing, byte[] bytes, long date) {}

    public static ReaderReply of(Status status, long position) {
        return new ReaderReply(status, position, List.of(), Bookmark.NO_SOURCE);
    }

    public ReaderReply withSource(long known) {
        return new ReaderReply(status, position, events, known);
    }

    public byte[] encode() {
        ByteWriter out = source == Bookmark.NO_SOURCE
                ? new ByteWriter().octet(MARK)
                : new ByteWriter().octet(MARK_WITH_SOURCE).number(source);
        return out.octet(status.number)
                .number(position)
                .list(events, this::write)
                .end();
    }

    private void write(ByteWriter out, Part part) {
        out.number(part.position()).number(part.index()).number(part.time());
        out.integer(part.version()).integer(part.missing()).bytes(part.bytes());
        if (source != Bookmark.NO_SOURCE) {
            out.number(part.date());
        }
    }

    /** @throws IOException when the bytes are another reply */
    public static ReaderReply decode(byte[] reply) throws IOException {
        return ByteReader.decode(reply, IOException::new, in -> {
            int mark = in.octet();
            boolean dated = mark == MARK_WITH_SOURCE;
            if (mark != MARK && !dated) {
                throw new IOException("it is not a reply to a reader");
            }
            long source = dated ? in.number() : Bookmark.NO_SOURCE;
            Status status = in.oneOf(Status.values(), known -> known.number, "status");
            return new ReaderReply(status, in.number(), in.list(in.count(), next -> part(next, dated)), source);
        });
    }

    private static Part part(ByteReader<IOException> in, boolean dated) throws IOException {
        return new Part(
                in.number(),
                in.number(),
                in.number(),
                in.integer(),
                in.count(),
                in.bytes(),
                dated ? in.number() : NO_DATE);
    }
}
