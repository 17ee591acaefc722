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
 */
@InternalApi
public record ReaderReply(Status status, long position, List<Part> events) {
    /** The most readers of one machine. Replicas decide by it, so it must not change. */
    public static final int MOST_READERS = 100;

    private static final byte MARK = '>';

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
     */
    public record Part(long position, long index, long time, int version, int missing, byte[] bytes) {}

    public static ReaderReply of(Status status, long position) {
        return new ReaderReply(status, position, List.of());
    }

    public byte[] encode() {
        return new ByteWriter()
                .octet(MARK)
                .octet(status.number)
                .number(position)
                .list(events, (out, part) -> out.number(part.position())
                        .number(part.index())
                        .number(part.time())
                        .integer(part.version())
                        .integer(part.missing())
                        .bytes(part.bytes()))
                .end();
    }

    /** @throws IOException when the bytes are another reply */
    public static ReaderReply decode(byte[] reply) throws IOException {
        return ByteReader.decode(reply, IOException::new, in -> {
            if (in.octet() != MARK) {
                throw new IOException("it is not a reply to a reader");
            }
            Status status = in.oneOf(Status.values(), known -> known.number, "status");
            return new ReaderReply(status, in.number(), in.list(in.count(), ReaderReply::part));
        });
    }

    private static Part part(ByteReader<IOException> in) throws IOException {
        return new Part(in.number(), in.number(), in.number(), in.integer(), in.count(), in.bytes());
    }
}
